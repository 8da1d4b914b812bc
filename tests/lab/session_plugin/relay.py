"""Translate between the WebSocket protocol of AWS's plugin and the lab's TCP sessions.

The message format is that of src/message in aws/session-manager-plugin. The lab decides when a session ends.
"""

import hashlib
import json
import queue
import socket
import struct
import time
import uuid
from contextlib import suppress
from http import HTTPStatus
from itertools import count
from threading import Thread

from websockets.exceptions import ConnectionClosed

HEADER = struct.Struct(">I32sIQqQ16s32sII")
DATA = 1
HANDSHAKE_REQUEST = 5
HANDSHAKE_COMPLETE = 7
PORT_SESSION = {"SessionType": "Port", "Properties": {"portNumber": "22"}}
HANDSHAKE = {
    "AgentVersion": "3.3.987.0",
    "RequestedClientActions": [{"ActionType": "SessionType", "ActionParameters": PORT_SESSION}],
}
RESEND_SECONDS = 0.2


class Relay:
    """A handler for WebSockets whose path is the port of the lab's sessions."""

    def __init__(self):
        self.refuses = False
        self.connections = 0
        self._channels = {}

    def check_request(self, client, _request):
        return client.respond(HTTPStatus.FORBIDDEN, "") if self.refuses else None

    def serve(self, client):
        with suppress(ConnectionClosed):
            token = json.loads(client.recv())["TokenValue"]
            if token not in self._channels:
                self._channels[token] = _Channel(client, token)
            channel = self._channels[token]
            channel.client = client
            self.connections += 1
            for message in client:
                channel.receive(message)

    def close_websockets(self):
        """Close every WebSocket and keep its session, as AWS does about once an hour."""
        for channel in list(self._channels.values()):
            channel.client.close()

    def close(self):
        self.refuses = True
        self.close_websockets()
        for channel in self._channels.values():
            channel.is_open = False


class _Channel:
    """The data of one session, which outlives its WebSockets."""

    def __init__(self, client, token):
        self.client = client
        self.is_open = True
        self._lab = socket.create_connection(("127.0.0.1", int(client.request.path.strip("/"))))
        self._lab.sendall(f"{token}\n".encode())
        self._numbers = count()
        self._expected = 0
        self._acknowledged = queue.SimpleQueue()
        Thread(target=self._send_output, daemon=True).start()

    def receive(self, message):
        _, kind, _, _, number, _, identity, _, payload_type, _ = HEADER.unpack_from(message)
        payload = message[HEADER.size :]
        if kind.startswith(b"acknowledge"):
            self._acknowledged.put(json.loads(payload)["AcknowledgedMessageSequenceNumber"])
            return
        if number > self._expected:
            return  # The plugin sends it again.
        if number == self._expected:
            self._expected += 1
            if payload_type == DATA:
                with suppress(OSError):
                    self._lab.sendall(payload)
        receipt = {
            "AcknowledgedMessageType": "input_stream_data",
            "AcknowledgedMessageId": str(uuid.UUID(bytes=identity[8:] + identity[:8])),
            "AcknowledgedMessageSequenceNumber": number,
        }
        self._send("acknowledge", receipt)

    def _send_output(self):
        with self._lab, suppress(OSError):
            self._deliver(HANDSHAKE, HANDSHAKE_REQUEST)
            self._deliver({"HandshakeTimeToComplete": 1}, HANDSHAKE_COMPLETE)
            while chunk := self._lab.recv(1024):
                self._deliver(chunk, DATA)
        self._send("channel_closed", {"Output": ""})

    def _deliver(self, payload, payload_type):
        """Send a message until the plugin acknowledges it."""
        number = next(self._numbers)
        while self.is_open:
            self._send("output_stream_data", payload, number, payload_type)
            with suppress(queue.Empty):
                while self._acknowledged.get(timeout=RESEND_SECONDS) != number:
                    pass
                return

    def _send(self, kind, payload, number=0, payload_type=0):
        body = payload if isinstance(payload, bytes) else json.dumps(payload).encode()
        header = HEADER.pack(
            HEADER.size - 4,  # without the payload's length
            kind.encode().ljust(32),
            1,  # schema version
            int(time.time() * 1000),
            number,
            0,  # flags
            uuid.uuid4().bytes,
            hashlib.sha256(body).digest(),
            payload_type,
            len(body),
        )
        with suppress(ConnectionClosed):
            self.client.send(header + body)
