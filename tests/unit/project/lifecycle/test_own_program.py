"""`up`, `down` and `doctor` in a project whose own program calls `Cluster`."""

import json
import re
import shlex
from pathlib import Path

import pytest

from quorate.cli import doctor
from quorate.cli.lifecycle import down, readiness, up
from quorate.client.request_table import RequestTable
from quorate.client.stack_clusters import CLUSTER_TYPE
from quorate.contract.cluster_names import ClusterNames
from quorate.contract.items import CLAIM_ITEM, DISSOLVE_ITEM
from quorate.errors import Failed
from quorate.project.lifecycle import up_steps
from quorate.settings.changes.pools import DATA_LOSS

from ....lab.waiting import eventually
from .account_resources import create_data, create_group, publish
from .program_state import ACCOUNT, cluster_entries, declared, store_preview, use_own_program

BUCKET = "aws:s3/bucket:Bucket"
DELETE = ["--delete-data", "--yes"]


@pytest.fixture
def program(operator):
    use_own_program()
    operator.set_state()
    return operator


def assert_refused(operator, command, argv, message):
    before = operator.writes(), Path("Pulumi.trial.yaml").read_text()
    with pytest.raises(Failed, match=message):
        command.run(argv)
    assert (operator.writes(), Path("Pulumi.trial.yaml").read_text()) == before
    assert operator.pulumi_calls() == []


def checked(command, capsys, *options):
    command.run(["--check", "--json", *options])
    return json.loads(capsys.readouterr().out)


def launch_worker(operator, cluster):
    create_group(operator, cluster, name := ClusterNames(cluster).pool_group("web"), 1)
    scaling = operator.client("autoscaling")
    scaling.set_desired_capacity(AutoScalingGroupName=name, DesiredCapacity=1)

    def instances():
        (group,) = scaling.describe_auto_scaling_groups(AutoScalingGroupNames=[name])["AutoScalingGroups"]
        return group["Instances"]

    return eventually(instances, 30)[0]["InstanceId"]


def test_doctor_does_not_take_the_programs_keys_for_settings(program, capsys):
    use_own_program("aws:region: us-east-1\n  shop:zones: [a]\n  shop:managers: 3\n  shop:ami: ami-1")

    assert doctor.run(["--json"]) == 0

    checks = json.loads(capsys.readouterr().out)["checks"]
    assert [check["status"] for check in checks if check["name"] == "configuration"] == ["skipped"]


def test_a_first_up_names_the_cluster_and_the_data_that_it_takes_over(program, capsys):
    data = create_data(program, "blue")
    store_preview(create=cluster_entries("blue"))

    result = checked(up, capsys)

    assert (result["cluster"], result["clusters"]) == ("blue", ["blue"])
    assert data["volume"] in [item["id"] for item in result["takes_over"]]


def test_up_refuses_a_cluster_that_another_stack_manages(program):
    program.create_table("blue")
    store_preview(create=cluster_entries("blue"))
    assert_refused(program, up, ["--yes"], "cluster blue exists in us-east-1, but is not in this stack's")


def test_up_does_not_run_a_program_without_a_cluster(program):
    store_preview(create=[declared(BUCKET, "uploads")])
    assert_refused(program, up, ["--yes"], "declares no cluster")


@pytest.mark.parametrize("has_settings", [False, True])
def test_up_guards_the_nodes_of_a_second_cluster(operator, has_settings):
    publish(operator)
    if not has_settings:
        use_own_program()
    second = cluster_entries("west")
    operator.set_state(*cluster_entries("shop-trial"), *second)
    launch_worker(operator, "west")
    store_preview(update=second[-1:], warnings=[f"the instances of pool web above 0, {DATA_LOSS}"])

    with pytest.raises(Failed, match="pass --allow delete-local-volumes"):
        up.run(["--yes"])
    assert operator.pulumi_calls() == []


def test_a_cluster_that_up_removes_may_dissolve_its_swarm(program, capsys):
    program.set_state(*(entries := cluster_entries("blue", pools=())))
    program.create_table("blue")
    (table := RequestTable("blue", "us-east-1")).write(CLAIM_ITEM, cluster_id="swarm")
    store_preview(delete=entries)
    assert_refused(program, up, ["--yes"], "pass --allow delete-table")

    up.run(["--yes", "--allow=delete-table"])

    assert table.get(DISSOLVE_ITEM)["cluster_id"] == {"S": "swarm"}
    output = capsys.readouterr()
    assert "--parallel 32" in output.err and "has no cluster any more" in output.out


def test_a_shrinking_pool_endangers_only_the_cluster_that_changes(program, capsys):
    green = cluster_entries("green")
    program.set_state(*cluster_entries("blue"), *green)
    instances = {name: launch_worker(program, name) for name in ("blue", "green")}
    store_preview(update=green[-1:], warnings=[f"the instances of pool web above 1, {DATA_LOSS}"])

    (loss,) = checked(up, capsys)["destroys"]

    assert instances["green"] in loss["data"]


def test_up_refuses_a_cluster_whose_nodes_its_credentials_cannot_see(program):
    program.set_state(*cluster_entries("blue"), *cluster_entries("green", account="210987654321"))
    assert_refused(program, up, ["--yes"], "in AWS account 210987654321")


@pytest.mark.slow
def test_up_waits_for_every_cluster(program, monkeypatch, capsys):
    entries = [*cluster_entries("blue"), *cluster_entries("green", region="us-west-2")]
    program.set_state(*entries, quorate_cluster_blue={}, quorate_cluster_green={})
    awaited = []
    monkeypatch.setattr(readiness, "wait_for_nodes", lambda table, *_: awaited.append(table))
    monkeypatch.setattr(up_steps, "_warn_of_unheard_alarms", lambda *_: None)

    up.run(["--yes"])

    places = [(table.cluster, table.session.region_name) for table in awaited]
    assert places == [("blue", "us-east-1"), ("green", "us-west-2")]
    assert "up to date" in capsys.readouterr().out


def test_down_takes_the_cluster_and_its_protection_from_the_state(program, capsys):
    program.set_state(*cluster_entries("blue", protect=True))
    assert_refused(program, down, DELETE, "cluster blue is protected.*protect=False")

    program.set_state(*cluster_entries("blue"))
    data = create_data(program, "blue")
    down.run([*DELETE, "--json"])

    result = json.loads(capsys.readouterr().out)
    assert (result["cluster"], program.pulumi_calls()) == ("blue", ["destroy"])
    assert {item["id"] for item in result["deleted"]} == set(data.values())


def test_down_deletes_the_data_later_although_the_state_is_empty(program, capsys):
    program.set_state(*cluster_entries("blue"))
    data = create_data(program, "blue")
    down.run(["--yes"])
    (printed,) = re.findall("Kept until you run `quorate down (.*)`", capsys.readouterr().out)
    store_preview(create=[*cluster_entries("blue"), declared(BUCKET, "uploads")])

    down.run([*shlex.split(printed), "--yes", "--json"])

    assert {item["id"] for item in json.loads(capsys.readouterr().out)["deleted"]} == set(data.values())


def test_down_deletes_no_data_if_nothing_names_the_stacks_account(program):
    create_data(program, "blue")
    store_preview(create=cluster_entries("blue"))
    assert_refused(program, down, DELETE, "which AWS account")


@pytest.mark.parametrize("names", [[], ["blue", "green"]])
def test_down_does_not_guess_the_cluster_of_a_destroyed_stack(program, names):
    store_preview(create=[entry for name in names for entry in cluster_entries(name)])
    assert_refused(program, down, DELETE, "has no cluster.*--cluster NAME")


@pytest.mark.parametrize("place", ["beside", "below", "pending", "beside the stack file's"])
def test_down_refuses_a_stack_with_a_resource_of_the_user(operator, place, capsys):
    if place != "beside the stack file's":
        use_own_program()
    entries = cluster_entries("shop-trial")
    bucket = declared(BUCKET, "uploads", entries[0] if place == "below" else None)
    if place == "pending":
        operator.set_state(*entries, pending=[bucket])
    else:
        operator.set_state(*entries, bucket)

    assert_refused(operator, down, DELETE, "1 cluster and 1 resource of your own")

    output = capsys.readouterr().out
    assert f"{BUCKET} uploads" in output and "pulumi destroy --parallel 32 --stack trial" in output


def test_down_refuses_the_resources_that_remain_without_a_cluster(program):
    program.set_state(declared(BUCKET, "uploads"))
    store_preview(create=cluster_entries("blue"))
    assert_refused(program, down, DELETE, "has no cluster")


def test_providers_components_and_lookups_do_not_block_down(program):
    wrapper = declared("shop:index:Platform", "platform")
    lookup = declared("aws:ec2/vpc:Vpc", "shared", external=True)
    program.set_state(declared("pulumi:providers:aws", "east"), wrapper, lookup, *cluster_entries("blue"))
    down.run(["--yes"])
    assert program.pulumi_calls() == ["destroy"]


def test_the_steps_for_two_clusters_end_with_the_deletion_of_their_data(program, capsys):
    program.set_state(*cluster_entries("blue", pools=()), *cluster_entries("green", protect=True))
    data = create_data(program, "green")
    assert_refused(program, down, DELETE, "has 2 clusters")
    output = capsys.readouterr().out
    assert "protect=False" in output
    assert re.findall(r"put-item .*?--table-name (\S+)", output) == ["blue"]

    program.set_state()
    command = re.findall(r"quorate down (--delete-data .*)", output)[-1]
    assert command == f"--delete-data --cluster green --region us-east-1 --account {ACCOUNT}"
    down.run([*shlex.split(command), "--yes", "--json"])

    assert {item["id"] for item in json.loads(capsys.readouterr().out)["deleted"]} == set(data.values())


@pytest.mark.parametrize("command", [up, down])
def test_an_unreadable_state_changes_nothing(program, command):
    Path("../pulumi").write_text(Path("../pulumi").read_text().replace("no stack named", "access denied"))
    Path("state.json").unlink()
    assert_refused(program, command, ["--yes"], "access denied")


def refused_cluster(operator, name):
    """Return what a failed `pulumi up` leaves in the state if another stack's cluster has the name."""
    operator.create_table(name)
    (table := RequestTable(name, "us-east-1")).write(CLAIM_ITEM, cluster_id="swarm")
    component = declared(CLUSTER_TYPE, name)
    return table, [component, declared("quorate:components:Identity", f"{name}/identity", component)]


def test_down_prints_no_step_for_the_cluster_that_has_taken_the_name(program, capsys):
    _, components = refused_cluster(program, "blue")
    program.set_state(*components, declared(BUCKET, "uploads"))

    assert_refused(program, down, ["--yes"], "Nothing was changed")

    assert "blue" not in capsys.readouterr().out


@pytest.mark.slow
@pytest.mark.parametrize("has_settings", [False, True])
def test_up_continues_once_a_taken_name_is_changed(operator, has_settings, monkeypatch):
    monkeypatch.setattr(readiness, "wait_for_nodes", lambda *_: None)
    monkeypatch.setattr(up_steps, "_warn_of_unheard_alarms", lambda *_: None)
    publish(operator)
    if not has_settings:
        use_own_program()
    table, components = refused_cluster(operator, "blue")
    operator.set_state(*components)
    store_preview(create=cluster_entries("shop-trial"), delete=components)

    up.run(["--yes"])

    assert table.get(DISSOLVE_ITEM) is None
