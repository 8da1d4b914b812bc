"""`quorate up` shows every consequence before it asks, and deletes data only with `--allow`."""

import json
import shutil
import signal
import time
from contextlib import suppress
from pathlib import Path
from unittest import mock

import pytest

from quorate import __version__
from quorate.cli import image, init
from quorate.cli.lifecycle import up
from quorate.client.request_table import RequestTable
from quorate.contract.inventory import LocalMount, MountKind
from quorate.contract.items import DISSOLVE_ITEM, INVENTORY_ITEM, REPORT_ITEM
from quorate.contract.reports import Report
from quorate.errors import Failed, QuorateError, Unknown, UsageError
from quorate.image.amis import ImageRegion
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.losses import find_losses
from quorate.project.lifecycle.preview import parse_preview
from quorate.swarm.cloud.inventory_store import encode
from quorate.swarm.state.inventories import NodeInventory

from ....lab.waiting import eventually
from .account_resources import build, create_data, create_group, publish, resource

slow = pytest.mark.slow
CLUSTER, PARAMETER = "shop-trial", "/quorate/images/manager"
FILES, GROUP = "aws:efs/fileSystem:FileSystem", "aws:autoscaling/group:Group"
UNKNOWN_VALUE = "04da6b54-80e4-46f7-96ec-b56ff0331ba9"


def preview(*steps, warnings=()):
    """Store the output of `pulumi preview --json`. Pulumi prints a program's warnings nowhere else."""
    document = {
        "steps": [{"op": op, "urn": entry["urn"], "oldState": entry} for op, entry in steps],
        "diagnostics": [{"message": f"warning: {text}\n", "severity": "warning"} for text in warnings],
    }
    Path("preview.json").write_text(json.dumps(document))


def deployed(operator, *resources, **options):
    publish(operator)
    table = operator.create_table(CLUSTER)
    operator.set_state(table, *resources, cluster=CLUSTER, region="us-east-1", **options)
    return table


def attempt(*argv):
    """Run `up`, whose end does not matter: no node ever joins here, and a refusal may be right."""
    with suppress(QuorateError):
        up.run([*argv, "--timeout=1"])


def test_up_shows_the_programs_warnings_before_it_asks(operator, capsys):
    group = resource(GROUP, "general")
    deployed(operator, group)
    loss = "the instances of pool general above 1, and their local volumes would be deleted"
    preview(("update", group), warnings=[loss])
    attempt()  # There is no terminal, so it stops at the question.
    assert "their local volumes would be deleted" in "".join(capsys.readouterr())


def test_only_its_own_code_deletes_the_file_system(operator, capsys):
    files = resource(FILES, "fs-1")
    deployed(operator, files)
    preview(("delete", files), warnings=["port 80 moves"])
    up.run(["--check", "--json"])
    result = json.loads(capsys.readouterr().out)
    data = "all shared volumes on the EFS file system fs-1"
    assert result["destroys"] == [{"code": "delete-file-system", "data": data, "allowed": False}]
    assert "port 80 moves" in result["warnings"]

    with pytest.raises(Failed, match="pass --allow delete-file-system"):
        up.run(["--yes", "--allow=delete-logs", "--timeout=1"])
    output = capsys.readouterr().out
    assert data in output and "port 80 moves" in output and not operator.pulumi_calls()
    attempt("--yes", "--allow=delete-file-system")
    assert operator.pulumi_calls() == ["up"]


def test_a_misspelled_code_is_refused_before_any_step():
    with pytest.raises(UsageError, match="delete-logs"):
        up.run(["--allow=delete-log"])


def lifecycle(rules):
    kind = "aws:s3/bucketLifecycleConfiguration:BucketLifecycleConfiguration"
    return resource(kind, "backups") | {"inputs": {"rules": rules}}


def backups(days):
    return lifecycle([{"expiration": {"days": days}}])


def logs(days, place="us-east-1:123456789012"):
    values = {"inputs": {"retentionInDays": days}, "outputs": {"arn": f"arn:aws:logs:{place}:log-group:logs"}}
    return resource("aws:cloudwatch/logGroup:LogGroup", "logs") | values


@pytest.mark.parametrize(
    ("operation", "old", "new", "codes"),
    [
        ("replace", resource(FILES, "fs"), None, ["delete-file-system"]),
        ("delete-replaced", resource("aws:dynamodb/table:Table", "t"), None, ["delete-table"]),
        ("update", resource(FILES, "fs"), None, []),
        ("delete", resource(FILES, "fs") | {"retainOnDelete": True}, None, []),
        (
            "delete",
            resource("aws:dynamodb/tableItem:TableItem", "i")
            | {"inputs": {"item": '{"id": {"S": "report#efs"}}'}},
            None,
            ["delete-file-system"],
        ),
        ("delete", resource("aws:rds/instance:Instance", "data"), None, ["delete-database"]),
        ("delete", resource("aws:rds/cluster:Cluster", "data"), None, ["delete-database"]),
        ("delete", resource("aws:ebs/volume:Volume", "data"), None, ["delete-disk"]),
        ("delete", resource("aws:s3/bucket:Bucket", "data"), None, ["delete-bucket"]),
        ("delete", resource("aws:s3/bucketV2:BucketV2", "data"), None, ["delete-bucket"]),
        ("delete", logs(30), None, ["delete-logs"]),
        ("update", backups(90), backups(2), ["delete-backups"]),
        ("update", logs(30), logs(7), ["delete-logs"]),
        ("update", logs(30), logs(0), []),
        ("update", logs(30), logs(30), []),
        ("update", logs(365), logs(UNKNOWN_VALUE), ["delete-logs"]),
        ("update", logs("[secret]"), logs(1), ["delete-logs"]),
        ("update", backups("[secret]"), backups("[secret]"), ["delete-backups"]),
        ("update", logs("[secret]"), logs(0), []),
        ("update", backups(90), lifecycle("[secret]"), ["delete-backups"]),
        ("update", backups(90), lifecycle([UNKNOWN_VALUE]), ["delete-backups"]),
        ("update", backups(90), lifecycle([{"expiration": "[secret]"}]), ["delete-backups"]),
        ("update", backups(90), lifecycle([{"status": "Disabled"}]), []),
        ("update", backups(90), lifecycle([]), []),
    ],
)
def test_a_change_needs_a_code_only_if_it_deletes_data(operation, old, new, codes):
    output = json.dumps({"steps": [{"op": operation, "urn": old["urn"], "oldState": old, "newState": new}]})
    assert [loss.code for loss in find_losses(None, parse_preview(output))] == codes


def half_created_logs(operator):
    """AWS creates a log group without a retention, so a killed update can leave it that way."""
    operator.client("logs").create_log_group(logGroupName="logs")
    deployed(operator, logs(0))
    step = {"op": "update", "urn": logs(0)["urn"], "oldState": logs(0), "newState": logs(7)}
    Path("preview.json").write_text(json.dumps({"steps": [step]}))


def test_the_first_retention_of_an_empty_log_group_needs_no_code(operator):
    half_created_logs(operator)
    attempt("--yes")
    assert operator.pulumi_calls() == ["up"]


def test_the_first_retention_of_a_used_log_group_needs_its_code(operator):
    half_created_logs(operator)
    operator.client("logs").create_log_stream(logGroupName="logs", logStreamName="web")
    with pytest.raises(Failed, match="pass --allow delete-logs"):
        up.run(["--yes", "--timeout=1"])
    assert not operator.pulumi_calls()


@pytest.mark.parametrize(
    ("status", "response"),
    [
        (400, {"Error": {"Code": "AccessDeniedException"}}),
        (200, {}),
        (200, {"logStreams": [], "nextToken": "more"}),
    ],
)
def test_a_log_group_that_is_not_known_to_be_empty_needs_its_code(operator, status, response):
    half_created_logs(operator)
    account = Account(RequestTable(CLUSTER, "us-east-1"))
    answer = (mock.Mock(status_code=status), response)
    account.table.session.events.register("before-call.*.DescribeLogStreams", lambda **_: answer)
    losses = find_losses(account, parse_preview(Path("preview.json").read_text()))
    assert [loss.code for loss in losses] == ["delete-logs"]


@pytest.mark.parametrize(
    ("old", "new", "code"),
    [
        (logs(30), logs(7), "delete-logs"),
        (logs(0, "eu-west-1:123456789012"), logs(7), "delete-logs"),
        (logs(0, "us-east-1:210987654321"), logs(7), "delete-logs"),
        (backups(0), backups(7), "delete-backups"),
    ],
)
def test_an_empty_log_group_excuses_only_its_own_first_retention(operator, old, new, code):
    operator.client("logs").create_log_group(logGroupName=old["id"])
    output = json.dumps({"steps": [{"op": "update", "urn": old["urn"], "oldState": old, "newState": new}]})
    losses = find_losses(Account(RequestTable(CLUSTER, "us-east-1")), parse_preview(output))
    assert [loss.code for loss in losses] == [code]


@pytest.mark.parametrize("output", ["", "[]", '{"steps": [{}]}', '{"steps": ['])
def test_an_unreadable_preview_is_not_an_empty_one(output):
    with pytest.raises(Unknown):
        parse_preview(output)


def test_a_deletion_that_appears_while_the_question_is_open_is_refused(operator, monkeypatch):
    deployed(operator, files := resource(FILES, "fs-1"))
    preview(("update", files))
    monkeypatch.setattr("sys.stdin", mock.Mock(readline=lambda: preview(("delete", files)) or "y"))
    with pytest.raises(Failed, match="pass --allow delete-file-system"):
        up.run(["--timeout=1"])
    assert not operator.pulumi_calls()


def test_a_change_that_appears_while_the_question_is_open_is_asked_about(operator, monkeypatch):
    deployed(operator, vpc := resource("aws:ec2/vpc:Vpc", "v"))
    preview(("update", vpc))
    answers = iter("yn")
    monkeypatch.setattr("sys.stdin", mock.Mock(readline=lambda: preview(("replace", vpc)) or next(answers)))
    with pytest.raises(Failed, match="not confirmed"):
        up.run(["--timeout=1"])
    assert not operator.pulumi_calls()


def test_a_pool_that_is_removed_or_shrunk_needs_consent_unless_it_has_no_data(operator, capsys):
    table = RequestTable(CLUSTER, "us-east-1")
    deployed(operator, group := resource(GROUP, name := table.names.pool_group("general")))
    create_group(operator, CLUSTER, name, 1)
    (scaling := operator.client("autoscaling")).set_desired_capacity(
        AutoScalingGroupName=name, DesiredCapacity=1
    )
    instance = eventually(lambda: scaling.describe_auto_scaling_instances()["AutoScalingInstances"], 30)[0][
        "InstanceId"
    ]

    def destroyed(*mounts, age=0):
        table.write(INVENTORY_ITEM, document=encode({instance: NodeInventory(mounts)}))
        report = Report(time.time() - age, "swarm", "a1", 1, 2, "zone", agent=__version__)
        table.write(REPORT_ITEM, document=report.to_json())
        up.run(["--check", "--json"])
        return [loss["data"] for loss in json.loads(capsys.readouterr().out)["destroys"]]

    preview(("delete", group))
    assert destroyed() == []
    assert destroyed(age=3600) == [f"any volumes on {instance}, which has not reported all of them"]
    preview(
        ("update", group),
        warnings=["instances of pool general above 0, and their local volumes would be deleted"],
    )
    assert destroyed(LocalMount(MountKind.VOLUME, "shop_db")) == [f"volume shop_db on {instance}"]


@slow
@pytest.mark.parametrize("evidence", ["tag", "labels"])
def test_a_new_cluster_does_not_start_on_an_image_that_was_rolled_back(operator, monkeypatch, evidence):
    good = build(operator)
    image.run(["publish", ".images/ami-manager.json"])
    bad = build(operator)
    image.run(["publish", ".images/ami-manager.json"])
    image.run(["roll-back", "manager"])
    if evidence == "tag":
        image.run(["unpublish", "--cluster", CLUSTER])
    else:
        operator.client("ec2").delete_tags(Resources=[bad], Tags=[{"Key": "quorate:withdrawn"}])

    enter_second_project(monkeypatch)
    attempt("--yes")

    assert ImageRegion.of("us-east-1").published(PARAMETER, "blog-trial").current == good


@slow
def test_up_lists_deletions_after_a_first_update_that_did_not_finish(operator, capsys):
    publish(operator)
    group = resource(GROUP, "manager-use1-az1-1")
    operator.set_state(operator.create_table(CLUSTER), group)  # A failed first update has no outputs.
    preview(("delete", group))
    attempt("--check")
    assert "manager-use1-az1-1" in "".join(capsys.readouterr())


@slow
def test_up_refuses_a_rename_after_a_first_update_that_did_not_finish(operator):
    publish(operator)
    operator.set_state(operator.create_table("earlier-name"))
    preview()
    attempt("--yes")
    assert "up" not in operator.pulumi_calls()


@slow
def test_a_failed_preview_gives_no_right_to_another_updates_operations(operator, capsys):
    table = deployed(operator)
    Path("preview.json").unlink()
    attempt("--check")  # The preview fails, as it does after a mistake in the stack file.
    preview()
    operator.set_state(table, cluster=CLUSTER, pending=[resource("aws:ec2/vpc:Vpc", "of-a-colleague")])
    capsys.readouterr()
    attempt("--yes")
    assert "$ quorate stack adopt" not in "".join(capsys.readouterr())
    assert operator.pulumi_calls() == []


@slow
def test_up_does_not_silently_use_an_image_of_another_release(operator, capsys):
    build(operator, git="0.3.0")
    image.run(["publish", ".images/ami-manager.json", "--no-cluster"])
    capsys.readouterr()
    attempt("--check")
    output = "".join(capsys.readouterr())
    assert "built by Quorate 0.3.0" in output


def test_up_names_the_retained_data_that_a_new_cluster_would_take_over(operator, capsys):
    publish(operator)
    earlier = create_data(operator, CLUSTER)  # of another project in a directory with the same name
    attempt("--check")
    assert earlier["volume"] in "".join(capsys.readouterr())


def test_up_withdraws_a_killed_downs_consent_when_nothing_else_is_due(operator):
    deployed(operator)
    preview()
    (table := RequestTable(CLUSTER, "us-east-1")).write(DISSOLVE_ITEM, cluster_id="swarm")
    attempt("--yes")
    assert not table.get(DISSOLVE_ITEM)


def test_finishing_an_earlier_replacement_needs_consent(operator):
    # The real CLI omits delete-replaced from --json without --show-replacement-steps.
    old = resource(FILES, "fs-old") | {"delete": True}
    deployed(operator, old, other := resource("aws:ec2/vpc:Vpc", "v"))
    preview(("update", other), ("delete-replaced", old))
    Path("preview.json").rename("all.json")
    preview(("update", other))
    cli = Path("../pulumi")
    cli.write_text(
        cli.read_text().replace(
            "/bin/cat preview.json",
            'case "$*" in *--show-replacement-steps*) /bin/cat all.json;; *) /bin/cat preview.json;; esac',
        )
    )
    attempt("--yes")
    assert not operator.pulumi_calls()


@slow
def test_an_update_that_ends_after_ctrl_c_does_not_count_as_killed(operator, capsys):
    table = deployed(operator)
    preview(("update", resource("aws:ec2/vpc:Vpc", "v")))
    cli = Path("../pulumi")
    text = cli.read_text()
    cli.write_text(
        text.replace(
            "  cancel*)",
            "  up*) trap 'exit 255' INT; /bin/sleep .5; kill -INT $PPID; /bin/sleep 2 ;;\n  cancel*)",
        )
    )
    signal.signal(signal.SIGINT, signal.default_int_handler)
    with pytest.raises(KeyboardInterrupt):
        up.run(["--yes", "--timeout=1"])
    assert "Waiting for Pulumi" in capsys.readouterr().err
    cli.write_text(text)
    operator.set_state(table, cluster=CLUSTER, pending=[resource("aws:ec2/vpc:Vpc", "of-a-colleague")])
    attempt("--yes")
    assert "$ quorate stack adopt" not in "".join(capsys.readouterr())


def enter_second_project(monkeypatch):
    init.run([str(blog := Path.cwd().parent / "blog"), "--region=us-east-1", "--zones=use1-az1"])
    shutil.copy("requirements.txt", blog)
    shutil.copytree(".venv", blog / ".venv")
    monkeypatch.chdir(blog)
    Path("preview.json").write_text("{}")


@slow
def test_a_new_cluster_gets_an_image_that_was_published_after_a_rollback(operator, monkeypatch):
    for _ in "AB":
        build(operator, git="0.3.0")
        image.run(["publish", ".images/ami-manager.json"])
    image.run(["roll-back", "manager"])
    fixed = build(operator)
    image.run(["publish", ".images/ami-manager.json", "--no-cluster"])
    enter_second_project(monkeypatch)
    attempt("--yes")
    assert ImageRegion.of("us-east-1").published(PARAMETER, "blog-trial").current == fixed


@slow
def test_a_new_cluster_leaves_its_own_image_if_another_has_rolled_it_back(operator, monkeypatch):
    good = build(operator)
    image.run(["publish", ".images/ami-manager.json"])
    bad = build(operator)
    image.run(["publish", ".images/ami-manager.json"])
    image.run(["publish", ".images/ami-manager.json", "--cluster", "blog-trial"])
    image.run(["roll-back", "manager"])
    operator.client("ec2").delete_tags(Resources=[bad], Tags=[{"Key": "quorate:withdrawn"}])  # by 0.4.0
    enter_second_project(monkeypatch)
    attempt("--yes")
    assert ImageRegion.of("us-east-1").published(PARAMETER, "blog-trial").current == good
