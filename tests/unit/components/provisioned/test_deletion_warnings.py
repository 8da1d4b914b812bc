"""The program itself warns about an update that deletes data, so plain Pulumi shows the warning."""

import pytest

from ....provisioning.account import new_account

BARE = {"managers": 1, "survive": "none", "zones": ["use1-az1", "use1-az2"], "workers": [], "protect": False}
WITHOUT_DATA = BARE | {"efsRetain": False, "backup": False, "durableVolumes": False}
WITHOUT_DATA |= {"logs": False, "flowLogs": "none"}


def retaining(days):
    return BARE | {
        "efs": True,
        "efsRetain": False,
        "databases": {"db": {"version": 17}},
        "flowLogs": "cloudwatch",
        "logs": {"retention": days, "containers": False},
        "backup": {"retention": days},
        "durableVolumes": {"retention": days},
    }


@pytest.fixture(scope="module")
def account(tmp_path_factory):
    with new_account(tmp_path_factory.mktemp("account"), "in process") as account:
        assert deletions(account.warned("up", **retaining("30d"))) == ""
        yield account


def deletions(warnings):
    return "\n".join(line for line in warnings if line.startswith("this update"))


def test_an_update_that_keeps_all_data_has_no_warning(account):
    assert deletions(account.warned(**retaining("30d"))) == ""


def test_a_shorter_retention_names_the_data_that_expires(account):
    lines = deletions(account.warned(**retaining("7d")))

    for data in ("log events", "swarm backups", "snapshots of durable volumes"):
        assert f"{data} that are older than 7 days" in lines


def test_turning_a_key_off_names_the_data_that_is_deleted(account):
    lines = deletions(account.warned(**WITHOUT_DATA))

    for data in ("EFS file system fs-", "RDS instance of database db", "log groups", "flow logs"):
        assert data in lines
    assert "detaches" not in lines
    assert "swarm backups" not in lines


def test_denied_lookups_neither_stop_the_update_nor_claim_a_certain_loss(account, request):
    request.addfinalizer(account.cloud.faults.clear)
    account.deny("logs:*")
    account.deny("elasticfilesystem:*")

    warnings = account.warned(**WITHOUT_DATA)

    assert "unless the previous update had efsRetain" in deletions(warnings)
    assert any("could not check the retention of logs" in line for line in warnings)


def test_a_log_group_without_the_clusters_tag_is_not_taken_for_its_flow_logs(account, request):
    logs = account.aws("logs")
    name = "quorate-lab-flow-logs"
    tags = logs.list_tags_log_group(logGroupName=name)["tags"]
    request.addfinalizer(lambda: logs.tag_log_group(logGroupName=name, tags=tags))
    logs.untag_log_group(logGroupName=name, tags=list(tags))

    assert "flow logs" not in deletions(account.warned(**WITHOUT_DATA))
