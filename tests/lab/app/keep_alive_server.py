"""An HTTP/1.1 server that keeps connections open. A task runs it as `python -c SOURCE KIND VERSION`.

    closing    closes a connection after one idle second
    serial     handles one connection at a time, for as long as the client keeps it

A response has the version, and the number of earlier requests on its connection. The body of each POST is
written to the task's log. After SIGTERM, it serves the connections that have arrived, and refuses new ones.
"""

import itertools
import os
import signal
import socket
import sys
import threading
from contextlib import suppress

PORT = 8000


def read_headers(stream):
    headers = {}
    while line := stream.readline().decode().strip().lower():
        name, _, value = line.partition(": ")
        headers[name] = value
    return headers


def read_body(stream, headers):
    if "transfer-encoding" not in headers:
        return stream.read(int(headers.get("content-length", 0)))
    body = b""
    while size := int(stream.readline(), 16):
        body += stream.read(size + 2)[:size]
    stream.readline()
    return body


def handle(connection, version):
    with suppress(OSError), connection, connection.makefile("rb") as stream:
        for earlier_requests in itertools.count():
            if not (request := stream.readline()):
                return
            headers = read_headers(stream)
            body = read_body(stream, headers)
            if request.startswith(b"POST"):
                os.write(sys.stdout.fileno(), body + b"\n")
            text = f"{version} {earlier_requests}"
            connection.sendall(f"HTTP/1.1 200 OK\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode())
            if headers.get("connection") == "close":
                return


def serve(kind, version):
    with socket.create_server(("", PORT)) as listener, suppress(BlockingIOError):
        signal.signal(signal.SIGTERM, lambda *_: listener.setblocking(False))
        while True:
            connection, _ = listener.accept()
            if kind == "serial":
                handle(connection, version)
            else:
                connection.settimeout(1)
                threading.Thread(target=handle, args=(connection, version)).start()


if __name__ == "__main__":
    serve(*sys.argv[1:])
