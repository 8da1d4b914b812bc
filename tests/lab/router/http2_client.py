"""A cleartext HTTP/2 client, which sends what a load balancer forwards after it has negotiated h2."""

import json
import socket
from contextlib import contextmanager
from dataclasses import dataclass, field

from h2 import events
from h2.config import H2Configuration
from h2.connection import H2Connection
from h2.errors import ErrorCodes

from quorate_lab.hosts.namespaces import inside

from .haproxy_pair import PROXY_ADDRESS


@dataclass
class Http2Response:
    headers: dict = field(default_factory=dict)
    body: bytes = b""
    has_ended: bool = False

    @property
    def status(self):
        return int(self.headers[":status"])

    @property
    def seen(self):
        return json.loads(self.body)


class Http2Client:
    def __init__(self, connection):
        self.socket = connection
        self.state = H2Connection(H2Configuration(header_encoding="latin-1"))
        self.responses = {}
        self.state.initiate_connection()

    def start(self, url, headers=None, *, method="GET", has_body=False):
        """Send a request's headers, and return its stream."""
        host, _, path = url.partition("/")
        head = {":method": method, ":scheme": "https", ":authority": host, ":path": f"/{path}"}
        head |= {name.lower(): str(value) for name, value in (headers or {}).items()}
        stream = self.state.get_next_available_stream_id()
        self.state.send_headers(stream, list(head.items()), end_stream=not has_body)
        self.responses[stream] = Http2Response()
        self._flush()
        return stream

    def send_body(self, stream, body):
        """Send a short body, without declaring its length."""
        self.state.send_data(stream, body, end_stream=True)
        self._flush()

    def cancel(self, stream):
        self.state.reset_stream(stream, ErrorCodes.CANCEL)
        self._flush()

    def finish(self, stream):
        while not self.responses[stream].has_ended:
            self.receive()
        return self.responses[stream]

    def request(self, url, headers=None, *, method="GET", body=None):
        stream = self.start(url, headers, method=method, has_body=body is not None)
        if body is not None:
            self.send_body(stream, body)
        return self.finish(stream)

    def receive(self):
        """Process the next frames, and return their events. Raises ConnectionError for a reset or a close."""
        if not (data := self.socket.recv(65536)):
            raise ConnectionError("the connection was closed")
        received = self.state.receive_data(data)
        for event in received:
            match event:
                case events.ResponseReceived():
                    self.responses[event.stream_id].headers = dict(event.headers)
                case events.DataReceived():
                    self.responses[event.stream_id].body += event.data
                    self.state.acknowledge_received_data(event.flow_controlled_length, event.stream_id)
                case events.StreamEnded():
                    self.responses[event.stream_id].has_ended = True
                case events.StreamReset() if not self.responses[event.stream_id].has_ended:
                    raise ConnectionError(f"the stream was reset with {event.error_code!r}")
        self._flush()
        return received

    def _flush(self):
        self.socket.sendall(self.state.data_to_send())


def connect(pair):
    """Return a TCP connection to the proxy."""
    return inside(pair.namespace, lambda: socket.create_connection((PROXY_ADDRESS, 8080), 20))


@contextmanager
def http2(pair):
    with connect(pair) as connection:
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        yield Http2Client(connection)
