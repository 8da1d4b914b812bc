"""Commands on a cluster whose agents are older than the previous release."""

import argparse
import shlex
from copy import deepcopy
from dataclasses import replace

import pytest

from quorate.cli import main
from quorate.cli.cluster import common
from quorate.contract.items import REPORT_ITEM
from quorate.errors import Unknown
from quorate.swarm.state.held_services import held_spec

from ....memory_swarm.cluster import service

REFUSED = {
    "deploy": "",
    "run": "web -- true",
    "restart": "web",
    "scale": "web=2",
    "remove": "--yes",
    "data copy": "--from other --yes",
    "data delete": "db-1 --yes",
    "cluster deploy": "shop compose.yaml",
    "cluster run": "shop_job",
    "cluster restart": "shop_web",
    "cluster replicas": "shop_web=2",
    "cluster advise": "--apply",
    "cluster renew": "",
    "cluster verify": "",
    "cluster drill": "--zone use1-az1 --yes",
    "cluster volume move": "shop_db --zone use1-az2 --yes",
    "cluster volume import": "shop_db --yes",
    "cluster volume delete": "shop_db --yes",
}
ALLOWED = {
    "rollback": "",
    "start": "",
    "stop": "",
    "data import": "compose.yaml --yes",
    "data export": "out",
    "data restore": "db-1",
    "variables copy": "--from other",
    "variables import": ".env",
    "variables set": "NAME",
    "variables unset": "NAME",
    "cluster backup": "",
    "cluster cancel": "",
    "cluster context": "",
    "cluster recover": "",
    "cluster restore": "latest",
    "cluster volume adopt": "--from other",
    "cluster volume cancel": "",
    "cluster volume detach": "shop_db --force",
    "cluster volume restore": "shop_db",
    "cluster volume snapshot": "shop_db",
}
PLAYBOOKS = {"drain", "undrain", "rebalance", "scale", "roll", "replace", "upgrade", "pin", "unpin"}
"""These are refused by the playbook's task, which Ansible can also run without the command."""


def report_agent(shop, version):
    report = replace(shop.table.report(), at=shop.swarm.now, agent=version)
    shop.table.write(REPORT_ITEM, document=report.to_json())


def changing_commands(parser):
    if parser.get_default("writes"):
        yield parser.prog.removeprefix("quorate ")
    for action in parser._actions:
        if isinstance(action, argparse._SubParsersAction):
            for child in action.choices.values():
                yield from changing_commands(child)


def test_every_command_that_changes_something_is_listed():
    playbooks = {f"cluster {name}" for name in PLAYBOOKS}
    assert set(changing_commands(main.parser())) == {*REFUSED, *ALLOWED, *playbooks}


@pytest.mark.parametrize("command", [*REFUSED, "deploy --check", "cluster deploy --check"])
def test_a_change_is_refused_before_it_reaches_the_swarm_or_the_table(shop, command):
    shop.write({"web": service()})
    report_agent(shop, "0.7.0")
    items = deepcopy(vars(shop.table.aws))

    result = shop.run(*command.split(), *shlex.split(REFUSED[command.removesuffix(" --check")]))

    assert result.code == 1, result.output
    assert "manager-1 (0.7.0)" in result.stderr and "f9d91d18" in result.stderr
    assert shop.swarm.writes == []
    assert vars(shop.table.aws) == items


@pytest.mark.parametrize("command", ALLOWED)
def test_a_command_that_saves_or_recovers_opens_the_cluster(shop, command):
    report_agent(shop, "0.7.0")
    parser = main.parser()
    for name in command.split():
        parser = parser._subparsers._group_actions[0].choices[name]
    arguments = parser.parse_args(
        shlex.split(ALLOWED[command]), argparse.Namespace(cluster=None, region=None)
    )

    assert common.open_table(arguments).report().agent == "0.7.0"


def test_an_older_cluster_is_read_rolled_back_and_started(shop):
    shop.given({"web": service("1")})
    shop.given({"web": service("2")})
    shop.succeed("stop")

    def succeed(*arguments):
        report_agent(shop, "0.7.0")
        return shop.succeed(*arguments)

    succeed("history")
    succeed("cluster", "deploy", "shop", "--revisions")
    succeed("start")
    assert shop.running() == ["web 2"]
    succeed("rollback")
    assert shop.running() == ["web 1"]
    succeed("cluster", "deploy", "shop", "--revision", "2")
    assert shop.running() == ["web 2"]


def test_the_release_that_ends_a_restores_hold_needs_only_the_rules(shop):
    shop.given({"web": service()})
    web = shop.engine.service("shop_web")
    shop.engine.update_service(web, held_spec(web))
    shop.sleep(20)
    assert shop.running() == []
    report_agent(shop, "0.7.0")
    shop.rules = None
    assert "Set `rules: 2`" in shop.release({"web": service()}).stderr
    assert shop.running() == []

    shop.rules = 2
    shop.given({"web": service()})

    assert shop.running() == ["web 1"]


def test_a_throttled_read_of_the_report_changes_nothing(shop, monkeypatch):
    shop.write({"web": service()})
    get_item, failures = shop.table.aws.get_item, [Unknown("throttled", aws_code="ThrottlingException")]

    def throttled(table, key):
        if key == REPORT_ITEM and failures:
            raise failures.pop()
        return get_item(table, key)

    monkeypatch.setattr(shop.table.aws, "get_item", throttled)

    assert (shop.run("deploy").code, shop.swarm.writes) == (3, [])


def test_a_pipeline_without_access_to_the_table_deploys(shop, monkeypatch):
    def deny(*_):
        raise Unknown("dynamodb GetItem: access denied", aws_code="AccessDeniedException")

    monkeypatch.setattr(shop.table.aws, "get_item", deny)
    shop.succeed("cluster", "deploy", "shop", shop.file({"web": service()}))
    assert shop.running() == ["web 1"]
