"""Reading logs from an engine that misbehaves. tests/lab/cluster/test_debug.py uses real engines."""

import io
import json
import socketserver
import struct
import tempfile
import threading
import tracemalloc
from contextlib import closing, contextmanager, nullcontext
from http.server import BaseHTTPRequestHandler
from types import SimpleNamespace
from urllib.parse import parse_qs, urlsplit

import pytest

from quorate.cli.cluster import logs as command
from quorate.client.logs import service_logs, task_logs
from quorate.client.logs.line_store import LineStore
from quorate.client.logs.lines import IncompleteStream, LogLine, parse_stream
from quorate.errors import Unknown, UsageError

from ....loopback import serving

EPOCH_NS = 1_798_761_600 * 10**9  # 2027-01-01


def message(second, task, text):
    return f"2027-01-01T00:00:{second:02d}.000000500Z com.docker.swarm.task.id={task} ".encode() + text


def frame(stream, payload):
    return struct.pack(">BxxxI", stream, len(payload)) + payload


def test_a_split_line_is_joined_although_another_task_writes_in_between():
    start = b"x" * 16383 + "é".encode()[:1]
    stream = [message(1, "a", start), message(2, "b", b"\xff\n"), message(1, "a", "é\n".encode()[1:])]
    lines = parse_stream(io.BytesIO(b"".join(frame(1, part) for part in stream)))
    assert [(line.task, line.text) for line in lines] == [("b", "\ufffd"), ("a", "x" * 16383 + "é")]


@pytest.mark.parametrize(
    "ending",
    [frame(3, b"Error grabbing logs: node x is not available\n"), frame(1, b"cut off")[:-1], b"\1\0"],
)
def test_a_log_stream_that_ends_badly_is_not_taken_for_complete(ending):
    lines = parse_stream(io.BytesIO(frame(2, message(1, "a", b"kept\n")) + ending))
    assert next(lines) == LogLine(EPOCH_NS + 10**9 + 500, "a", "kept", "stderr")
    with pytest.raises(IncompleteStream):
        next(lines)


@contextmanager
def engine(responses, hanging):
    """Serve `responses` by path. Like Swarm's, the stream of a path in `hanging` never ends."""
    ended = threading.Event()

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_GET(self):
            path = urlsplit(self.path).path
            body = responses[path] if path.endswith("/logs") else json.dumps(responses[path]).encode()
            if isinstance(body, list):  # Like the engine's, its `tail` counts messages.
                (tail,) = parse_qs(urlsplit(self.path).query)["tail"]
                body = body if tail == "all" else body[max(len(body) - int(tail), 0) :]
            self.wfile.write(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n")
            for chunk in filter(None, body if isinstance(body, list) else [body]):
                self.wfile.write(b"%x\r\n%s\r\n" % (len(chunk), chunk))
            if path in hanging:
                ended.wait()
                self.close_connection = True
            else:
                self.wfile.write(b"0\r\n\r\n")

    with (
        tempfile.TemporaryDirectory() as folder,
        serving(socketserver.ThreadingUnixStreamServer(f"{folder}/engine", Handler)),
    ):
        try:
            yield f"unix://{folder}/engine"
        finally:
            ended.set()


@pytest.fixture
def read(monkeypatch):
    """Read service web, whose task a is on a healthy node. Task b's node does not respond."""
    monkeypatch.setattr(service_logs, "_SERVICE_SILENCE_SECONDS", 0.01)
    monkeypatch.setattr(task_logs, "SILENCE_SECONDS", 1.0)

    def read(state, *, name="web", tail=None, shipped=None):
        def task(name, slot):
            status = {"State": "running"}
            return {
                "ID": name,
                "ServiceID": "db12345",
                "NodeID": name,
                "Slot": slot,
                "Status": status,
                "DesiredState": "running",
            }

        def node(name, state):
            return {
                "ID": name,
                "Spec": {},
                "Description": {"Hostname": f"ip-{name}"},
                "Status": {"State": state},
            }

        output = frame(1, message(3, "a", b"a3\n")) + frame(1, message(5, "a", b"a5\n"))
        responses = {
            "/info": {
                "SystemTime": "2027-01-01T00:01:00Z",
                "LoggingDriver": "awslogs" if shipped else "local",
            },
            "/services": [{"ID": "db12345", "Spec": {"Name": "web"}}],
            "/tasks": [task("a", 1), task("b", 2)],
            "/nodes": [node("a", "ready"), *([node("b", state)] if state else [])],
            "/tasks/a/logs": output,
            "/tasks/b/logs": b"",
        }
        warnings = []
        with engine(responses, {"/tasks/b/logs"}) as address:
            tunnel = nullcontext(SimpleNamespace(docker_host=address))
            monkeypatch.setattr(service_logs, "leader_engine", lambda _: tunnel)
            monkeypatch.setattr(service_logs, "shipped_lines", shipped)
            with closing(service_logs.ServiceLogs(None, name, warnings.append)) as logs:
                return [line.text for line in logs.read(None, tail)], warnings

    return read


@pytest.mark.parametrize(
    ("state", "place"),
    [("ready", "ip-b, which did not respond"), ("down", "ip-b, which is down"), (None, "1 removed node")],
)
def test_logs_returns_the_other_tasks_lines_and_names_a_lost_node(read, state, place):
    assert read(state) == (["a3", "a5"], [f"cannot read the output of web.2.b on {place}"])


def shipped(_table, _service, since_ns, *_, **__):
    for second, task in ((5, "a"), (4, "b"), (3, "a"), (2, "old"), (1, "a")):
        if (at_ns := EPOCH_NS + second * 10**9) >= since_ns:
            yield LogLine(at_ns, task, f"{task}{second}"), task


@pytest.mark.parametrize(
    ("tail", "texts"), [(None, ["a1", "old2", "a3", "b4", "a5"]), (2, ["b4", "a5"]), (0, [])]
)
def test_logs_adds_only_the_shipped_lines_that_the_nodes_lack(read, tail, texts):
    assert read("down", tail=tail, shipped=shipped)[0] == texts


def test_logs_shows_the_nodes_lines_if_cloudwatch_fails(read):
    def denied(*_, **__):
        raise Unknown("AccessDeniedException")

    texts, warnings = read("down", shipped=denied)
    assert texts == ["a3", "a5"] and "AccessDeniedException" in warnings[0]


@pytest.mark.parametrize(("name", "hint"), [("db", "not found. List"), ("wbe", "did you mean 'web'")])
def test_a_service_is_not_selected_by_a_prefix_of_its_id(read, name, hint):
    with pytest.raises(UsageError, match=hint):
        read("down", name=name)


@pytest.fixture
def run_logs(monkeypatch):
    """Run the command for a service whose only task has written these lines."""

    def run(lines, *arguments, driver=None, terminal=False, state="running"):
        messages = [
            message(min(second, 59), "a", (line + b"\n")[start : start + 16384])
            for second, line in enumerate(lines)
            for start in range(0, len(line) + 1, 16384)
        ]
        output = messages if terminal else [frame(1, part) for part in messages]
        del messages
        responses = {
            "/info": {"SystemTime": "2027-01-01T00:01:00Z", "LoggingDriver": "local"},
            "/services": [{"ID": "s", "Spec": {"Name": "web", "TaskTemplate": {"LogDriver": driver}}}],
            "/tasks": [{"ID": "a", "ServiceID": "s", "NodeID": "a", "Status": {"State": state}}],
            "/nodes": [{"ID": "a", "Spec": {}, "Description": {}, "Status": {"State": "ready"}}],
            "/tasks/a/logs": output,
        }
        with engine(responses, ()) as address:
            tunnel = nullcontext(SimpleNamespace(docker_host=address))
            monkeypatch.setattr(service_logs, "leader_engine", lambda _: tunnel)
            monkeypatch.setattr(command.common, "open_table", lambda _: SimpleNamespace(cluster="shop"))
            tracemalloc.start()
            try:
                assert command.run(["web", *arguments]) == 0
                return tracemalloc.get_traced_memory()[1]
            finally:
                tracemalloc.stop()

    return run


@pytest.mark.parametrize(("terminal", "state"), [(False, "running"), (False, "starting"), (True, "running")])
@pytest.mark.parametrize("tail", [1, 2, 3, 9])
def test_tail_counts_whole_lines_although_the_engine_splits_them(run_logs, capsys, tail, terminal, state):
    lines = [b"w" * 20_000, b"short", b"x" * 200_000, b"y" * 50_000]
    run_logs(lines, "--raw", f"--tail={tail}", terminal=terminal, state=state)
    assert capsys.readouterr().out.encode().splitlines() == lines[-tail:]


@pytest.mark.parametrize(
    ("driver", "warns"),
    [
        ({"Name": "none"}, True),
        ({"Name": "syslog", "Options": {"cache-disabled": "true"}}, True),
        ({"Name": "syslog"}, False),
        (None, False),
    ],
)
def test_logs_reports_a_service_that_keeps_no_logs(run_logs, capsys, driver, warns):
    run_logs([], driver=driver)
    assert ("web keeps no logs" in capsys.readouterr().err) == warns


@pytest.mark.slow
@pytest.mark.parametrize("option", ["--raw", "--json"])
def test_logs_does_not_hold_the_output_in_memory(run_logs, capfd, option):
    lines = [b"%010000d" % number for number in range(1000)]
    peak = run_logs(lines, "--tail=all", option)
    out = capfd.readouterr().out
    texts = out.splitlines() if option == "--raw" else [line["text"] for line in json.loads(out)["lines"]]
    assert [int(text.lstrip("0") or 0) for text in texts] == list(range(1000))
    assert peak < len(out) / 4


def test_each_task_of_a_service_gets_its_own_last_whole_line():
    tasks = {
        "a": [message(1, "a", b"w" * 16384), message(1, "a", b"end\n"), message(2, "a", b"short\n")],
        "b": [*[message(3, "b", b"x" * 16384)] * 3, message(3, "b", b"end\n")],
    }

    def stream(_path, query, _silence):
        payloads = (payload for messages in tasks.values() for payload in messages[-int(query["tail"]) :])
        return io.BytesIO(b"".join(frame(1, payload) for payload in payloads))

    with closing(LineStore()) as store:
        task_logs.store_lines(SimpleNamespace(stream=stream), store, "/services/s", 1, 0, silence=1)
        assert [(line.task, len(line.text)) for line in store.last()] == [("a", 5), ("b", 3 * 16384 + 3)]
