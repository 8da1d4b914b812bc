"""A client for the EC2 instance metadata service (IMDSv2 only)."""

from __future__ import annotations

import http.client
import json
import urllib.error
import urllib.request
from dataclasses import dataclass

from quorate.contract.node_reports import node_report_item
from quorate.errors import Failed, Unknown
from quorate.swarm.retry import Backoff, Deadline

SESSION_SECONDS = 21600  # the maximum session token lifetime
METADATA_SECONDS = 180.0  # how long to wait for the service at boot


@dataclass(frozen=True)
class InstanceIdentity:
    """An instance's ID and private IP address."""

    instance: str
    address: str


class Metadata:
    """A client for this instance's metadata. Methods raise Unknown if the service does not respond."""

    def __init__(self, endpoint: str = "http://169.254.169.254", timeout: float = 2.0) -> None:
        self.endpoint = endpoint.rstrip("/")
        self._timeout = timeout
        self._token: str | None = None
        # Ignore proxy variables: the response must come from this instance's link-local endpoint.
        self._opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def _request(self, method: str, path: str, headers: dict[str, str]) -> bytes:
        request = urllib.request.Request(f"{self.endpoint}{path}", method=method, headers=headers)  # noqa: S310
        with self._opener.open(request, timeout=self._timeout) as response:
            body: bytes = response.read(1 << 20)
        return body

    def get(self, path: str) -> bytes | None:
        """Return the body of /latest/`path`, or None on a 404. Renew a rejected session token once."""
        for last in (False, True):
            try:
                if self._token is None:
                    ttl = {"X-aws-ec2-metadata-token-ttl-seconds": str(SESSION_SECONDS)}
                    self._token = self._request("PUT", "/latest/api/token", ttl).decode("ascii")
                return self._request("GET", f"/latest/{path}", {"X-aws-ec2-metadata-token": self._token})
            except urllib.error.HTTPError as error:
                if error.code == http.client.NOT_FOUND and self._token is not None:
                    return None
                if error.code == http.client.UNAUTHORIZED and not last:
                    self._token = None
                    continue
                raise Unknown(f"metadata {path}: the service returned {error.code}") from error
            except (OSError, http.client.HTTPException, ValueError) as error:
                raise Unknown(f"metadata {path}: no response ({error or type(error).__name__})") from error
        raise Unknown(f"metadata {path}: cannot obtain a session token")

    def wait_for(self, path: str, deadline: Deadline) -> bytes:
        """Return the body of `path`, retrying because the network may be down early in a boot.

        Raises Failed at the deadline.
        """
        problem: Unknown | None = None
        for _ in Backoff(first=0.2, most=2.0).rounds(deadline):
            try:
                found = self.get(path)
            except Unknown as error:
                problem = error
                continue
            if found is not None:
                return found
            problem = Unknown(f"metadata {path}: not found (404)")
        raise Failed(f"{problem}. Check that the instance's metadata service is enabled")

    def identity(self, deadline: Deadline) -> InstanceIdentity:
        """Return the instance's identity. Raises Failed at the deadline."""
        return InstanceIdentity(
            instance=self.wait_for("meta-data/instance-id", deadline).decode("ascii").strip(),
            address=self.wait_for("meta-data/local-ipv4", deadline).decode("ascii").strip(),
        )

    def vpc(self) -> str:
        """Return the ID of the instance's VPC."""
        mac = self._text("meta-data/mac")
        return self._text(f"meta-data/network/interfaces/macs/{mac}/vpc-id")

    def vpc_ranges(self, deadline: Deadline) -> tuple[str, ...]:
        """Return the IPv4 CIDR blocks of the instance's VPC. Raises Failed at the deadline."""
        mac = self.wait_for("meta-data/mac", deadline).decode("ascii").strip()
        ranges = self.wait_for(f"meta-data/network/interfaces/macs/{mac}/vpc-ipv4-cidr-blocks", deadline)
        return tuple(ranges.decode("ascii").split())

    def node_report_item(self) -> str:
        """Return the ID of the table item that only this instance may write."""
        return node_report_item(*self._arn_fields())

    def instance_arn(self) -> str:
        """Return the ARN that policies know as `ec2:SourceInstanceARN`."""
        return "arn:{}:ec2:{}:{}:instance/{}".format(*self._arn_fields())

    def _arn_fields(self) -> list[str]:
        """Return the partition, region, account and instance ID."""
        try:
            document = json.loads(self._text("dynamic/instance-identity/document"))
            place = [str(document[key]) for key in ("region", "accountId", "instanceId")]
        except (KeyError, TypeError, ValueError) as error:
            raise Unknown(f"metadata: the identity document cannot be read ({error!r})") from error
        return [self._text("meta-data/services/partition"), *place]

    def _text(self, path: str) -> str:
        found = (self.get(path) or b"").decode("ascii", "replace").strip()
        if not found:
            raise Unknown(f"metadata {path}: not found")
        return found

    def must_terminate(self) -> bool:
        """Return whether Auto Scaling has decided to terminate this instance."""
        state = self.get("meta-data/autoscaling/target-lifecycle-state")
        return state is not None and state.decode("ascii", "replace").strip().endswith("Terminated")
