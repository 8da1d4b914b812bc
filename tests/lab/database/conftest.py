"""A developer who creates a small cluster with `init` and `up`, and a client that uploads files."""

import http.client
import os
import re
import secrets
import shutil
import signal
import socket
import ssl
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from dataclasses import dataclass, field

import pytest
import yaml

from quorate.resources import resource_path
from quorate_lab.hosts.namespaces import inside
from quorate_lab.lab import Lab
from quorate_lab.outside.outside_client import OutsideClient

from ..app.base_images import push_base_images
from ..app.conftest import REPOSITORY, Developer
from ..debian_13 import compose_environment
from ..waiting import eventually

HOST = "shop.example.com"
ONE_NODE = {"managers": 1, "survive": "none", "zones": ["use1-az1", "use1-az2"], "deregistrationDelay": 0}
RESUME_SECONDS = 30


@dataclass
class Uploads:
    acknowledged: list = field(default_factory=list)
    """The start, end, path and text of each."""
    failed_at: list = field(default_factory=list)
    errors: list = field(default_factory=list)

    def ends_since(self, moment):
        return [end for start, end, *_ in self.acknowledged if start > moment]

    def wait_for(self, in_a_row):
        now = time.monotonic()
        eventually(lambda: len(self.ends_since(max([now, *self.failed_at]))) >= in_a_row)

    def assert_resume(self, event, in_a_row):
        """Writes must resume in time, and then succeed `in_a_row`, which shows that no replica hangs."""
        now = time.monotonic()
        self.wait_for(in_a_row)
        first, last = min(self.ends_since(now)) - now, max([now, *self.failed_at]) - now
        print(f"after {event}, writes resumed in {first:.1f} s, and the last failed at {last:.1f} s")
        assert first < RESUME_SECONDS


class Shop(Developer):
    """The example application. `upload` and `download` are its API."""

    request_seconds = 5

    def create(self, *options, **keys):
        self.quorate("init", ".", "--lab", "--size=small", "--domain=example.com", *options)
        self.configure(**keys)
        self.lab.start()
        push_base_images(self.lab)

    @contextmanager
    def editing(self, name):
        yield (document := yaml.safe_load((self.root / name).read_text()))
        (self.root / name).write_text(yaml.safe_dump(document))

    def configure(self, **keys):
        with self.editing(".quorate/Pulumi.lab.yaml") as stack:
            stack["config"] |= {f"quorate:{key}": value for key, value in keys.items()}

    def use_database(self, name):
        with self.editing("compose.quorate.yaml") as overlay:
            overlay["services"]["db"]["x-quorate"] = {"database": name} if name else {}

    def sql(self, statement):
        return self.quorate("exec", "db", "--", "psql", "-U", "shop", "-Atc", statement).stdout.strip()

    def instance(self):
        (found,) = self.lab.aws.client("rds").describe_db_instances()["DBInstances"]
        return found

    def objects_in_transfer(self):
        s3 = self.lab.aws.client("s3")
        (name,) = (bucket["Name"] for bucket in s3.list_buckets()["Buckets"] if "imports" in bucket["Name"])
        return s3.list_objects_v2(Bucket=name)["KeyCount"]

    def end_sessions_at(self, patterns, *arguments):
        """Return the output of a successful command, whose sessions end at each pattern in turn."""
        ssm = self.lab.aws.client("ssm")
        command = [REPOSITORY / ".venv/bin/quorate", *arguments]
        options = {"cwd": self.root, "env": self.environment, "stderr": subprocess.STDOUT, "text": True}
        remaining, output = list(patterns), ""
        with subprocess.Popen(
            command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, **options
        ) as process:
            for line in process.stdout:
                print(line, end="", flush=True)
                output += line
                if remaining and re.search(remaining[0], line):
                    remaining.pop(0)
                    process.send_signal(signal.SIGSTOP)  # It must stay at this step.
                    try:
                        for session in ssm.describe_sessions(State="Active")["Sessions"]:
                            ssm.terminate_session(SessionId=session["SessionId"])
                    finally:
                        process.send_signal(signal.SIGCONT)
        assert (process.returncode, remaining) == (0, [])
        return output

    def request(self, method, path, body=None, headers=()):
        """Return the body of a successful response. Raises one of the errors that `eventually` retries."""
        client = OutsideClient(self.lab.names)
        addresses = client.resolve(HOST)
        assert addresses
        context = ssl._create_unverified_context()
        with closing(http.client.HTTPConnection(HOST)) as connection:
            plain = inside(
                client.netns,
                lambda: socket.create_connection((secrets.choice(addresses), 443), self.request_seconds),
            )
            connection.sock = context.wrap_socket(plain, server_hostname=HOST)
            connection.request(method, path, body, dict(headers))
            with connection.getresponse() as response:
                assert response.status < 300, f"{response.status} {response.read()} for {path}"
                return response.read().decode()

    def upload(self, text):
        return self.request("POST", "/files", text).strip()

    def download(self, path):
        return self.request("GET", path)

    @contextmanager
    def steady_uploads(self):
        """Yield the `Uploads` of two clients. Each acknowledged one must be readable afterwards."""
        uploads, stopped = Uploads(), threading.Event()
        acknowledged = uploads.acknowledged

        def upload():
            while not stopped.wait(1):
                start, text = time.monotonic(), secrets.token_hex()
                try:
                    path = self.upload(text)
                except (AssertionError, OSError, http.client.HTTPException) as error:
                    uploads.failed_at.append(time.monotonic())
                    uploads.errors.append(repr(error))
                    print(f"{time.strftime('%X')} an upload failed: {error!r:.120}")
                else:
                    acknowledged.append((start, time.monotonic(), path, text))

        with ThreadPoolExecutor() as pool:
            clients = [pool.submit(upload) for _ in range(2)]
            try:
                eventually(lambda: len(acknowledged) > 3)
                yield uploads
            finally:
                stopped.set()
        for client in clients:
            client.result()
        print(f"{len(acknowledged)} uploads were acknowledged, and {len(uploads.failed_at)} failed")
        for _, _, path, text in acknowledged:
            assert eventually(lambda path=path: self.download(path), 60) == text


@pytest.fixture
def shop(scratch):
    root = shutil.copytree(resource_path("examples/app"), scratch / "shop")
    (root / ".env").write_text("DB_PASSWORD=5d1c0b7e94aa3f6281c7d0e5b9f34a68\n")
    environment = {
        **os.environ,
        **compose_environment(scratch / "docker"),
        "DOCKER_HOST": f"unix://{scratch}/none",
    }
    lab = Lab(root / ".quorate/.lab")
    try:
        yield Shop(lab, root, environment)
    finally:
        lab.down()
