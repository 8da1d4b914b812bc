"""Call the lab's simulated AWS through boto3, and classify errors by whether the call took effect."""

from __future__ import annotations

import threading
from collections.abc import Mapping
from functools import cached_property
from typing import Any, Final

import boto3
import botocore.loaders
import botocore.session
from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError, ParamValidationError

from quorate.aws_pages import all_pages
from quorate.errors import Failed, Unknown
from quorate_lab.aws_services import boto3_name

THROTTLED: Final = ("RequestLimitExceeded", "Throttling", "ThrottlingException")
_MODELS: Final = botocore.loaders.create_loader()
"""Loads each service model once per process. Loading one takes longer than most calls."""
_CREATING: Final = threading.Lock()


def _delay_if_throttled(response: Any, attempts: int, **_: Any) -> float | None:
    """Return the seconds to wait before retrying a throttled AWS call, or None to not retry it.

    A throttled call has had no effect, so even a create is safe to repeat.
    """
    throttled = response and response[1].get("Error", {}).get("Code") in THROTTLED
    return 0.02 if throttled and attempts < 6 else None


def _session(region: str) -> boto3.session.Session:
    inner = botocore.session.get_session()
    inner.register_component("data_loader", _MODELS)
    inner.register("needs-retry", _delay_if_throttled)  # type: ignore[arg-type]
    return boto3.session.Session("lab", "lab", region_name=region, botocore_session=inner)


class AwsRefused(Failed):
    """The error raised when AWS rejects a call, which means that nothing has changed."""

    def __init__(self, call: str, code: str, message: str) -> None:
        super().__init__(f"{call}: {code}: {' '.join(message.split())}")
        self.code = code


class AwsOutcomeUnknown(Unknown):
    """The error for no response or a server error from AWS, so the call may or may not have taken effect."""


class AwsClients:
    """The boto3 clients for one region, one per service, each created on first use.

    Safe to use from several threads.
    """

    def __init__(self, endpoints: Mapping[str, str], region: str) -> None:
        self.region = region
        self._endpoints = dict(endpoints)
        self._session = _session(region)
        self._clients: dict[str, Any] = {}

    def client(self, service: str) -> Any:
        """Return the boto3 client for an AWS service. Raises KeyError if the lab has no endpoint for it."""
        with _CREATING:
            if service not in self._clients:
                self._clients[service] = self._session.client(
                    boto3_name(service),
                    endpoint_url=self._endpoints[service],
                    config=Config(
                        # Retrying a create could duplicate the resource. The next run searches for it.
                        retries={"total_max_attempts": 1},
                        proxies={},
                        max_pool_connections=64,
                        connect_timeout=5,
                        read_timeout=60,
                        parameter_validation=False,
                        tcp_keepalive=True,
                    ),
                )
            return self._clients[service]

    def call(self, service: str, operation: str, **arguments: Any) -> dict[str, Any]:
        """Makes one AWS call, reading all pages and retrying if it is throttled.

        Raises AwsRefused if AWS rejects the call, and AwsOutcomeUnknown if the outcome is unknown.
        """
        name = f"{service} {operation.replace('_', '-')}"
        try:
            response: dict[str, Any] = getattr(all_pages(self.client(service)), operation)(**arguments)
        except ClientError as error:
            status = error.response.get("ResponseMetadata", {}).get("HTTPStatusCode", 0)
            details = error.response.get("Error", {})
            if status >= 500 or status == 429:
                raise AwsOutcomeUnknown(
                    f"{name}: AWS failed ({status}: {details.get('Message') or 'no reason given'})"
                ) from None
            raise AwsRefused(name, str(details.get("Code")), str(details.get("Message"))) from None
        except ParamValidationError as error:
            raise AwsRefused(name, "ParamValidation", str(error)) from None
        except BotoCoreError as error:
            raise AwsOutcomeUnknown(
                f"{name}: AWS did not respond at {self._endpoints[service]} ({error})"
            ) from None
        return response

    def lookup(
        self, service: str, operation: str, absent: tuple[str, ...], **arguments: Any
    ) -> dict[str, Any] | None:
        """Make one AWS call and return its result, or None if it fails with an error code in `absent`."""
        try:
            return self.call(service, operation, **arguments)
        except AwsRefused as error:
            if error.code in absent:
                return None
            raise

    @cached_property
    def account(self) -> str:
        """The AWS account ID, fetched once."""
        return str(self.call("sts", "get_caller_identity")["Account"])

    @property
    def partition(self) -> str:
        """The region's partition: aws, aws-cn or aws-us-gov."""
        return str(self._session.get_partition_for_region(self.region))

    def arn(self, service: str, resource: str, *, regional: bool = True) -> str:
        """Build the ARN of a resource in the simulated AWS account."""
        region = self.region if regional else ""
        return f"arn:{self.partition}:{service}:{region}:{self.account}:{resource}"
