"""Debian's PostgreSQL as a container image, and a client that records every acknowledged commit."""

import io
import itertools
import socket
import struct
import tarfile
import threading
import time
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from quorate.errors import QuorateError
from quorate_lab.hosts import namespaces
from quorate_lab.hosts.registry import ADDRESS, busybox_rootfs, push_rootfs

from ..linked_files import linked_files
from ..uncompressed_images import upload_image, upload_layer
from ..waiting import PATIENCE, eventually

DATA = "/var/lib/postgresql/data"
START = f"""
busybox chown nobody {DATA} && busybox chmod 700 {DATA}
exec busybox su -s /bin/sh nobody -c '
    export PGDATA={DATA}
    [ -e $PGDATA/PG_VERSION ] || /pg/initdb -U test --no-locale --data-checksums --wal-segsize=1 || exit
    exec /pg/postgres -k /tmp -h 127.0.0.1 -c shared_buffers=8MB -c recovery_init_sync_method=syncfs'
"""
"""Like the official image, this initializes an empty volume, so a blank volume shows as lost rows."""
OFFICIAL_START = f"""
busybox chown nobody {DATA} && busybox chmod 700 {DATA}
exec busybox su -s /bin/sh nobody -c '
    export PGDATA={DATA}
    if [ ! -e $PGDATA/PG_VERSION ]; then
        /pg/initdb -U postgres --no-locale --wal-segsize=1 --pwfile=$POSTGRES_PASSWORD_FILE || exit
        echo "host all all all scram-sha-256" >>$PGDATA/pg_hba.conf
    fi
    exec /pg/postgres -k /tmp -h 0.0.0.0 -c shared_buffers=8MB'
"""
"""The part of the official image's entrypoint that the example relies on."""


def push_postgres(engine, name="postgres", start=START, clients=()):
    """Push an image with this machine's PostgreSQL server to the lab's registry, and return its name."""
    changes = ['CMD ["sh", "/start"]', "STOPSIGNAL SIGINT", "ENV PATH=/bin:/pg"]
    push_rootfs(engine, _rootfs(start, clients), name, "1", changes)
    return f"{ADDRESS}/{name}:1"


def upload_postgres(lab, name="postgres", start=START, clients=()):
    """Serve the image of `push_postgres` without an engine, which is faster."""
    settings = {"Cmd": ["sh", "/start"], "StopSignal": "SIGINT", "Env": ["PATH=/bin:/pg"]}
    return upload_image(lab, f"{name}:1", [upload_layer(lab, _rootfs(start, clients))], settings)


def _rootfs(start, clients):
    servers = sorted(Path("/usr/lib/postgresql").glob("*/bin/postgres"))
    assert servers, "PostgreSQL is not installed. Run: scripts/setup tests"
    home = servers[-1].parents[1]
    programs = [
        home / path for path in ("bin/postgres", "bin/initdb", "lib/plpgsql.so", "lib/dict_snowball.so")
    ]
    programs += [home / "bin" / client for client in clients]
    libraries = linked_files(*programs)
    rootfs = io.BytesIO(busybox_rootfs())
    with tarfile.open(fileobj=rootfs, mode="a", dereference=True) as archive:
        for path in (*programs, *libraries, f"/usr/share/postgresql/{home.name}"):
            archive.add(path, filter=lambda entry: None if "/man" in entry.name else entry)
        link = tarfile.TarInfo("pg")
        link.type, link.linkname = tarfile.SYMTYPE, str(home / "bin")
        archive.addfile(link)
        script = tarfile.TarInfo("start")
        script.size = len(start)
        archive.addfile(script, io.BytesIO(start.encode()))
    rootfs.seek(0)
    return rootfs


class Connection:
    """A session over the loopback interface of a host, with PostgreSQL's simple query protocol.

    Raises OSError for a lost connection and for any error from the server.
    """

    def __init__(self, netns):
        self._socket = namespaces.inside(netns, lambda: socket.create_connection(("127.0.0.1", 5432), 10))
        self._stream = self._socket.makefile("rb")
        self._startup = struct.pack("!I", 3 << 16) + b"user\0test\0database\0postgres\0\0"

    def __enter__(self):
        return self

    def __exit__(self, *_exception):
        self._stream.close()
        self._socket.close()

    def query(self, sql):
        """Return the first column of each row, once the server has committed the statement."""
        if self._startup:
            self._exchange(b"", self._startup)
            self._startup = b""
        return self._exchange(b"Q", sql.encode() + b"\0")

    def _exchange(self, kind, body):
        self._socket.sendall(kind + struct.pack("!I", len(body) + 4) + body)
        rows = []
        while len(header := self._stream.read(5)) == 5:
            body = self._stream.read(int.from_bytes(header[1:]) - 4)
            match header[:1]:
                case b"D":
                    rows.append(body[6 : 6 + int.from_bytes(body[2:6])].decode())
                case b"E":
                    raise OSError(body.replace(b"\0", b" ").decode(errors="replace"))
                case b"Z":
                    return rows
        raise OSError("the server closed the connection")


@dataclass(frozen=True)
class Commit:
    """An acknowledged row. `session` numbers the connection, and the times are monotonic."""

    number: int
    instance: str
    session: int
    sent: float
    acknowledged: float


class RecordingClient:
    """Inserts numbered rows into every PostgreSQL server that runs on any host, during a `with` block.

    It connects from each host itself, so it also reaches a server that is cut off from its cluster.
    """

    def __init__(self, lab):
        self.lab = lab
        self.commits = []
        self._numbers, self._sessions = itertools.count(1), itertools.count(1)
        self._stopped = threading.Event()
        self._instances = frozenset()
        self._writers = {}
        self._discovery = threading.Thread(target=self._follow_hosts)

    def __enter__(self):
        self._discovery.start()
        return self

    def __exit__(self, *_exception):
        self._stopped.set()
        self._discovery.join()
        for writer in self._writers.values():
            writer.join()

    def wait_for_commit(self, *, not_on=None, seconds=PATIENCE):
        """Wait for a commit that is sent from now on, to any instance but `not_on`. Return its instance."""
        now = time.monotonic()

        def new_commit():
            commits = self.commits[-10:]
            return next((c.instance for c in commits if c.sent > now and c.instance != not_on), None)

        return eventually(new_commit, seconds)

    def rows(self):
        """Return the numbers in the database that accepts commits now."""

        def read():
            with Connection(self.lab.names.netns(self.wait_for_commit())) as connection:
                return set(map(int, connection.query("SELECT n FROM log")))

        return eventually(read)

    def lost(self):
        """Return the acknowledged commits that the current database lacks."""
        commits = list(self.commits)
        rows = self.rows()
        return [commit for commit in commits if commit.number not in rows]

    def simultaneous_writers(self):
        """Return pairs of commits which prove that two servers accepted writes at the same time."""
        first, last = {}, {}
        for commit in list(self.commits):
            first.setdefault(commit.session, commit)
            last[commit.session] = commit
        return [
            (last[earlier], first[later])
            for earlier, later in itertools.combinations(first, 2)
            if last[earlier].sent > first[later].acknowledged
        ]

    def assert_safe(self):
        assert self.lost() == []
        assert self.simultaneous_writers() == []

    def _follow_hosts(self):
        while not self._stopped.is_set():
            with suppress(QuorateError):
                self._instances = frozenset(host.instance_id for host in self.lab.hosts())
            for instance in self._instances - self._writers.keys():
                self._writers[instance] = threading.Thread(target=self._write_to, args=(instance,))
                self._writers[instance].start()
            self._stopped.wait(2.0)

    def _write_to(self, instance):
        while instance in self._instances and not self._stopped.wait(0.25):
            with suppress(OSError, QuorateError), Connection(self.lab.names.netns(instance)) as connection:
                session = next(self._sessions)
                connection.query("CREATE TABLE IF NOT EXISTS log (n int PRIMARY KEY)")
                while not self._stopped.wait(0.05):
                    number, sent = next(self._numbers), time.monotonic()
                    connection.query(f"INSERT INTO log VALUES ({number})")
                    self.commits.append(Commit(number, instance, session, sent, time.monotonic()))
