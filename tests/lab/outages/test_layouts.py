"""Layouts other than 2-2-1, with schedulable managers: predicted tolerance against real engines."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import contextmanager

import pytest

from quorate_lab.checkout import ROOT
from quorate_lab.lab import Lab

from ..cluster.conftest import folder
from ..waiting import eventually
from ..write_stream import log_indexes, steady_writes
from .conftest import CHANGES, QUICK, OutageWitness

pytestmark = [pytest.mark.part("membership"), pytest.mark.timeout(1800)]

FIVE_ZONES = ("use1-az1", "use1-az2", "use1-az4", "use1-az5", "use1-az6")
ALL_TEN_PAIRS = ("01", "02", "03", "04", "14", "13", "12", "23", "24", "34")
"""Every pair of five zones, by their numbers; each has one zone in common with the pair before."""


@contextmanager
def managers_only(spread: Mapping[str, int], survive: str) -> Iterator[OutageWitness]:
    """Start schedulable managers in this layout, and a service `web` with three tasks."""
    with folder() as directory:
        lab = Lab(directory)
        lab.up(
            {
                "quorate:managers": str(sum(spread.values())),
                "quorate:zones": json.dumps(list(spread)),
                "quorate:layout": json.dumps(list(spread.values())),
                "quorate:survive": survive,
                "quorate:managersSchedulable": "true",
                "quorate:workers": "[]",
            }
        )
        witness = OutageWitness(lab)
        witness.docker(witness.manager(), *QUICK)
        image = witness.push_image()
        arguments = "service create --name web --replicas 3 --endpoint-mode dnsrr --detach"
        witness.docker(witness.manager(), *arguments.split(), image, "sleep", "100000")
        eventually(lambda: witness.running("web").total() == 3)
        yield witness


def led_and_served(witness: OutageWitness, *lost: str) -> None:
    eventually(lambda: witness.led(*lost))
    witness.serves("web", 3, *lost)


def drill(witness: OutageWitness, *arguments: str) -> dict[str, str]:
    """Run the drill command, assert that it matched its predictions, and return each loss's outcome."""
    result = subprocess.run(
        [ROOT / "scripts/lab", "drill", "--json", *arguments, "--directory", witness.lab.directory],
        capture_output=True,
        text=True,
        timeout=1200,
        check=False,
    )
    assert result.returncode == 0, result.stdout + result.stderr
    return {row["lost"]: row["seen"] for row in json.loads(result.stdout)["outages"]}


def test_three_managers_in_three_zones_survive_the_loss_of_any_zone():
    with (
        managers_only(dict.fromkeys(FIVE_ZONES[:3], 1), "zone") as witness,
        steady_writes(witness.lab, leader_fails=True),
    ):
        before = witness.shape()
        for zone in FIVE_ZONES[:3]:
            witness.lab.switches.zone_down(zone)
            led_and_served(witness, zone)
            witness.lab.switches.zone_up(zone)
            witness.wait_recovered()
            # Swarm lists the manager as reachable before it has caught up (docs/reference/limits.md).
            newest = max(log_indexes(witness.lab))
            eventually(lambda newest=newest: min(log_indexes(witness.lab)) > newest)
        witness.regains(before)


def test_a_3_2_layout_survives_losing_the_small_zone_but_not_the_large_one():
    big, small = FIVE_ZONES[:2]
    with managers_only({big: 3, small: 2}, "none") as witness:
        assert drill(witness, "--only", "zones") == {f"zone {big}": "no leader", f"zone {small}": "leader"}

        # Now both zones run, and the link between them is cut.
        witness.lab.switches.zone_cut(small)
        eventually(lambda: witness.leaderless(big))
        eventually(lambda: witness.led(small))
        engines = {host.zone: host.docker_host for host in witness.lab.hosts()}
        assert witness.changes_refused(engines[small]) == set(CHANGES)
        assert witness.changes_refused(engines[big]) == set()
        witness.mend()


def test_a_2_1_1_1_layout_survives_three_of_its_six_two_zone_outages():
    double, *single = FIVE_ZONES[:4]
    with managers_only({double: 2, **dict.fromkeys(single, 1)}, "zone") as witness:
        first, second, third = single
        assert drill(witness, "--pairs") == {
            f"zone {double} + {first}": "no leader",
            f"zone {double} + {second}": "no leader",
            f"zone {double} + {third}": "no leader",
            f"zone {first} + {second}": "leader",
            f"zone {first} + {third}": "leader",
            f"zone {second} + {third}": "leader",
        }


def test_five_managers_in_five_zones_survive_losing_two_zones_but_not_three():
    with managers_only(dict.fromkeys(FIVE_ZONES, 1), "2-zones") as witness:
        before = witness.shape()
        lost: set[str] = set()
        for pair in ALL_TEN_PAIRS:
            next_lost = {FIVE_ZONES[int(number)] for number in pair}
            for zone in lost - next_lost:
                witness.lab.switches.zone_up(zone)
                led_and_served(witness, *lost & next_lost)
            for zone in sorted(next_lost - lost):
                witness.lab.switches.zone_down(zone)
            led_and_served(witness, *next_lost)
            lost = next_lost

        witness.lab.switches.zone_down(FIVE_ZONES[0])
        eventually(lambda: witness.leaderless(*lost, FIVE_ZONES[0]))
        witness.lab.switches.zone_up(FIVE_ZONES[3])
        led_and_served(witness, FIVE_ZONES[0], FIVE_ZONES[4])
        witness.mend()
        witness.regains(before)
