"""Measure the figures in docs/reference/performance.md, most as a ratio to a baseline from the same run.

make bench                          Run all benchmarks
make bench ONLY="planner drains"    Run those whose name contains one of these strings
"""

from __future__ import annotations

import argparse
import json
import os
import subprocess
import sys
import tempfile
import time
import traceback
from collections.abc import Callable, Iterable
from functools import partial
from pathlib import Path

import commands
import data_transfer
import database_relay
import deploy
import drains
import following_pools
import healing
import idle_leader
import large_import
import load_step
import logs
import lossy_zone
import pages
import pools
import release
import request_path
import requests_on_engines
import restore
import role_issuer
import role_start
import slow_link
import steward_pass
import volume_move
import zone_lost
from pairs import HEAD, Figure, Row, paired
from quorate_lab.hosts.engines import IMAGE_ENGINE, engine_root, requested_engine
from quorate_lab.hosts.node_programs import node_programs
from quorate_lab.lab import Lab

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent
PYTHON = ROOT / ".venv/bin/python"


def seconds(*argv: str | Path) -> float:
    """Return the seconds that a command takes, including process startup."""
    start = time.perf_counter()
    subprocess.run(argv, check=True, stdout=subprocess.DEVNULL)
    return time.perf_counter() - start


def planner() -> list[Figure]:
    plan = partial(seconds, ROOT / "scripts/quorum-layout", "plan", "--managers", "5", "--zones", "3")
    name = "`quorum-layout plan`, 5 managers in 3 zones / `python -c pass`"
    return [paired(name, 4, plan, partial(seconds, PYTHON, "-c", "pass"), 25)]


class Milestones:
    """A progress listener that records when each step finished."""

    def __init__(self) -> None:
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
    """Compare `lab up`, from running engines onwards, with a scripted swarm."""

    def ours() -> float:
        with tempfile.TemporaryDirectory(prefix="ql-") as folder:
            lab, steps = Lab(folder), Milestones()
            try:
                lab.up(progress=steps)
                return time.perf_counter() - steps.ended["engines"]
            finally:
                lab.down()

    def scripted() -> float:
        return float(json.loads(subprocess.check_output([HERE / "by_hand.sh"]))["formed"])

    return [paired("Running engines to healthy cluster / scripted Docker commands", 2.5, ours, scripted, 5)]


PARTS: dict[str, Callable[[], Iterable[Row]]] = {
    "planner": planner,
    "commands": commands.figures,
    "steward-pass": steward_pass.figures,
    "swarm": swarm,
    "healing": healing.replacements,
    "election": healing.elections,
    "restore": restore.figures,
    "deploy": deploy.figures,
    "release": release.figures,
    "requests-loopback": request_path.figures,
    "pages": pages.figures,
    "slow-link": slow_link.figures,
    "data": data_transfer.figures,
    "import": large_import.figures,
    "requests-full-load": requests_on_engines.figures,
    "requests-relay": database_relay.figures,
    "drains": drains.figures,
    "pools": pools.figures,
    "load-step": load_step.figures,
    "autoscale-day": following_pools.day,
    "autoscale-purchase": following_pools.purchases,
    "role-start": role_start.figures,
    "role-issuer": role_issuer.figures,
    "logs": logs.figures,
    "logs-memory": logs.memory,
    "idle-leader": idle_leader.figures,
    "volume-move": volume_move.figures,
    "zone-lost": zone_lost.figures,
    "lossy-zone": lossy_zone.figures,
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


def _use_the_labs_docker() -> None:
    """Run the baselines on the same engine as the lab, also on a machine without Docker."""
    engine = engine_root(requested_engine() or IMAGE_ENGINE)
    directories = [node_programs(), engine / "usr/sbin", engine / "usr/bin", *os.get_exec_path()]
    os.environ["PATH"] = os.pathsep.join(map(str, directories))


def main() -> int:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("only", nargs="*", help=f"Full or partial benchmark names: {', '.join(PARTS)}")
    only = parser.parse_args().only or [""]
    for wanted in only:
        if not any(wanted in name for name in PARTS):
            parser.error(f"unknown benchmark {wanted!r}: expected one of {', '.join(PARTS)}")
    _use_the_labs_docker()
    print(HEAD, flush=True)
    selected = [name for name in PARTS if any(wanted in name for wanted in only)]
    failed = [name for name in selected if not run_part(name)]
    if failed:
        print(f"failed: {', '.join(failed)}", file=sys.stderr)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
