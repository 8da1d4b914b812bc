"""The same load over cleartext HTTP/2, as a load balancer forwards it. The body of a POST has no length.

It handles frames itself, because the h2 library discards the responses that follow a GOAWAY.
"""

import asyncio
import random
from dataclasses import dataclass, field
from itertools import count

from hpack import Decoder, Encoder
from hyperframe import frame as frames

from .keep_alive_load import KeepAliveLoad

CONNECTIONS = 8
"""Enough for each proxy to have some."""
_PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
_HEADER_BYTES = 9


class _NotProcessedError(ConnectionError):
    """A GOAWAY has declared that the server ignored the request, so every client sends it again."""


@dataclass
class _Stream:
    done: asyncio.Future
    status: str = ""
    body: bytes = b""


class _Connection:
    def __init__(self, reader, writer):
        self.writer, self.accepts_requests = writer, True
        self._streams, self._ids = {}, count(1, 2)
        self._encoder, self._decoder = Encoder(), Decoder()
        writer.write(_PREFACE)
        self._write(frames.SettingsFrame(), frames.WindowUpdateFrame(0, window_increment=2**30))
        self._reading = asyncio.create_task(self._read_all(reader))

    async def request(self, method, host, body):
        number = next(self._ids)
        stream = self._streams[number] = _Stream(asyncio.get_running_loop().create_future())
        head = self._encoder.encode({":method": method, ":scheme": "https", ":authority": host, ":path": "/"})
        self._write(
            frames.HeadersFrame(number, head, flags=["END_HEADERS", *([] if body else ["END_STREAM"])])
        )
        if body:
            self._write(frames.DataFrame(number, body, flags=["END_STREAM"]))
        await asyncio.shield(stream.done)
        return stream

    def _write(self, *sent):
        self.writer.write(b"".join(frame.serialize() for frame in sent))

    async def _read_all(self, reader):
        try:
            while self.accepts_requests or self._streams:
                frame, length = frames.Frame.parse_frame_header(await reader.readexactly(_HEADER_BYTES))
                frame.parse_body(memoryview(await reader.readexactly(length)))
                self._handle(frame)
        except (OSError, EOFError) as error:
            self._fail(list(self._streams), error)
        self.accepts_requests = False
        self.writer.close()

    def _handle(self, frame):
        match frame:
            case frames.SettingsFrame() if "ACK" not in frame.flags:
                self._write(frames.SettingsFrame(flags=["ACK"]))
            case frames.GoAwayFrame():
                self.accepts_requests = False
                ignored = [number for number in self._streams if number > frame.last_stream_id]
                self._fail(ignored, _NotProcessedError())
            case frames.RstStreamFrame() if frame.stream_id in self._streams:
                self._fail([frame.stream_id], ConnectionError(f"reset with code {frame.error_code}"))
            case frames.HeadersFrame():
                self._streams[frame.stream_id].status = dict(self._decoder.decode(frame.data))[":status"]
            case frames.DataFrame():
                self._streams[frame.stream_id].body += frame.data
        if "END_STREAM" in frame.flags:
            self._streams.pop(frame.stream_id).done.set_result(None)

    def _fail(self, numbers, error):
        for number in numbers:
            self._streams.pop(number).done.set_exception(error)


@dataclass
class Http2Load(KeepAliveLoad):
    _connections: list = field(default_factory=list)

    async def _send_all(self, stop):
        await super()._send_all(stop)
        for connection in self._connections:
            connection.writer.transport.abort()

    async def _send(self, exchange):
        body = exchange.id.encode() if exchange.method == "POST" else b""
        try:
            stream = await (await self._connection()).request(exchange.method, self.host, body)
        except _NotProcessedError:
            exchange.is_resent = True
            stream = await (await self._connection()).request(exchange.method, self.host, body)
        exchange.response = stream.body.decode()
        if stream.status != "200":
            exchange.error = f"status {stream.status}"

    async def _connection(self):
        self._connections = [connection for connection in self._connections if connection.accepts_requests]
        if len(self._connections) >= CONNECTIONS:
            return random.choice(self._connections)
        connection = _Connection(*await asyncio.open_connection(*self.address))
        self._connections.append(connection)
        return connection
