"""`advise` reads the nodes' usage histories through a shell, and reports size recommendations."""

from __future__ import annotations

import argparse
import gzip
import json
import socketserver
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack
from typing import Any

import pytest

from quorate.cli.cluster.advise import shown
from quorate.cli.cluster.main import run
from quorate.cluster.advise.read_histories import NodeHistories, read_histories
from quorate.cluster.advise.service_advice import advise_service
from quorate.contract.usage_periods import UsagePeriod
from quorate.errors import Unknown, UsageError
from quorate.placement.inputs import NodeInfo
from quorate.suggestions import select_target
from quorate.swarm.state.services import SwarmService
from quorate.swarm.state.snapshot import Node

from ....loopback import handler, serving
from ...agent.sampler.played_node import MIB

EIGHT = 1_800_000_000  # 2027-01-15 08:00 UTC
HOURS = EIGHT - 3600, EIGHT + 200


def shell(command: str, given: bytes) -> bytes:
    done = subprocess.run(["bash", "-c", command], input=given, capture_output=True, check=False)
    if done.returncode:
        raise Unknown(done.stderr.decode().strip())
    return done.stdout


@pytest.fixture
def stack() -> Iterator[ExitStack]:
    with ExitStack() as opened:
        yield opened


def histories(stack: ExitStack, *bodies: bytes | None) -> NodeHistories:
    """Read histories from one node per body. None is a node without a sampler."""
    port, nodes = 0, []
    for number, body in enumerate(bodies, 1):
        nodes.append(Node(f"n{number}", f"127.0.0.{number}"))
        if body is not None:
            server = socketserver.TCPServer(
                (nodes[-1].address, port), handler(lambda _, body=body: (200, body))
            )
            port = stack.enter_context(serving(server)).server_address[1]
    return read_histories(shell, [*nodes, Node("dead", "192.0.2.1", state="down")], HOURS, port=port or 1)


def lines(*periods: dict[str, Any]) -> bytes:
    complete = ({"start": EIGHT, "service": "web"} | period for period in periods)
    return gzip.compress("".join(f"{json.dumps(period)}\n" for period in complete).encode())


def test_advise_sums_the_usage_of_all_nodes_and_names_nodes_without_usage_history(stack: ExitStack) -> None:
    found = histories(stack, lines({"oom_kills": 1}), lines({"oom_kills": 2, "newer": 1}), None, b"<html>")

    assert found.periods == {"web": [UsagePeriod(EIGHT, "web", oom_kills=3)]}
    assert found.missing == {
        "n3": "connection refused",
        "n4": "invalid history response",
        "dead": "the node is down",
    }


def test_advise_drops_usage_history_entries_with_impossible_values_or_times(stack: ExitStack) -> None:
    absurd = [{"cpu_max": float("nan")}, {"cpu_p95": -1}, {"memory_max": 1e300}, {"throttled": "x"}]

    found = histories(stack, lines(*absurd, {"start": EIGHT + 86_400}, {"start": EIGHT - 86_400}))

    assert found.periods == {}


def test_advise_fails_if_no_node_has_a_usage_history(stack: ExitStack) -> None:
    with pytest.raises(Unknown, match=r"n1: connection refused.*image includes quorate-sampler"):
        histories(stack, None)


def test_sizing_advice_shows_its_time_range_measurements_and_update_command() -> None:
    resources = {"Limits": {"NanoCPUs": 500_000_000, "MemoryBytes": 256 * MIB, "Pids": 50}}
    web, api, job = (
        SwarmService(name, 1, {"Name": name, "TaskTemplate": {"Resources": resources}})
        for name in ("web", "api", "job")
    )
    used = {"memory_limit": 256 * MIB, "memory_p95": 200 * MIB, "memory_max": 250 * MIB}
    periods = [UsagePeriod(EIGHT - 7200, "web", **used), UsagePeriod(EIGHT, "web", **used, oom_kills=2)]
    nodes = [NodeInfo("n", cpus=2 * 10**9, memory=2048 * MIB)]
    found = [
        advise_service(*usage, nodes, EIGHT + 900)
        for usage in ((web, periods), (api, periods[:1]), (job, []))
    ]
    select_target(cluster="prod")
    arguments = argparse.Namespace(hours=3, apply=False, check=False)

    assert shown(found, arguments) == [
        "web, based on the 2.1 h from 2027-01-15 06:00 to 08:05 UTC:",
        "  memory: the kernel OOM-killed 2 processes, most recently in the five minutes from 08:00",
        "  memory per task: 95th percentile 200 MiB, peak 250 MiB",
        "  memory reservation: none -> 240 MiB",
        "  memory limit: 256 MiB -> 384 MiB",
        "  quorate cluster docker --cluster prod -- service update "
        "--reserve-memory 240M --limit-memory 384M web",
        "",
        "No change needed, based on the 0.1 h from 2027-01-15 06:00 to 06:05 UTC: api",
        "Not measured in the last 3 h: job",
        "An update replaces every task. With --apply, new tasks start before old ones stop",
    ]
    assert found[0].resources == {
        "Limits": {"NanoCPUs": 500_000_000, "MemoryBytes": 384 * MIB, "Pids": 50},
        "Reservations": {"MemoryBytes": 240 * MIB},
    }


@pytest.mark.parametrize(
    ("arguments", "message"),
    [("--hours 25", "nodes keep one day"), ("--hours nan", "0.1 to 24"), ("--force", "--apply")],
)
def test_advise_refuses_invalid_arguments_before_it_contacts_any_node(arguments: str, message: str) -> None:
    with pytest.raises(UsageError, match=message):
        run(["advise", *arguments.split()])


def test_an_application_gets_compose_lines_for_its_environment() -> None:
    labels = {"quorate.app.project": "ours/staging", "com.docker.stack.namespace": "shop-staging"}
    template = {"Resources": {"Limits": {"MemoryBytes": 48 * MIB}}}
    web = SwarmService("web", 1, {"Name": "shop-staging_web", "Labels": labels, "TaskTemplate": template})
    period = UsagePeriod(EIGHT, web.name, memory_limit=48 * MIB, memory_max=48 * MIB, oom_kills=2)
    advice = advise_service(web, [period], [NodeInfo("n", cpus=10**9, memory=2048 * MIB)], EIGHT + 900)

    text = " ".join(" ".join(shown([advice], argparse.Namespace(apply=False, check=False))).split())

    assert "compose.quorate.staging.yaml, and run `quorate deploy --no-build --env staging`" in text
    assert "services: web: deploy: resources: limits: memory: 80M" in text
