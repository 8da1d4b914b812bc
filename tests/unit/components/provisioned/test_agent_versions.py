"""`pulumi up` refuses a cluster with old agents, but never keeps it from being removed or repaired."""

import time

import pytest

from quorate.contract.reports import Report, ReportedVersions

from ....provisioning.account import new_account
from ....provisioning.running_cluster import delete_hooks

SMALL = {"managers": 1, "survive": "none", "zones": ["use1-az1"], "egress": "public", "workers": []}
TAGGED = SMALL | {"tags": {"team": "shop"}}


@pytest.fixture
def account(tmp_path):
    with new_account(tmp_path, "in process") as made:
        yield made


def report(account, worker_agent, age=0):
    versions = (ReportedVersions("26.1.5", worker_agent, ("i-worker",)),)
    document = Report(time.time() - age, "swarm", "leader", 1, 1, "none", agent="0.8.0", versions=versions)
    item = {"id": {"S": "report"}, "document": {"S": document.to_json()}}
    account.aws("dynamodb").put_item(TableName="quorate-lab", Item=item)


def test_only_a_current_report_of_an_old_agent_refuses_an_update(account):
    account.warned("up", **SMALL)
    account.warned("preview", **TAGGED)

    report(account, "0.7.0")
    (error,) = account.refused(**TAGGED)
    assert "i-worker (0.7.0)" in error and "f9d91d18" in error

    report(account, "0.7.0", age=600)
    account.warned("preview", **TAGGED)
    report(account, "0.8.0")
    account.warned("up", **TAGGED)


def test_a_cluster_with_old_agents_can_be_unprotected_and_destroyed(account):
    account.warned("up", **SMALL, protect=True)
    report(account, "0.7.0")
    assert "too old" in account.refused(**TAGGED, protect=True)[0]

    account.warned("up", **SMALL, protect=False)

    assert "too old" in account.refused(**TAGGED, protect=False)[0]
    delete_hooks(account.aws)
    account.warned("destroy", **SMALL, protect=False)
    assert account.aws("dynamodb").list_tables()["TableNames"] == []


def test_with_old_agents_a_database_can_be_restored_and_unprotected(account):
    keys = SMALL | {"zones": ["use1-az1", "use1-az2"], "protect": True}
    database = {"version": 17}
    account.warned("up", **keys, databases={"db": database})
    report(account, "0.7.0")

    account.warned(**keys, databases={"db": database, "copy": database | {"restore": {"from": "db"}}})
    account.warned(**keys, databases={"db": database | {"protect": False}})
    assert "too old" in account.refused(**keys, databases={"db": database, "other": database})[0]
