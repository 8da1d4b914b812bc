"""`up` and `down` act where the state has the cluster, whatever the stack file suggests."""

import json
from pathlib import Path

import pytest

from quorate.cli.lifecycle import down, up
from quorate.errors import Failed
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.file_edits import edit_file
from quorate.settings.changes.pools import DATA_LOSS

from .account_resources import create_data, publish
from .program_state import ACCOUNT, PROGRAM, cluster_entries, declared, store_preview, use_own_program


@pytest.mark.parametrize("argv", [[up, "--yes"], [down, "--delete-data", "--yes"]], ids=["up", "down"])
def test_the_stack_files_cluster_is_refused_if_its_provider_has_another_region(operator, argv):
    command, *options = argv
    publish(operator)
    edit_file(Path("Pulumi.trial.yaml"), ("config", "quorate:protect"), value=False)
    operator.set_state(*(entries := cluster_entries("shop-trial", region="us-west-2")))
    store_preview(update=entries[-1:], warnings=[f"the instances of pool web above 0, {DATA_LOSS}"])

    with pytest.raises(Failed, match="created with region us-west-2, but now selects us-east-1"):
        command.run([*options, "--check"])


def test_down_does_not_take_the_account_of_a_lookup_for_the_clusters(operator):
    use_own_program()
    arn = f"arn:aws:ec2:us-east-1:{ACCOUNT}:vpc/vpc-1"
    shared = declared("aws:ec2/vpc:Vpc", "shared", external=True, outputs={"arn": arn})
    operator.set_state(shared, *cluster_entries("blue", account="210987654321"))
    create_data(operator, "blue")

    with pytest.raises(Failed, match="in AWS account 210987654321"):
        down.run(["--delete-data", "--yes"])
    assert operator.pulumi_calls() == []


@pytest.mark.parametrize("is_in_main", [True, False])
@pytest.mark.parametrize("keys", ["shop:zones: [a]", "quorate:cluster: old\n  quorate:zones: [use1-az1]"])
def test_keys_that_the_program_does_not_pass_on_never_name_the_cluster(operator, capsys, keys, is_in_main):
    use_own_program(f"aws:region: us-east-1\n  {keys}")
    if not is_in_main:
        Path("__main__.py").write_text("import swarm\n")
        Path("swarm.py").write_text(PROGRAM)
    operator.set_state(*cluster_entries("blue"))

    for command in (up, down):
        command.run(["--check", "--json"])
        assert json.loads(capsys.readouterr().out)["cluster"] == "blue"


def test_up_guards_a_cluster_that_a_library_declares_despite_leftover_keys(operator):
    publish(operator)
    Path("__main__.py").write_text("import installed_platform\n")
    operator.set_state(*(entries := cluster_entries("shop-trial")))
    store_preview(delete=entries)

    with pytest.raises(Failed, match="pass --allow delete-table"):
        up.run(["--yes"])
    assert operator.pulumi_calls() == []


def test_up_guards_the_nodes_of_a_cluster_in_another_region(operator, monkeypatch):
    use_own_program()
    green = cluster_entries("green", region="us-west-2")
    operator.set_state(*cluster_entries("blue"), *green)
    store_preview(update=green[-1:], warnings=[f"the instances of pool web above 0, {DATA_LOSS}"])
    monkeypatch.setattr(
        Account, "instances", lambda account, *_: ["i-1"] if account.region == "us-west-2" else []
    )

    with pytest.raises(Failed, match="pass --allow delete-local-volumes"):
        up.run(["--yes"])
    assert operator.pulumi_calls() == []
