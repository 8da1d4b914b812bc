"""A web application that counts its visits in PostgreSQL, and keeps uploads in a directory."""

import os
import re
import signal
import threading
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import psycopg2
from psycopg2.pool import ThreadedConnectionPool

GREETING = os.environ["GREETING"]
UPLOADS = Path("uploads")
MAX_BYTES, MAX_FILES = 100_000, 10_000  # Anyone can upload.
pool = ThreadedConnectionPool(2, 20, connect_timeout=5)  # It reads PGHOST, PGUSER and PGPASSWORD.

free_connections = threading.Semaphore(pool.maxconn)  # An exhausted pool would fail instead of waiting.


def query(statement: str, *values: object) -> int:
    with free_connections:
        connection = pool.getconn()
        try:
            with connection, connection.cursor() as cursor:
                cursor.execute(statement, values)
                return int(cursor.fetchone()[0])
        finally:
            pool.putconn(connection)  # The pool discards a broken connection.


class Handler(BaseHTTPRequestHandler):
    timeout = 5

    def handle_one_request(self) -> None:
        try:
            super().handle_one_request()
        except psycopg2.Error as error:
            self.log_error("the database is unavailable: %s", error)
            self.send_error(HTTPStatus.SERVICE_UNAVAILABLE)

    def do_GET(self) -> None:
        path = self.path.partition("?")[0]
        file = re.fullmatch(r"/files/([0-9]{1,9})", path)
        if path == "/":
            visits = query("UPDATE visits SET count = count + 1 RETURNING count")
            self.respond(f"{GREETING} from release 1\nVisits: {visits}\n".encode())
        elif (
            file
            and query("SELECT count(*) FROM files WHERE id = %s", file[1])
            and (UPLOADS / file[1]).exists()
        ):
            self.respond((UPLOADS / file[1]).read_bytes())
        else:
            self.send_error(HTTPStatus.NOT_FOUND)

    def do_POST(self) -> None:
        size = self.headers.get("Content-Length", "")
        if self.path != "/files":
            self.send_error(HTTPStatus.NOT_FOUND)
        elif (
            not size.isdecimal() or int(size) > MAX_BYTES or query("SELECT count(*) FROM files") >= MAX_FILES
        ):
            self.send_error(HTTPStatus.REQUEST_ENTITY_TOO_LARGE)
        else:
            content = self.rfile.read(int(size))
            number = query("INSERT INTO files (size) VALUES (%s) RETURNING id", len(content))
            (UPLOADS / str(number)).write_bytes(content)
            self.respond(f"/files/{number}\n".encode())

    def respond(self, body: bytes) -> None:
        self.send_response(HTTPStatus.OK)
        self.send_header("Content-Type", "text/plain; charset=utf-8")
        self.send_header("X-Content-Type-Options", "nosniff")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


with ThreadingHTTPServer(("", 8000), Handler) as server:
    # A release stops the old container with SIGTERM. Finish the open requests before exiting.
    server.daemon_threads = False
    signal.signal(signal.SIGTERM, lambda *_: threading.Thread(target=server.shutdown).start())
    server.serve_forever()
