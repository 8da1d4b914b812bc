"""Serve IMDSv2 for one instance.

Source: "Use the Instance Metadata Service to access instance metadata" (EC2 User Guide). A PUT returns a
token that lasts 1 to 21600 seconds. A GET without a token returns 401, and a PUT with X-Forwarded-For returns
403.

The PUT response uses the hop limit as its TTL. Hops cannot be counted inside a host's namespace, so any
caller other than the instance, such as a bridged container, counts as one hop. With a limit of 1, its PUT
gets no response.
"""

from __future__ import annotations

import contextlib
import json
import socket
import time
from collections.abc import Iterator, Mapping
from http.server import BaseHTTPRequestHandler
from secrets import token_urlsafe
from threading import Lock, Thread
from typing import Protocol

from quorate.timestamps import format_timestamp
from quorate_lab.cloud.calls import Call
from quorate_lab.cloud.faults import METADATA, Fault, Faults
from quorate_lab.cloud.principals import Credentials, Principal
from quorate_lab.cloud.timing import Clock
from quorate_lab.cloud.views import InstanceView

ADDRESS = "169.254.169.254"
TTL_HEADER = "X-aws-ec2-metadata-token-ttl-seconds"
TOKEN_HEADER = "X-aws-ec2-metadata-token"
LONGEST_TTL = 21600

_VERSIONS = ("latest", "2021-07-15", "2009-04-04", "1.0")
_SSH_KEYS = "meta-data/managed-ssh-keys/active-keys/"


class InstanceSource(Protocol):
    """The interface through which the instance metadata service reads the simulated AWS."""

    def instance(self, instance_id: str) -> InstanceView | None: ...
    def credentials(self, instance_id: str) -> Credentials | None: ...
    def ssh_keys(self, instance_id: str, user: str) -> str | None: ...


class MetadataService:
    """Serves one instance's metadata until it is closed.

    Args:
        listener: A bound socket that receives the host's requests to 169.254.169.254:80. It is duplicated, so
            the caller may close its copy.
        source: The cloud.
        instance_id: The instance. Requests return 404 once the cloud no longer lists it.
        clock: Measures the lifetime of tokens.
        faults: The cloud's faults. Only those for `metadata:` actions apply here.
    """

    def __init__(
        self,
        listener: socket.socket,
        source: InstanceSource,
        instance_id: str,
        clock: Clock = time.monotonic,
        faults: Faults | None = None,
    ) -> None:
        self._listener = listener.dup()
        self._listener.listen(64)
        self._source = source
        self._instance_id = instance_id
        self._clock = clock
        self._faults = faults or Faults()
        self._tokens: dict[str, float] = {}
        self._lock = Lock()
        self._connections: set[socket.socket] = set()
        self._thread = Thread(target=self._accept, name=f"metadata {instance_id}", daemon=True)

    def start(self) -> None:
        self._thread.start()

    def close(self) -> None:
        """Stop the instance metadata service and close its connections. Safe to call more than once."""
        with contextlib.suppress(OSError):
            self._listener.shutdown(socket.SHUT_RDWR)
        self._listener.close()
        with self._lock:
            connections = tuple(self._connections)
        for connection in connections:
            with contextlib.suppress(OSError):
                connection.shutdown(socket.SHUT_RDWR)

    def view(self) -> InstanceView | None:
        """Return the current state of the EC2 instance whose metadata this service serves."""
        return self._source.instance(self._instance_id)

    def fault(self, method: str, path: str) -> Fault | None:
        """Return the injected fault for this metadata request, if any, after sleeping for its delay."""
        view = self.view()
        role = view.role_name if view is not None else None
        call = Call(METADATA, f"{method} {path}", view.region if view else "", "", METADATA)
        fault = self._faults.strike(Principal("", self._instance_id, role), call)
        if fault is not None and fault.seconds:
            time.sleep(fault.seconds)
        return fault

    def issue_token(self, ttl: int) -> str:
        """Create an IMDSv2 session token that is valid for `ttl` seconds."""
        token = token_urlsafe(32)
        now = self._clock()
        with self._lock:
            self._tokens = {valid: until for valid, until in self._tokens.items() if until > now}
            self._tokens[token] = now + ttl
        return token

    def accepts(self, token: str | None) -> bool:
        """Return whether a request's IMDSv2 session token is valid."""
        with self._lock:
            return token is not None and self._tokens.get(token, 0.0) > self._clock()

    def read(self, path: str) -> str | None:
        """Return the value at an instance metadata path, or None if the path does not exist."""
        view = self.view()
        version, _, rest = path.strip("/").partition("/")
        if view is None or version not in _VERSIONS:
            return None
        if rest == "user-data":
            return view.user_data or None
        if rest == "dynamic/instance-identity/document":
            return _identity(view)
        if rest.startswith(_SSH_KEYS):
            return self._source.ssh_keys(view.id, rest.removeprefix(_SSH_KEYS))
        tree = _tree(view)
        role = view.role_name
        if role and rest == f"meta-data/iam/security-credentials/{role}":
            return _credentials(self._source.credentials(view.id))
        return _lookup(tree, rest)

    def _accept(self) -> None:
        while True:
            try:
                connection, peer = self._listener.accept()
            except OSError:
                return
            with self._lock:
                self._connections.add(connection)
            Thread(target=self._serve_connection, args=(connection, peer), daemon=True).start()

    def _serve_connection(self, connection: socket.socket, peer: tuple[str, int]) -> None:
        try:
            with contextlib.suppress(OSError):
                connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                _Handler(self, connection, peer)
        finally:
            with self._lock:
                self._connections.discard(connection)
            connection.close()


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server_version = "EC2ws"
    sys_version = ""
    timeout = 5
    wbufsize = -1

    def __init__(self, service: MetadataService, connection: socket.socket, peer: tuple[str, int]) -> None:
        self._service = service
        super().__init__(connection, peer, None)  # type: ignore[arg-type]

    def do_PUT(self) -> None:
        if self._apply_fault():
            return
        view = self._service.view()
        if not self._available(view):
            return
        if self.path.rstrip("/") != "/latest/api/token":
            self._respond(404, "")
            return
        if self.headers.get("X-Forwarded-For"):
            self._respond(403, "")
            return
        ttl = self.headers.get(TTL_HEADER, "")
        if not ttl.isdigit() or not 1 <= int(ttl) <= LONGEST_TTL:
            self._respond(400, "")
            return
        assert view is not None
        if self._hops(view) > view.metadata.hop_limit:
            self.close_connection = True
            return
        self.connection.setsockopt(socket.IPPROTO_IP, socket.IP_TTL, view.metadata.hop_limit)
        self._respond(200, self._service.issue_token(int(ttl)), ((TTL_HEADER, ttl),))

    def do_GET(self) -> None:
        if self._apply_fault() or not self._available(self._service.view()):
            return
        if not self._service.accepts(self.headers.get(TOKEN_HEADER)):
            self._respond(401, "")
            return
        content = self._service.read(self.path)
        self._respond(404, "") if content is None else self._respond(200, content)

    do_HEAD = do_GET

    def _apply_fault(self) -> bool:
        """Apply any injected fault to this metadata request. Return True if it replaced the response."""
        fault = self._service.fault(self.command, self.path)
        match fault.kind if fault is not None else None:
            case None | "latency":
                return False
            case "cut":
                self.close_connection = True
            case "empty":
                self._respond(200, "")
            case "throttle":
                self._respond(503, "")
            case _:
                assert fault is not None
                self._respond(fault.status, "")
        return True

    def _available(self, view: InstanceView | None) -> bool:
        if view is None:
            self._respond(404, "")
            return False
        if not view.metadata.enabled:
            self._respond(403, "")
            return False
        return True

    def _hops(self, view: InstanceView) -> int:
        """Count the network hops to a metadata client: 1 for the instance, 2 for a bridged container."""
        return 1 if self.client_address[0] in (ADDRESS, "127.0.0.1", view.private_ip) else 2

    def _respond(self, status: int, content: str, headers: tuple[tuple[str, str], ...] = ()) -> None:
        body = content.encode()
        self.send_response(status)
        self.send_header("Content-Type", "text/plain")
        self.send_header("Content-Length", str(len(body)))
        for name, value in headers:
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    def log_message(self, format: str, *args: object) -> None:
        pass


def _tree(view: InstanceView) -> Mapping[str, str]:
    """Return every metadata value under /latest/ by path (EC2 User Guide, "Instance metadata categories")."""
    meta = {
        "ami-id": view.image_id,
        "ami-launch-index": "0",
        "hostname": _hostname(view),
        "instance-action": "none",
        "instance-id": view.id,
        "instance-life-cycle": view.lifecycle,
        "instance-type": view.instance_type,
        "local-hostname": _hostname(view),
        "local-ipv4": view.private_ip or "",
        "mac": view.mac or "",
        "placement/availability-zone": view.zone_name,
        "placement/availability-zone-id": view.zone_id,
        "placement/region": view.region,
        "security-groups": "\n".join(view.security_groups),
        "services/domain": "amazonaws.com",
        "services/partition": "aws",
    }
    if view.mac:
        interface = f"network/interfaces/macs/{view.mac}"
        meta[f"{interface}/local-ipv4s"] = view.private_ip or ""
        meta[f"{interface}/security-group-ids"] = "\n".join(view.security_groups)
        meta[f"{interface}/subnet-id"] = view.subnet_id
        meta[f"{interface}/subnet-ipv4-cidr-block"] = view.subnet_cidr
        meta[f"{interface}/vpc-id"] = view.vpc_id
        meta[f"{interface}/vpc-ipv4-cidr-blocks"] = "\n".join(view.vpc_cidrs)
    if view.target_lifecycle_state:
        meta["autoscaling/target-lifecycle-state"] = view.target_lifecycle_state
    if view.termination_time:
        action = {"action": "terminate", "time": view.termination_time}
        meta |= {"spot/instance-action": json.dumps(action), "spot/termination-time": view.termination_time}
    if view.role_name:
        meta["iam/info"] = json.dumps({"Code": "Success", "InstanceProfileArn": view.profile_arn})
        meta[f"iam/security-credentials/{view.role_name}"] = ""
    if view.metadata.tags:
        meta |= {f"tags/instance/{key}": value for key, value in view.tags.items()}
    leaves = {f"meta-data/{path}": value for path, value in meta.items()}
    leaves["dynamic/instance-identity/document"] = ""
    if view.user_data:
        leaves["user-data"] = ""
    return leaves


def _lookup(tree: Mapping[str, str], path: str) -> str | None:
    key = path.strip("/")
    if key in tree:
        return tree[key]
    listing = sorted(set(_children(tree, f"{key}/" if key else "")))
    return "\n".join(listing) if listing else None


def _children(tree: Mapping[str, str], prefix: str) -> Iterator[str]:
    for path in tree:
        if path.startswith(prefix):
            head, slash, _ = path.removeprefix(prefix).partition("/")
            yield head + slash


def _hostname(view: InstanceView) -> str:
    if view.private_ip is None:
        return ""
    domain = "ec2.internal" if view.region == "us-east-1" else f"{view.region}.compute.internal"
    return f"ip-{view.private_ip.replace('.', '-')}.{domain}"


def _identity(view: InstanceView) -> str:
    """Build the instance identity document (EC2 User Guide, "Instance identity documents")."""
    return json.dumps(
        {
            "accountId": view.account,
            "architecture": "x86_64",
            "availabilityZone": view.zone_name,
            "imageId": view.image_id,
            "instanceId": view.id,
            "instanceType": view.instance_type,
            "pendingTime": format_timestamp(view.launch_time),
            "privateIp": view.private_ip,
            "region": view.region,
            "version": "2017-09-30",
        },
        indent=2,
    )


def _credentials(credentials: Credentials | None) -> str | None:
    if credentials is None:
        return None
    return json.dumps(
        {
            "Code": "Success",
            "LastUpdated": format_timestamp(credentials.last_updated),
            "Type": "AWS-HMAC",
            "AccessKeyId": credentials.access_key_id,
            "SecretAccessKey": credentials.secret_access_key,
            "Token": credentials.token,
            "Expiration": format_timestamp(credentials.expiration),
        },
        indent=2,
    )
