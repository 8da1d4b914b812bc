"""A web application that counts its visits in Redis."""

import os
import signal
import socket
import threading
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

GREETING = os.environ["GREETING"]
REDIS = (os.environ["REDIS_HOST"], 6379)


def count_visit() -> int:
    with socket.create_connection(REDIS, timeout=5) as connection, connection.makefile() as replies:
        connection.sendall(b"INCR visits\r\n")
        return int(replies.readline().removeprefix(":"))


class Handler(BaseHTTPRequestHandler):
    timeout = 5

    def do_GET(self) -> None:
        if self.path.partition("?")[0] != "/":
            self.send_error(HTTPStatus.NOT_FOUND)
            return
        try:
            body = f"{GREETING} from release 1\nVisits: {count_visit()}\n".encode()
        except (OSError, ValueError) as error:
            self.log_error("Redis is unavailable: %s", error)
            self.send_error(HTTPStatus.SERVICE_UNAVAILABLE)
            return
        self.send_response(HTTPStatus.OK)
        self.send_header("Content-Type", "text/plain; charset=utf-8")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


with ThreadingHTTPServer(("", 8000), Handler) as server:
    # A release stops the old container with SIGTERM. Finish the open requests before exiting.
    server.daemon_threads = False
    signal.signal(signal.SIGTERM, lambda *_: threading.Thread(target=server.shutdown).start())
    server.serve_forever()
