"""Calls the lab's AWS with an instance's credentials, from inside or outside its VPC."""

from __future__ import annotations

import socket
import time
from typing import Any

import boto3
from botocore.config import Config
from botocore.exceptions import ClientError

from quorate_lab.cloud import Cloud

DENIED = {"AccessDenied", "AccessDeniedException", "UnauthorizedOperation"}
SESSION = boto3.Session()


class NodeCalls:
    """Opens the cloud's host endpoint and makes calls as an instance."""

    def __init__(self, cloud: Cloud) -> None:
        self._cloud = cloud
        self._clients: dict[tuple[str, str, bool], Any] = {}
        with socket.create_server(("127.0.0.1", 0)) as listener:
            cloud.serve(listener)
            self._inside = f"http://127.0.0.1:{listener.getsockname()[1]}"

    def waiting(self, group: str, count: int = 1) -> list[str]:
        """Wait until `count` instances of a group are waiting for their launch hook, and return them."""
        deadline = time.monotonic() + 60
        while True:
            found = [
                i.id
                for i in self._cloud.instances()
                if (i.group, i.lifecycle_state) == (group, "Pending:Wait")
            ]
            if len(found) >= count:
                return found
            assert time.monotonic() < deadline, f"{group} has {found}"
            time.sleep(0.02)

    def denial(self, instance: str, name: str, *, inside: bool = True, **arguments: Any) -> str:
        """Make a call such as `ssm.get_parameter`. Return the denial message, or "" if it is allowed."""
        service, operation = name.split(".")
        try:
            getattr(self._as_instance(instance, service, inside), operation)(**arguments)
        except ClientError as error:
            code = error.response["Error"]["Code"]
            # Completing a hook that has no pending action fails validation, which means that IAM allowed it.
            assert code in {*DENIED, "ValidationError"}, error
            return str(error.response["Error"]["Message"]) if code in DENIED else ""
        return ""

    def as_role(self, instance: str, role_arn: str, service: str, *, inside: bool = True) -> Any:
        """Return a client with a session that the instance has obtained from inside its VPC."""
        sts = self._as_instance(instance, "sts", True)
        keys = sts.assume_role(RoleArn=role_arn, RoleSessionName="api.task")["Credentials"]
        return self._client(
            service, inside, keys["AccessKeyId"], keys["SecretAccessKey"], keys["SessionToken"]
        )

    def _as_instance(self, instance: str, service: str, inside: bool) -> Any:
        if (instance, service, inside) not in self._clients:
            credentials = self._cloud.credentials(instance)
            assert credentials is not None
            keys = credentials.access_key_id, credentials.secret_access_key, credentials.token
            self._clients[instance, service, inside] = self._client(service, inside, *keys)
        return self._clients[instance, service, inside]

    def _client(self, service: str, inside: bool, key: str, secret: str, token: str) -> Any:
        return SESSION.client(
            service,
            self._cloud.region,
            endpoint_url=self._inside if inside else self._cloud.endpoint,
            aws_access_key_id=key,
            aws_secret_access_key=secret,
            aws_session_token=token,
            config=Config(retries={"total_max_attempts": 1}),
        )
