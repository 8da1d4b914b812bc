"""The STS call for service roles, which only managers may make."""

from __future__ import annotations

from threading import Lock
from typing import Any

from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.errors import require_field


class Sts(Aws):
    """An `Aws` client that also assumes roles, and that threads can share."""

    _creating = Lock()

    def _client(self, service: str) -> Any:
        with self._creating:  # botocore's clients are thread-safe, but its sessions are not
            return super()._client(service)

    def assume_role(self, arn: str, session: str, seconds: int) -> tuple[str, str, str, float]:
        """Return the access key, the secret key, the session token and the Unix time of their expiry."""
        response = self._call(
            "sts", "assume_role", RoleArn=arn, RoleSessionName=session, DurationSeconds=seconds
        )
        issued = require_field(response, "Credentials", "sts assume_role")
        access_key, secret_key, token, expiry = (
            require_field(issued, name, "sts assume_role")
            for name in ("AccessKeyId", "SecretAccessKey", "SessionToken", "Expiration")
        )
        return access_key, secret_key, token, expiry.timestamp()
