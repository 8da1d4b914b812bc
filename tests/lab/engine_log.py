"""Compare the order of events in a lab host's engine and steward logs."""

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
