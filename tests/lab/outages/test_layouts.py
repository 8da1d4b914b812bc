"""Other layouts than 2-2-1, whose managers run the tasks: each figure beside what the engines do."""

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
from ..write_stream import SPLIT_VOTE_SECONDS, steady_writes
from .conftest import CHANGES, QUICK, OutageWitness

pytestmark = [pytest.mark.part("outages"), pytest.mark.timeout(1800)]

FIVE_ZONES = ("use1-az1", "use1-az2", "use1-az4", "use1-az5", "use1-az6")
ALL_TEN_PAIRS = ("01", "02", "03", "04", "14", "13", "12", "23", "24", "34")
"""Every pair of five zones, by their numbers; each has one zone in common with the pair before."""


@contextmanager
def managers_alone(spread: Mapping[str, int], survive: str) -> Iterator[OutageWitness]:
    """Starts so many managers in each zone, which run tasks too, and a service `web` of three tasks."""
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
        seen = OutageWitness(lab)
        seen.docker(seen.manager(), *QUICK)
        image = seen.push_image()
        words = "service create --name web --replicas 3 --endpoint-mode dnsrr --detach"
        seen.docker(seen.manager(), *words.split(), image, "sleep", "100000")
        eventually(lambda: seen.running("web").total() == 3)
        yield seen


def led_and_served(seen: OutageWitness, *lost: str) -> None:
    eventually(lambda: seen.led(*lost))
    seen.serves("web", 3, *lost)


def drill(seen: OutageWitness, *words: str) -> dict[str, str]:
    """Runs the drill as a command; returns what it saw for each loss, once all was as it predicted."""
    done = subprocess.run(
        [ROOT / "scripts/lab", "drill", "--json", *words, "--directory", seen.lab.directory],
        capture_output=True,
        text=True,
        timeout=1200,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return {row["lost"]: row["seen"] for row in json.loads(done.stdout)["outages"]}


def test_three_over_three_lose_any_one_zone():
    with (
        managers_alone(dict.fromkeys(FIVE_ZONES[:3], 1), "zone") as seen,
        steady_writes(seen.lab, SPLIT_VOTE_SECONDS),
    ):
        before = seen.shape()
        for zone in FIVE_ZONES[:3]:
            seen.lab.switches.zone_down(zone)
            led_and_served(seen, zone)
            seen.lab.switches.zone_up(zone)
            seen.becomes_whole()
        seen.regains(before)


def test_three_and_two_live_through_the_loss_of_the_small_zone_and_die_with_the_big_one():
    big, small = FIVE_ZONES[:2]
    with managers_alone({big: 3, small: 2}, "none") as seen:
        assert drill(seen, "--only", "zones") == {f"zone {big}": "no leader", f"zone {small}": "leader"}

        # Now both live, and the link between them is cut.
        seen.lab.switches.zone_cut(small)
        eventually(lambda: seen.leaderless(big))
        eventually(lambda: seen.led(small))
        engines = {host.zone: host.docker_host for host in seen.lab.hosts()}
        assert seen.changes_refused(engines[small]) == set(CHANGES)
        assert seen.changes_refused(engines[big]) == set()
        seen.mend()


def test_two_and_three_ones_live_through_three_of_their_six_pairs_of_zones():
    double, *single = FIVE_ZONES[:4]
    with managers_alone({double: 2, **dict.fromkeys(single, 1)}, "zone") as seen:
        first, second, third = single
        assert drill(seen, "--pairs") == {
            f"zone {double} + {first}": "no leader",
            f"zone {double} + {second}": "no leader",
            f"zone {double} + {third}": "no leader",
            f"zone {first} + {second}": "leader",
            f"zone {first} + {third}": "leader",
            f"zone {second} + {third}": "leader",
        }


def test_five_over_five_lose_any_zone_and_a_second_one_and_not_a_third():
    with managers_alone(dict.fromkeys(FIVE_ZONES, 1), "2-zones") as seen:
        before = seen.shape()
        lost: set[str] = set()
        for pair in ALL_TEN_PAIRS:
            next_lost = {FIVE_ZONES[int(number)] for number in pair}
            for zone in lost - next_lost:
                seen.lab.switches.zone_up(zone)
                led_and_served(seen, *lost & next_lost)
            for zone in sorted(next_lost - lost):
                seen.lab.switches.zone_down(zone)
            led_and_served(seen, *next_lost)
            lost = next_lost

        seen.lab.switches.zone_down(FIVE_ZONES[0])
        eventually(lambda: seen.leaderless(*lost, FIVE_ZONES[0]))
        seen.lab.switches.zone_up(FIVE_ZONES[3])
        led_and_served(seen, FIVE_ZONES[0], FIVE_ZONES[4])
        seen.mend()
        seen.regains(before)
