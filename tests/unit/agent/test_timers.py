"""QUORATE_TIMERS shortens the steward's long timers."""

import pytest

from quorate.agent.environment import read_environment
from quorate.agent.steward.decide import decide
from quorate.agent.steward.state.actions import MarkUnhealthy
from quorate.agent.steward.state.memory import Memory
from quorate.errors import UsageError

from .scenes import changed, snapshot_of, whole


@pytest.mark.parametrize(("text", "seconds"), [("", 120), ("handover=5, unresponsive=20\n", 20)])
def test_an_unresponsive_instance_is_replaced_when_its_timer_expires(text, seconds):
    timers, memory = read_environment({"QUORATE_TIMERS": text}).timers, Memory()
    for at in (0, seconds - 1, seconds):
        scene = changed(whole(), {"at": at, "hosts": {"w1": {"state": "down"}}})
        decision = decide(snapshot_of(scene), memory, timers)
        memory = decision.memory
        assert (MarkUnhealthy("i-w1") in decision.actions) == (at == seconds)


@pytest.mark.parametrize(
    "text", ["x=1", "handover", "handover=0", "handover=nan", "handover=inf", "handover=²"]
)
def test_an_invalid_steward_timer_override_is_a_usage_error(text):
    with pytest.raises(UsageError, match="invalid QUORATE_TIMERS entry"):
        read_environment({"QUORATE_TIMERS": text})
