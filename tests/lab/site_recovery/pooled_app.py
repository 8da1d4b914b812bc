"""The application of `lossy_site.py`. A GET needs only the task, and a POST also commits a transaction.

The response names the task and the router by their addresses. The pool's connections are spread evenly over
the relays, and used in turn. A closed one is replaced, and the query repeated. SIGHUP empties the pool.
"""

import signal
import socket
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from queue import Queue

import psycopg2

POOL_SIZE = 6


class PooledConnection:
    def __init__(self, number):
        self._number = number
        self._connection = None

    def query(self):
        if self._connection:
            try:
                return self._commit()
            except psycopg2.Error:
                self._connection = None
        relays = sorted(socket.gethostbyname_ex("db")[2])
        self._connection = psycopg2.connect(hostaddr=relays[self._number % len(relays)], connect_timeout=5)
        return self._commit()

    def _commit(self):
        with self._connection, self._connection.cursor() as cursor:
            cursor.execute("SELECT txid_current()")


class Server(ThreadingHTTPServer):
    request_queue_size = 2048  # Gunicorn's default backlog.

    def reset_pool(self, *_signal):
        self.pool = Queue()
        for number in range(POOL_SIZE):
            self.pool.put(PooledConnection(number))


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        body = f"{self.connection.getsockname()[0]} {self.client_address[0]}".ljust(2000).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        pool = self.server.pool
        connection = pool.get()
        try:
            connection.query()
        finally:
            pool.put(connection)
        self.do_GET()


if __name__ == "__main__":
    server = Server(("", 8000), Handler)
    server.reset_pool()
    signal.signal(signal.SIGHUP, server.reset_pool)
    server.serve_forever()
