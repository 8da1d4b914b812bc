"""What `quorate up` says of a new cluster, and the spellings of a switch that it accepts."""

import time
from pathlib import Path

import pytest

from quorate import __version__
from quorate.cli.lifecycle import up
from quorate.client.request_table import RequestTable
from quorate.contract.items import REPORT_ITEM
from quorate.contract.reports import Report, ReportedManager
from quorate.errors import Failed
from quorate.pulumi_project import find_project
from quorate.settings.parsing import parse

from .account_resources import publish


@pytest.mark.slow
def test_a_manager_without_its_zone_label_is_not_called_missing(operator):
    publish(operator)
    operator.set_state(operator.create_table("shop-trial"), cluster="shop-trial")
    managers = (ReportedManager("manager-1", "", "", True, "i-1"),)
    report = Report(
        time.time(), "id", "manager-1", 1, 1, "none", {"use1-az1": 1}, managers, agent=__version__
    )
    RequestTable("shop-trial", "us-east-1").write(REPORT_ITEM, document=report.to_json())

    with pytest.raises(Failed, match="the leader has yet to report the zone of manager-1"):
        up.run(["--yes", "--timeout=1s"])


def test_the_switches_of_logs_may_be_quoted(operator):
    publish(operator)
    with Path("Pulumi.trial.yaml").open("a") as file:
        file.write('  quorate:logs: {databases: "true", containers: "false"}\n')

    up.run(["--check"])

    logs = parse(find_project().stack().config, project="shop", stack="trial").logs
    assert (logs.databases, logs.containers) == (True, False)
