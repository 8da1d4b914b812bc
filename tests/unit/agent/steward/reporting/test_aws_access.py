"""A leader without AWS access raises an alarm, and publishes no value from the time when it had access."""

from dataclasses import replace
from unittest.mock import Mock

import pytest

from quorate.agent.journal import Journal
from quorate.agent.steward.monitoring.health import LeaderPass, health_metrics
from quorate.agent.steward.reporting.report import Reporter
from quorate.agent.steward.state.decision import Decision
from quorate.errors import Unknown
from quorate.settings import Settings
from quorate.settings.alarms import alarms_of
from quorate.swarm.state.services import SwarmService

from ...scenes import changed, snapshot_of, whole
from .report_ledger import ReportLedger

HEALTHY = snapshot_of(whole())
WITHOUT_AWS = snapshot_of(changed(whole(), {"plan_known": False, "groups_known": False}))
ALARMS = alarms_of(
    Settings.model_validate({"zones": ["use1-az1", "use1-az2", "use1-az4"], "image": "ami-12345678"})
)


class Leader:
    def __init__(self):
        self.now, self.ledger = 0.0, ReportLedger()
        self.reporter = Reporter(self.ledger, Journal("steward", quiet=True), clock=lambda: self.now)
        assert self.alarms(HEALTHY) == set()

    def alarms(self, snapshot):
        """Run a pass two minutes later, and return the alarms that its metrics breach."""
        self.now += 120
        reporter = self.reporter
        reporter.report(snapshot, Decision(), ())
        values = health_metrics(
            LeaderPass(
                snapshot, HEALTHY.plan, reporter.services_below_count, reporter.writable, reporter.reports
            )
        )
        found = ((alarm, values[alarm.metric]) for alarm in ALARMS if alarm.metric in values)
        return {
            alarm.name
            for alarm, value in found
            if (value < alarm.threshold if alarm.below else value > alarm.threshold)
        }


@pytest.mark.parametrize(
    "snapshot",
    [WITHOUT_AWS, replace(HEALTHY, groups=None, zones={}), replace(HEALTHY, zones={})],
    ids=["table", "groups", "instances"],
)
def test_a_leader_that_cannot_read_aws_raises_an_alarm_until_it_can(snapshot):
    leader = Leader()
    assert leader.alarms(snapshot) == {"no-aws-access"}
    assert leader.alarms(HEALTHY) == set()


def test_a_leader_that_cannot_write_to_the_table_raises_the_aws_access_alarm():
    leader = Leader()
    leader.ledger.prove = Mock(side_effect=Unknown("access denied"))
    assert leader.alarms(HEALTHY) == {"no-aws-access"}


def test_one_unresponsive_zone_does_not_raise_the_aws_access_alarm():
    assert Leader().alarms(snapshot_of(changed(whole(), {"unknown_zones": ["c"]}))) == set()


def test_the_missing_replicas_alarm_works_even_if_the_plan_cannot_be_read():
    leader = Leader()
    web = SwarmService("web", 1, {"Mode": {"Replicated": {"Replicas": 2}}})
    leader.ledger.demand = Mock(return_value=replace(leader.ledger.demand(), services=(web,)))
    assert leader.alarms(WITHOUT_AWS) == {"no-aws-access", "services-below-count"}


def test_a_frozen_swarm_is_detected_even_if_the_plan_cannot_be_read():
    leader = Leader()
    leader.ledger.prove_leadership = Mock(side_effect=[Unknown("timed out"), None])
    assert leader.alarms(WITHOUT_AWS) == {"no-aws-access", "no-leader"}
    assert leader.alarms(WITHOUT_AWS) == {"no-aws-access"}
