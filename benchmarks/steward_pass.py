"""Compares the CPU and memory of a full leader pass (fetch, parse, decide) with an earlier release.

make bench ONLY=steward-pass
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from socketserver import ThreadingUnixStreamServer
from threading import Thread
from urllib.parse import urlsplit

from older_programs import sources_of
from pairs import Figure, paired
from synthetic_cluster import engine_responses

HERE = Path(__file__).resolve().parent
BASELINE = "299a3ec"
TASKS_PER_NODE = 20
RUNS = 7


@contextmanager
def engine(nodes: int, tasks: int) -> Iterator[str]:
    """Serve a synthetic cluster on a Unix socket, and yield its address."""
    bodies = engine_responses(nodes, tasks)

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            url = urlsplit(self.path)
            # No service has a label, so a label filter matches none.
            self.reply(b"[]" if "label" in url.query else bodies[url.path.rpartition("/")[2]])

        def do_POST(self) -> None:
            self.rfile.read(int(self.headers["Content-Length"]))
            self.reply(b"")

        def reply(self, body: bytes) -> None:
            self.send_response_only(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            if body:
                self.wfile.write(body)

    with tempfile.TemporaryDirectory() as folder, ThreadingUnixStreamServer(f"{folder}/s", Handler) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"unix://{folder}/s"
        finally:
            server.shutdown()


@contextmanager
def leader(source: Path, docker: str, nodes: int) -> Iterator[Callable[[str], dict[str, float]]]:
    """Start the leader of a source tree, and yield a function that runs one pass and returns its cost."""
    environment = {**os.environ, "PYTHONPATH": str(source / "infra")}
    with tempfile.TemporaryDirectory() as folder:
        command = [sys.executable, str(HERE / "leader_process.py"), docker, str(nodes), folder]
        with subprocess.Popen(
            command, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
        ) as process:

            def run(stage: str) -> dict[str, float]:
                assert process.stdout is not None
                print(stage, file=process.stdin, flush=True)
                return dict(json.loads(process.stdout.readline()))

            run("whole")  # warm-up
            yield run


def full_pass(baseline: Path, nodes: int) -> list[Figure]:
    tasks = TASKS_PER_NODE * nodes
    with (
        engine(nodes, tasks) as docker,
        leader(HERE.parent, docker, nodes) as new,
        leader(baseline, docker, nodes) as old,
    ):
        costs = [(new("whole"), old("whole")) for _ in range(RUNS)]

    def figure(metric: str, key: str, bound: float | None, unit: str) -> Figure:
        name = f"Full steward pass, {nodes:,} nodes, {tasks:,} tasks: {metric} / {BASELINE}"
        return Figure(name, tuple(a[key] for a, _ in costs), tuple(b[key] for _, b in costs), bound, unit)

    return [
        figure("CPU", "cpu", 0.5, "s"),
        figure("memory above idle", "added", 0.5, "MB"),
        # In a small cluster, Python and the libraries are most of the process.
        figure("peak RSS", "peak", 0.5 if nodes >= 1000 else None, "MB"),
    ]


def membership_pass(nodes: int) -> Figure:
    tasks = TASKS_PER_NODE * nodes
    with (
        engine(nodes, tasks) as full,
        engine(nodes, 0) as empty,
        leader(HERE.parent, full, nodes) as busy,
        leader(HERE.parent, empty, nodes) as idle,
    ):
        name = f"Membership pass, {nodes:,} nodes: CPU with {tasks:,} tasks / with none"
        return paired(name, 1.2, lambda: busy("membership")["cpu"], lambda: idle("membership")["cpu"], 21)


def figures() -> list[Figure]:
    with tempfile.TemporaryDirectory() as folder:
        baseline = sources_of(BASELINE, Path(folder))
        return [*full_pass(baseline, 100), *full_pass(baseline, 1000), membership_pass(1000)]
