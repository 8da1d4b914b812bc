"""The heartbeat period during a manager's replacement, with the real steward on the fault model."""

from contextlib import closing
from copy import deepcopy
from itertools import groupby

import pytest

from ....sampling import sampled
from .upgrade_steps import FOLLOWER
from .world import World

SECOND = 10**9


@pytest.mark.parametrize("where", sampled(["leader", FOLLOWER], every=2))
def test_a_replacement_extends_the_period_once_and_restores_the_users_value(where):
    with closing(World((1, 1, 1), 0, retain=True, schedulable=True)) as world:
        world.do(do="launch")
        world.do(do="expect whole")
        world.cluster().spec["Dispatcher"]["HeartbeatPeriod"] = 7 * SECOND
        before, periods = deepcopy(world.cluster().spec), [7]

        world.do(do="end in order", where=where)
        for _ in range(120):
            world.pass_by(1.0)
            periods.append(world.cluster().spec["Dispatcher"]["HeartbeatPeriod"] // SECOND)

        assert [period for period, _ in groupby(periods)] == [7, 20, 7]
        assert world.cluster().spec == before
