"""One cluster of five managers and up to twenty-five workers."""

from __future__ import annotations

import json
import os
import subprocess
import time
from pathlib import Path

import pytest

from quorate_lab.lab import Lab

from ..waiting import eventually
from .conftest import Witness

SCRIPT = Path(__file__).parents[3] / "scripts/cluster"
POOL = {"name": "general", "min": 1, "max": 25, "desired": 3, "instanceTypes": ["t3.small"]}


@pytest.mark.part("pools")
def test_a_pool_scales_between_20_and_25_workers_and_drains_four_at_once(
    empty: Lab,
) -> None:
    # Thirty volume plugins would compete with the engines for this machine's memory.
    empty.up({"quorate:workers": json.dumps([POOL]), "quorate:durableVolumes": "false"})
    witness = Witness(empty)

    def run(*arguments: str) -> float:
        """Runs `scripts/cluster`; returns its seconds."""
        began = time.monotonic()
        environment = {**os.environ, **empty.environment()}
        result = subprocess.run(
            [SCRIPT, *arguments, "--cluster", "quorate-lab"],
            env=environment,
            capture_output=True,
            text=True,
            check=False,
        )
        assert result.returncode == 0, result.stderr
        return time.monotonic() - began

    def workers(availability: str) -> list[str]:
        """Returns the host names of the workers that are ready and have this availability."""
        return [
            node["Description"]["Hostname"]
            for node in witness.nodes()
            if node["Spec"]["Role"] == "worker"
            and (node["Status"]["State"], node["Spec"]["Availability"]) == ("ready", availability)
        ]

    few = run("scale", "general=6") / 3
    run("scale", "general=20")
    assert len(workers("active")) == 20
    many = run("scale", "general=25") / 5
    assert len(workers("active")) == 25
    run("scale", "general=20")
    assert len(eventually(lambda: (left := workers("active")) and len(left) == 20 and left)) == 20
    four = workers("active")[:4]
    drained = run("drain", *four)
    assert sorted(workers("drain")) == sorted(four)
    assert all(member["ManagerStatus"]["Reachability"] == "reachable" for member in witness.managers())
    print(
        f"\na new worker took {few:.1f} s in a pool of three, {many:.1f} s in one of twenty; {drained=:.1f}"
    )
