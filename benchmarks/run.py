"""Measure the figures in docs/reference/benchmarks.md, each as a ratio to a baseline from the same run.

make bench                          Run all benchmarks
make bench ONLY="planner drains"    Run those whose name contains one of these strings
"""

from __future__ import annotations

import argparse
import importlib
import json
import subprocess
import sys
import tempfile
import time
import traceback
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

import yaml

import backups
import decide_thousand
import deploy
import drains
import following_pools
import healing
import idle_leader
import layout_search
import listings
import load_step
import logins
import manager_roll
import pools
import restore
import role_start
import sampler
import steward_pass
import throughput
import verify
import volume_move
import writes
import zone_lost
from aws_calls import recorded, replay
from older_programs import program_of
from pairs import HEAD, Figure, paired
from quorate_lab.lab import PROGRAM_MODULES, Lab
from quorate_lab.pulumi_engine import Run

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent
PYTHON = ROOT / ".venv/bin/python"
BEFORE_GUARD = "fec899e"
"""The last commit whose program declares its resources without first inspecting the deployed stack."""


def seconds(*argv: str | Path) -> float:
    """Return the seconds that a command takes, including process startup."""
    start = time.perf_counter()
    subprocess.run(argv, check=True, stdout=subprocess.DEVNULL)
    return time.perf_counter() - start


def planner() -> list[Figure]:
    def empty_python() -> float:
        return seconds(PYTHON, "-c", "pass")

    def ours(*argv: str) -> Callable[[], float]:
        return lambda: seconds(ROOT / "scripts/quorum-layout", *argv)

    check = ours("check", "2,2,1")
    plan = ours("plan", "--managers", "5", "--zones", "3")
    return [
        paired("`quorum-layout check 2,2,1` / `python -c pass`", 3, check, empty_python, 25),
        paired("`quorum-layout plan`, 5 managers in 3 zones / `python -c pass`", 4, plan, empty_python, 25),
    ]


@contextmanager
def cloud() -> Iterator[dict[str, str]]:
    """Start a new lab cloud without hosts, and yield its endpoint and nonce."""
    argv = [PYTHON, HERE / "cloud.py"]
    with subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        assert process.stdout is not None
        yield json.loads(process.stdout.readline())
        process.communicate()


def program() -> list[Figure]:
    """Compare the program on an empty cloud, excluding imports, with a replay of its calls on another."""
    for module in PROGRAM_MODULES:
        importlib.import_module(module)

    def provision() -> float:
        with cloud() as aws, tempfile.TemporaryDirectory() as folder:
            run = Run(ROOT, "lab", state_path=Path(folder) / "state.json", **aws)
            start = time.perf_counter()
            run.up()
            return time.perf_counter() - start

    with recorded() as calls:
        provision()

    def bare() -> float:
        with cloud() as aws:
            return replay(calls, aws["endpoint"], "us-east-1")

    name = f"Pulumi program / replay of its {len(calls)} AWS calls"
    return [paired(name, 1.5, provision, bare, 5), _preflight_calls(), _preview_without_changes()]


def _preflight_calls() -> Figure:
    """Count the AWS calls of a first preview, except those for zones, caller identity and table items."""
    with cloud() as aws, tempfile.TemporaryDirectory() as folder, recorded() as calls:
        Run(ROOT, "lab", state_path=Path(folder) / "state.json", **aws).preview()
    others = {"DescribeAvailabilityZones", "GetCallerIdentity", "GetItem"}
    count = sum(call["operation"] not in others for call in calls)
    config = yaml.safe_load((ROOT / "Pulumi.lab.yaml").read_text())["config"]
    allowed = len(config["quorate:zones"]) + len(config["quorate:workers"]) + 8
    return Figure("Preflight AWS calls / zones + pools + 8", (count,), (allowed,), 1, "calls")


def _preview_without_changes() -> Figure:
    """Compare the preview of a deployed stack with the same preview before change guards existed."""

    def previewing(project: Path, folder: Path, aws: dict[str, str]) -> Callable[[], float]:
        run = Run(project, "lab", state_path=folder / "state.json", **aws)
        run.up()

        def preview() -> float:
            start = time.perf_counter()
            run.preview()
            return time.perf_counter() - start

        return preview

    with cloud() as old_cloud, cloud() as new_cloud, tempfile.TemporaryDirectory() as folder:
        before = previewing(
            program_of(BEFORE_GUARD, Path(folder) / "before"), Path(folder) / "before", old_cloud
        )
        now = previewing(ROOT, Path(folder), new_cloud)
        name = "`preview` without changes / the program before it had change guards"
        return paired(name, 1.2, now, before, 15)


class Milestones:
    """A progress listener that records when each step finished."""

    def __init__(self) -> None:
        self.began = time.perf_counter()
        self.ended: dict[str, float] = {}
        self._step = ""

    def begin(self, step: str) -> None:
        self._step = step

    def tell(self, detail: str) -> None:
        pass

    def note(self, line: str) -> None:
        print(line, file=sys.stderr)

    def done(self) -> None:
        self.ended[self._step] = time.perf_counter()


def swarm() -> list[Figure]:
    """Compare `lab up`, in full and from running engines onwards, with a scripted swarm."""
    formed: list[float] = []
    total: list[float] = []
    by_hand_formed: list[float] = []
    by_hand_total: list[float] = []
    for _ in range(5):
        with tempfile.TemporaryDirectory(prefix="ql-") as folder:
            lab = Lab(folder)
            try:
                steps = Milestones()
                lab.up(progress=steps)
                end = time.perf_counter()
            finally:
                lab.down()
        formed.append(end - steps.ended["engines"])
        total.append(end - steps.began)
        baseline = json.loads(subprocess.run([HERE / "by_hand.sh"], check=True, capture_output=True).stdout)
        by_hand_formed.append(baseline["formed"])
        by_hand_total.append(baseline["engines"] + baseline["formed"])
    return [
        Figure(
            "Running engines to healthy cluster / scripted Docker commands",
            tuple(formed),
            tuple(by_hand_formed),
            2.5,
        ),
        Figure(
            "`make up` / scripted Docker commands, including engine startup",
            tuple(total),
            tuple(by_hand_total),
            4,
        ),
    ]


PARTS: dict[str, Callable[[], list[Figure]]] = {
    "planner": planner,
    "layout": layout_search.figures,
    "decide": decide_thousand.figures,
    "steward-pass": steward_pass.figures,
    "program": program,
    "swarm": swarm,
    "healing": healing.figures,
    "manager-roll": manager_roll.figures,
    "restore": restore.figures,
    "deploy": deploy.figures,
    "drains": drains.figures,
    "pools": pools.figures,
    "load-step": load_step.figures,
    "autoscale-decision": following_pools.decisions,
    "autoscale-day": following_pools.day,
    "autoscale-purchase": following_pools.purchases,
    "listings": listings.figures,
    "role-start": role_start.figures,
    "verify": verify.figures,
    "logins": logins.figures,
    "sampler": sampler.figures,
    "idle-leader": idle_leader.figures,
    "throughput": throughput.figures,
    "backups": backups.figures,
    "volume-move": volume_move.figures,
    "writes": writes.figures,
    "zone-lost": zone_lost.figures,
}


def run_part(name: str) -> bool:
    """Print one benchmark's rows and its duration. Return False if it raised an exception."""
    start = time.monotonic()
    try:
        for figure in PARTS[name]():
            print(figure.row(), flush=True)
    except Exception:  # noqa: BLE001 - the remaining benchmarks must still run
        traceback.print_exc()
        return False
    finally:
        print(f"{name}: {time.monotonic() - start:.0f} s", file=sys.stderr)
    return True


def main() -> int:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("only", nargs="*", help=f"Full or partial benchmark names: {', '.join(PARTS)}")
    only = parser.parse_args().only or [""]
    for wanted in only:
        if not any(wanted in name for name in PARTS):
            parser.error(f"unknown benchmark {wanted!r}: expected one of {', '.join(PARTS)}")
    print(HEAD, flush=True)
    selected = [name for name in PARTS if any(wanted in name for wanted in only)]
    failed = [name for name in selected if not run_part(name)]
    if failed:
        print(f"failed: {', '.join(failed)}", file=sys.stderr)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
