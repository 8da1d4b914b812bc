"""Find events in a lab host's engine and steward logs."""

import re
from datetime import datetime


def assert_restarted_before_promotions(lab, instance):
    """Assert that the engine restarted once, and that its steward then promoted two managers."""

    def times(log, pattern):
        text = (lab.names.hosts / instance / "log" / log).read_text()
        return [datetime.fromisoformat(stamp) for stamp in re.findall(pattern, text)]

    (restart,) = times("engine.log", r'time="(\S+)".*Daemon shutdown complete')
    promotions = times("steward.log", r"(\S+) INFO steward: promote ")
    assert sum(at > restart for at in promotions) >= 2, (restart, promotions)


def missed_task_stops(lab, instance):
    """Return the endpoints that an engine added again instead of disabling them (moby issue 41896).

    That happens when a periodic full sync reports a stopping task before the gossip message does.
    """
    text = (lab.names.hosts / instance / "log" / "engine.log").read_text()
    return re.findall(r"addServiceBinding (\w+) possible transient state ok:false entries:1 ", text)
