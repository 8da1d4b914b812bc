"""The program of the probes. It runs on a node's own Python, so it imports only the standard library.

    probe.py serve NAME SECONDS        respond to other probes, then exit
    probe.py test SECONDS TESTS        run `[[KIND, ARGUMENT...], ...]`, and print `[[ERROR, DETAIL], ...]`
    probe.py write|read|remove DIRECTORY RUN

It has no addresses of its own: every destination is an argument.
"""

# Only some tests need the slow imports.
# ruff: noqa: PLC0415
from __future__ import annotations

import errno
import json
import os
import socket
import struct
import sys
import time
import zlib
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from threading import Thread

PORT = 7357
BULK_BYTES = 1 << 20
ERRORS = frozenset({"timeout", "unresolved", "tls", "wrong-response", "exposed", "wrong-role", "other"})
"""The error codes that are not errno names."""
_FILE_PREFIX = ".quorate-verify-"
_UDP_HEADERS = 28
_MAX_PACKET_BYTES = 65535
_MAX_RECEIPT_BYTES = 200
_LENGTH_BYTES = 4  # A stream starts with the length of its data.
# ip(7): never fragment, and ignore the learned path MTU
_IP_MTU_DISCOVER = 10
_IP_PMTUDISC_PROBE = 3
# netdevice(7): two requests, and the positions of their results in struct ifreq
_SIOCGIFADDR = 0x8915
_SIOCGIFMTU = 0x8921
_IFREQ_ADDRESS = slice(20, 24)
_IFREQ_MTU_OFFSET = 16
_FIRST_ATTEMPT_SECONDS = 0.5
_PAUSE_SECONDS = 0.1
_RESEND_SECONDS = 0.5


class _Mismatch(Exception):
    """A response arrived, but not the expected one. The arguments are one of ERRORS and a description."""


def _serve(name: str, seconds: float, address: tuple[str, int] = ("", PORT)) -> None:
    """Respond to each datagram and stream with this probe's name and a checksum of what arrived."""

    def reply(connection: socket.socket) -> None:
        with connection, suppress(OSError), connection.makefile("rb") as stream:
            size = min(int.from_bytes(stream.read(_LENGTH_BYTES), "big"), BULK_BYTES)
            connection.sendall(_receipt(name, stream.read(size)))

    def accept() -> None:
        while True:
            with suppress(ConnectionError):
                connection, _ = streams.accept()
                Thread(target=reply, args=(connection,), daemon=True).start()

    def receive() -> None:
        while True:
            with suppress(OSError):
                data, sender = datagrams.recvfrom(_MAX_PACKET_BYTES)
                datagrams.sendto(_receipt(name, data), sender)

    sys.stdout.write(f"probe {name} has started\n")
    sys.stdout.flush()
    datagrams = socket.socket(type=socket.SOCK_DGRAM)
    datagrams.bind(address)
    streams = socket.create_server(address, backlog=512)
    for loop in (accept, receive):
        Thread(target=loop, daemon=True).start()
    time.sleep(seconds)


def _receipt(name: str, data: bytes) -> bytes:
    return f"{name} {len(data)} {zlib.crc32(data)}\n".encode()


def _exchange(timeout: float, host: str, port: int, name: str, size: int = 8) -> None:
    data = os.urandom(size)
    with socket.create_connection((host, port), timeout) as connection, connection.makefile("rb") as stream:
        connection.sendall(size.to_bytes(_LENGTH_BYTES, "big") + data)
        if stream.readline(_MAX_RECEIPT_BYTES) != _receipt(name, data):
            raise _Mismatch("wrong-response", "the response was not the expected probe's")


def _full_size(timeout: float, host: str, port: int, name: str) -> None:
    with socket.socket(type=socket.SOCK_DGRAM) as connection:
        connection.setsockopt(socket.IPPROTO_IP, _IP_MTU_DISCOVER, _IP_PMTUDISC_PROBE)
        connection.connect((host, port))
        mtu = min(_interface_mtu(connection), _MAX_PACKET_BYTES)
        data = os.urandom(mtu - _UDP_HEADERS)
        receipt = _send_until_answered(connection, data, timeout)
        if receipt is None:
            raise _Mismatch("timeout", f"packets of {mtu} bytes are lost")
        if receipt != _receipt(name, data):
            raise _Mismatch("wrong-response", f"a packet of {mtu} bytes was damaged")
    _exchange(timeout, host, port, name, BULK_BYTES)


def _send_until_answered(connection: socket.socket, data: bytes, timeout: float) -> bytes | None:
    """Retransmit as TCP does, because the path may start to work during a long attempt."""
    deadline = time.monotonic() + timeout
    connection.settimeout(_RESEND_SECONDS)
    while True:
        connection.send(data)
        with suppress(TimeoutError):
            return connection.recv(_MAX_RECEIPT_BYTES)
        if time.monotonic() >= deadline:
            return None


def _interface_mtu(connection: socket.socket) -> int:
    import fcntl

    own = socket.inet_aton(connection.getsockname()[0])
    for _, interface in socket.if_nameindex():
        request = struct.pack("40s", interface.encode())
        with suppress(OSError):  # It has no address.
            if fcntl.ioctl(connection, _SIOCGIFADDR, request)[_IFREQ_ADDRESS] == own:
                response = fcntl.ioctl(connection, _SIOCGIFMTU, request)
                (mtu,) = struct.unpack_from("i", response, _IFREQ_MTU_OFFSET)
                return int(mtu)
    raise OSError(errno.ENODEV, "no interface has the probe's address")


def _addresses(name: str) -> set[str]:
    entries = socket.getaddrinfo(name, None, socket.AF_INET)
    return {str(socket_address[0]) for *_, socket_address in entries}


def _resolve(_timeout: float, name: str, expected: list[str]) -> None:
    addresses = _addresses(name)
    if expected and addresses.isdisjoint(expected):
        raise _Mismatch("wrong-response", f"{name} resolves to {', '.join(sorted(addresses))}")


def _connect(timeout: float, host: str, port: int, tls: bool) -> None:
    with socket.create_connection((host, port), timeout) as connection:
        if tls:
            import ssl

            ssl.create_default_context().wrap_socket(connection, server_hostname=host).close()


def _connect_to_all(timeout: float, name: str, port: int) -> None:
    for address in sorted(_addresses(name)):
        try:
            _connect(timeout, address, port, tls=False)
        except OSError as error:
            code, detail = _describe(error)
            raise _Mismatch(code, f"{address}: {detail}") from None


def _isolated(_timeout: float, host: str, port: int, seconds: float) -> None:
    """Expect no session from IMDSv2 and no data from IMDSv1. Only the status lines are read."""
    session = "PUT /latest/api/token HTTP/1.0\r\nX-aws-ec2-metadata-token-ttl-seconds: 1"
    for request in ("GET /latest/meta-data/ HTTP/1.0", session):
        try:
            with socket.create_connection((host, port), seconds) as connection:
                connection.sendall(f"{request}\r\nHost: {host}\r\n\r\n".encode())
                status = connection.recv(len("HTTP/1.0 200"), socket.MSG_WAITALL)
        except OSError:
            return
        if status.endswith(b" 200"):
            raise _Mismatch("exposed", f"the metadata service accepted {request.partition(' HTTP')[0]}")
        status_code = status[len("HTTP/1.0 ") :]
        if status_code.startswith((b"429", b"5")):
            raise _Mismatch("wrong-response", "the metadata service is reachable, but busy or failing")


def _has_role(timeout: float, endpoint: str, region: str, role: str) -> None:
    """Get credentials as the SDKs do, and ask STS whose they are. They never leave this process."""
    import re
    from urllib.request import ProxyHandler, Request, build_opener

    send = build_opener(ProxyHandler({})).open
    authorization = {"Authorization": os.environ["AWS_CONTAINER_AUTHORIZATION_TOKEN"]}
    source = Request(os.environ["AWS_CONTAINER_CREDENTIALS_FULL_URI"], headers=authorization)  # noqa: S310
    with send(source, timeout=timeout) as response:
        credentials = json.load(response)
    body = b"Action=GetCallerIdentity&Version=2011-06-15"
    now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
    _scheme, _, host, *_ = endpoint.split("/")
    headers = _signed_headers(credentials, host, region, body, now)
    with send(Request(endpoint, body, headers), timeout=timeout) as response:  # noqa: S310
        match = re.search(r":assumed-role/([^/<]+)/", response.read().decode())
    if not match or match[1] != role:
        actual = match[1] if match else "no role"
        raise _Mismatch("wrong-role", f"expected role {role}, but got {actual}")


def _signed_headers(keys: dict[str, str], host: str, region: str, body: bytes, now: str) -> dict[str, str]:
    """Sign a POST to STS with Signature Version 4."""
    import hmac
    from hashlib import sha256

    headers = {
        "content-type": "application/x-www-form-urlencoded",
        "host": host,
        "x-amz-date": now,
        "x-amz-security-token": keys["Token"],
    }
    names = ";".join(headers)
    date = now[: len("YYYYMMDD")]
    scope = f"{date}/{region}/sts/aws4_request"
    lines = [f"{name}:{value}" for name, value in headers.items()]
    request = "\n".join(["POST", "/", "", *lines, "", names, sha256(body).hexdigest()])
    signed = f"AWS4-HMAC-SHA256\n{now}\n{scope}\n{sha256(request.encode()).hexdigest()}"
    digest = f"AWS4{keys['SecretAccessKey']}".encode()
    for part in (*scope.split("/"), signed):
        digest = hmac.digest(digest, part.encode(), "sha256")
    fields = f"Credential={keys['AccessKeyId']}/{scope}, SignedHeaders={names}, Signature={digest.hex()}"
    return {**headers, "authorization": f"AWS4-HMAC-SHA256 {fields}"}


_TESTS: dict[str, Callable[..., None]] = {
    "exchange": _exchange,
    "full-size": _full_size,
    "resolve": _resolve,
    "connect": _connect,
    "connect-to-all": _connect_to_all,
    "isolated": _isolated,
    "has-role": _has_role,
}


def _describe(error: BaseException) -> tuple[str, str]:
    if isinstance(error, _Mismatch):
        return error.args[0], error.args[1]
    reason = getattr(error, "reason", None)
    if isinstance(reason, OSError):  # urllib wraps socket errors
        error = reason
    if isinstance(error, TimeoutError):
        return "timeout", "timed out"
    if isinstance(error, socket.gaierror):
        return "unresolved", str(error.strerror)
    if type(error).__module__ == "ssl":
        return "tls", str(error)
    if isinstance(error, OSError) and error.errno and error.errno in errno.errorcode:
        return errno.errorcode[error.errno], str(error.strerror)
    return "other", f"{type(error).__name__}: {error}"[:200]


def _retry(seconds: float, kind: str, *arguments: object) -> tuple[str, str]:
    """Repeat a test until it passes, because Swarm needs time to announce a new task to other nodes."""
    started = time.monotonic()
    deadline = started + seconds
    timeout = _FIRST_ATTEMPT_SECONDS
    while True:
        attempt_started = time.monotonic()
        remaining = deadline - attempt_started
        attempt_seconds = max(min(timeout, remaining), _FIRST_ATTEMPT_SECONDS)
        try:
            _TESTS[kind](attempt_seconds, *arguments)
        except Exception as error:  # noqa: BLE001 - every test must have a result
            code, detail = _describe(error)
            if code in {"exposed", "wrong-role"} or time.monotonic() >= deadline:
                return code, detail
            if code == "timeout":
                timeout *= 2
            elapsed = attempt_started - started
            time.sleep(max(_PAUSE_SECONDS, elapsed / 10))
        else:
            return "", ""


def _run_tests(seconds: float, tests: list[list[str]]) -> list[tuple[str, str]]:
    outcomes: dict[int, tuple[str, str]] = {}

    def run(index: int) -> None:
        outcomes[index] = _retry(seconds, *tests[index])

    threads = [Thread(target=run, args=(index,)) for index in range(len(tests))]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    return [outcomes[index] for index in range(len(tests))]


def _use_file(action: str, directory: Path, run: str) -> None:
    path = directory / f"{_FILE_PREFIX}{run}"
    content = run.encode() * 8192
    if action == "write":
        with path.open("xb") as file:
            file.write(content)
            file.flush()
            os.fsync(file.fileno())
    elif action == "remove":
        path.unlink(missing_ok=True)
    elif path.read_bytes() != content:
        sys.exit("the file's content has changed")


def _main(action: str, first: str, second: str) -> None:
    if action == "serve":
        _serve(first, float(second))
    elif action == "test":
        json.dump(_run_tests(float(first), json.loads(second)), sys.stdout)
    else:
        _use_file(action, Path(first), second)


if __name__ == "__main__":
    _main(*sys.argv[1:])
