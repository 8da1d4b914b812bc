"""Join and the steward on the fault model: no sequence of events violates an invariant or stays broken.

`make test-all PART=properties` searches further, with new random runs. A failure is shrunk to a few events
and printed as JSON, in the format of the files in ../traces.
"""

from __future__ import annotations

import json
from typing import Any

import pytest
from hypothesis import HealthCheck, Phase, settings
from hypothesis.stateful import run_state_machine_as_test

from .machine import Life
from .traces import shortest, trouble_of

RUNS = settings().max_examples // 3


class Written(Life):
    """Remembers the events of the last world."""

    last: tuple[dict[str, Any], list[dict[str, Any]]] = ({}, [])

    def teardown(self) -> None:
        if hasattr(self, "world"):
            Written.last = (self.kind, list(self.world.trace))
        super().teardown()


@pytest.mark.slow
@pytest.mark.hypothesis
def test_random_simulated_faults_violate_no_invariant_and_the_cluster_recovers() -> None:
    """Covers any layout, boot conditions and clock skew, with any events in any order."""
    search = settings(
        max_examples=RUNS,
        stateful_step_count=40,
        # A small search is deterministic, so that an unrelated change cannot fail by chance.
        derandomize=RUNS < 100,
        database=None,
        deadline=None,
        phases=[Phase.generate],
        suppress_health_check=list(HealthCheck),
    )
    try:
        run_state_machine_as_test(Written, settings=search)
    except AssertionError as broken:
        kind, events = Written.last
        if trouble_of(kind, events) is not None:
            events = shortest(kind, events)
        trace = json.dumps({"world": kind, "events": events}, indent=1)
        raise AssertionError(f"{broken}\ncut down to:\n{trace}") from broken
