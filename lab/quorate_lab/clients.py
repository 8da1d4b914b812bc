"""boto3 clients that connect only to this lab, as its operator."""

from __future__ import annotations

from typing import Any, ClassVar

CREDENTIALS: dict[str, Any] = {"aws_access_key_id": "quorate-lab", "aws_secret_access_key": "not-a-secret"}
"""moto accepts any credentials. These identify the lab as their source."""

REGION = "us-east-1"


class OperatorClients:
    """Creates and caches one boto3 client per service, connected to the lab's endpoint."""

    _session: ClassVar[Any] = None
    """Shared by all labs in a process, so that each service model is loaded only once."""

    def __init__(self, endpoint: str, region: str = REGION) -> None:
        self.endpoint = endpoint
        self._region = region
        self._clients: dict[str, Any] = {}

    def client(self, service: str) -> Any:
        """Return a boto3 client for a service such as `ec2`. Ignores configured endpoints and proxies."""
        import boto3
        from botocore.config import Config

        if OperatorClients._session is None:
            OperatorClients._session = boto3.session.Session()
        if service not in self._clients:
            config = Config(connect_timeout=2, read_timeout=20, proxies={}, retries={"total_max_attempts": 2})
            self._clients[service] = OperatorClients._session.client(
                service,
                region_name=self._region,
                endpoint_url=self.endpoint,
                config=config,
                **CREDENTIALS,
            )
        return self._clients[service]
