"""Loads through the lab's S3, with the node's real programs on this machine."""

import hashlib
import os
import secrets
import signal
import socket
import sys
from contextlib import closing, nullcontext
from datetime import UTC, datetime, timedelta
from types import SimpleNamespace

import boto3
import pytest

from quorate.data import bucket, connection, supervised
from quorate.data.delivery import Delivery
from quorate.data.meter import Meter
from quorate.data.shell import Shell
from quorate.errors import Failed, Unknown
from quorate.settings.transfer_bucket import transfer_bucket
from quorate_lab.cloud import Cloud
from quorate_lab.cloud.moto_backends import ACCOUNT

from ...lab.waiting import eventually

DATA = os.urandom(20_500)
DIGEST = f"{hashlib.sha256(DATA).hexdigest()}  -"


class Tunnel:
    """As with ssh, cutting it ends the input of its commands, and does not kill them."""

    node = "worker-1"

    def __init__(self, folder, commands):
        self.lost = False
        self._relays = folder / secrets.token_hex()
        self._commands = commands

    def argv(self, command):
        self._commands.append(command)
        if self.lost:
            return ["sh", "-c", "exit 255"]
        if "guard" in command:
            return ["bash", "-c", f"echo $$ >{self._relays}; exec head -n 1 > >({command})"]
        return ["sh", "-c", command]

    def ends_soon(self):
        return self.lost

    def cut(self):
        self.lost = True
        os.kill(int(self._relays.read_text()), signal.SIGKILL)


class Site:
    """A task on a node, and its cluster's bucket."""

    def __init__(self, folder):
        self.folder = folder
        self.commands = []
        self.lines = []
        self.is_reachable = True
        self.cluster = secrets.token_hex()
        self.aws = boto3.Session("test", "test", region_name="us-east-1")
        self.bucket = self.aws.resource("s3").Bucket(transfer_bucket(ACCOUNT, "us-east-1", self.cluster))
        self.bucket.create()
        self.connection = connection.TaskConnection(self._connect, "task", self.lines.append)

    def load(self, script="sha256sum", chunks=(DATA,), *, account=ACCOUNT, **options):
        caller = f"arn:aws:iam::{account}:user/a"
        table = SimpleNamespace(session=self.aws, cluster=self.cluster, caller=lambda: caller)
        self.delivery = Delivery(table, "shop", self.tick, lambda: Meter(self.lines.append))
        shell = Shell(list, str, connection=self.connection, deliver=self.delivery.load)
        options = {"path": self.folder, "on_error_line": lambda _: None, **options}
        return shell.load(["sh", "-c", f"cd {self.folder}; {script}"], stdin=chunks, **options)

    def tick(self):
        self.connection.restore(lambda: None)

    def keys(self):
        return [entry.key for entry in self.bucket.objects.all()]

    def is_killed(self):
        return (self.folder / "kill-task").exists()

    def _connect(self):
        if not self.is_reachable:
            raise Unknown("TargetNotConnected")
        return nullcontext(Tunnel(self.folder, self.commands))


@pytest.fixture(scope="module")
def endpoint():
    with Cloud() as cloud:
        yield cloud.endpoint


@pytest.fixture
def site(endpoint, tmp_path, monkeypatch):
    """The guard's `sleep` lasts until the file `later` exists."""
    programs = {
        "docker": f'touch "{tmp_path}/$1-$2"',
        "sleep": f"until [ -e {tmp_path}/later ] || [ ! -d {tmp_path} ]; do /bin/sleep 0.05; done",
    }
    for name, script in programs.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / name).chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    monkeypatch.setenv("AWS_ENDPOINT_URL", endpoint)
    monkeypatch.setattr(bucket, "_PART_BYTES", 2000)
    monkeypatch.setattr(supervised, "_PYTHON", (sys.executable, *supervised._PYTHON[1:]))
    monkeypatch.setattr(supervised, "_READ_ENDPOINT", ("echo", endpoint))
    monkeypatch.setattr(supervised, "_PROGRAM", supervised._PROGRAM.replace("time.sleep(seconds)", ""))
    site = Site(tmp_path)
    with closing(site.connection):
        yield site
    (tmp_path / "later").touch()


def test_a_load_gets_its_input_from_s3_and_no_url_is_shown(site):
    site.bucket.put_object(Key="shop-staging/part")

    result = site.load("sha256sum; echo why >&2; exit 4", [DATA[:7], b"", DATA[7:]])

    assert (result.status, result.text, result.errors) == (4, DIGEST, "why")
    assert len(site.keys()) > 11
    assert "X-Amz" not in str([site.commands, site.lines])
    site.delivery.delete_uploads()
    assert site.keys() == ["shop-staging/part"]


def test_a_repeat_uploads_only_the_parts_that_are_missing_or_changed(site):
    site.load(chunks=[b"x" * 2000, DATA[2000:9000]])

    assert site.load().text == DIGEST
    assert "6.0 kB was already in S3" in site.lines[-1]


@pytest.mark.parametrize(("hours", "is_reused"), [(23, True), (25, False)])
def test_a_part_older_than_a_day_is_uploaded_again_before_it_expires(site, monkeypatch, hours, is_reused):
    site.load()
    later = datetime.now(UTC) + timedelta(hours=hours)
    monkeypatch.setattr(bucket, "datetime", SimpleNamespace(now=lambda _: later))

    assert site.load().text == DIGEST
    assert ("was already in S3" in site.lines[-1]) == is_reused


def test_an_unreadable_source_starts_no_load(site):
    def truncated():
        yield DATA
        raise Failed("truncated")

    with pytest.raises(Failed, match="truncated"):
        site.load("touch started", truncated())
    assert not (site.folder / "started").exists()


def test_a_damaged_part_fails_a_load_whose_command_succeeds(site):
    site.bucket.put_object(Key=f"shop/{hashlib.sha256(DATA[2000:4000]).hexdigest()}", Body=b"other")

    with pytest.raises(Failed, match="differs from its checksum"):
        site.load()


def test_a_load_continues_after_a_reconnection_and_reports_each_line_once(site):
    lines = []

    def on_line(line):
        lines.append(line)
        if line == "0":
            site.connection.tunnel.cut()
            site.tick()
            (site.folder / "later").touch()

    result = site.load("echo 0 >&2; sleep; seq 2500 >&2; sha256sum", on_error_line=on_line)

    assert result.text == DIGEST
    assert lines == list(map(str, range(2501)))
    assert not site.is_killed()
    site.connection.close()
    eventually(site.is_killed)


def test_a_load_stops_if_its_client_cannot_return(site, monkeypatch):
    monkeypatch.setattr(connection, "LOCK_SECONDS", 0)
    monkeypatch.setattr(supervised, "LOCK_SECONDS", 2)
    site.is_reachable = False

    with pytest.raises(Unknown):
        site.load("echo >&2 go; sleep", on_error_line=lambda _: site.connection.tunnel.cut())
    eventually(site.is_killed)


def test_an_idle_task_ends_without_a_reconnection_and_is_not_used_again(site):
    site.connection.tunnel.cut()
    (site.folder / "later").touch()

    eventually(site.is_killed)
    site.tick()

    assert site.connection.is_abandoned


def test_a_command_that_was_cut_has_an_unknown_result_despite_a_reconnection(site):
    site.connection.argv("true")
    site.connection.tunnel.cut()
    site.tick()

    with pytest.raises(Unknown, match="was lost"):
        site.connection.require()


def test_a_servers_password_is_neither_uploaded_nor_in_a_command(site):
    assert site.load("cat", [b"hunter2"], path=None).text == "hunter2"
    assert not site.keys()
    assert "hunter2" not in str(site.commands)


@pytest.mark.parametrize(("size", "warnings"), [(10**9, []), (2_400_000_000, [True])])
def test_without_the_bucket_the_input_is_streamed_with_a_warning_if_large(site, size, warnings):
    site.bucket.delete()
    with (site.folder / "sparse").open("wb") as file:
        file.truncate(size)

    assert site.load().text == DIGEST
    assert ["may take 60 minutes" in line for line in site.lines] == warnings


def test_a_bucket_of_another_account_receives_nothing(site):
    site.bucket = site.aws.resource("s3").Bucket(transfer_bucket("9" * 12, "us-east-1", site.cluster))
    site.bucket.create()

    assert site.load(account="9" * 12).text == DIGEST
    assert not site.keys()
    assert "AccessDenied" in site.lines[0]


def test_a_node_that_s3_refuses_gets_the_stream(site, monkeypatch):
    expired = "urlopen(url.replace('X-Amz-Date=20', 'X-Amz-Date=19')"
    monkeypatch.setattr(supervised, "_PROGRAM", supervised._PROGRAM.replace("urlopen(url", expired))

    assert site.load().text == DIGEST
    assert site.lines == [
        "using Session Manager instead of S3: worker-1 cannot download from S3: HTTP status 403"
    ]


def test_a_url_names_the_regional_endpoint(monkeypatch):
    monkeypatch.delenv("AWS_ENDPOINT_URL", raising=False)
    aws = boto3.Session("test", "test", region_name="eu-west-1")

    url = bucket.Bucket(aws, "imports", ACCOUNT, "shop", lambda: None).signer("")("part")

    assert url.startswith("https://imports.s3.eu-west-1.amazonaws.com/shop/part?X-Amz-Algorithm=AWS4")


def test_a_node_without_a_route_to_s3_gets_the_stream_and_shows_no_url(site, monkeypatch):
    with socket.socket() as refusing:
        refusing.bind(("127.0.0.1", 0))
        address = f"http://127.0.0.1:{refusing.getsockname()[1]}"
        monkeypatch.setattr(supervised, "_READ_ENDPOINT", ("echo", address))

        assert site.load().text == DIGEST

    (line,) = site.lines
    assert "Connection refused" in line
    assert "X-Amz" not in line
