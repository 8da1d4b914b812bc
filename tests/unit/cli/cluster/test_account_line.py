"""A command names its account once, and only if it has declared that these arguments change the cluster."""

from importlib import import_module

import pytest

from quorate.cli import account
from quorate.cli.cluster import common
from quorate.client import find_cluster


@pytest.mark.parametrize(
    ("command", "writes"),
    [
        ("drain node", True),
        ("drain node --check", False),
        ("backup", True),
        ("backup --check", False),
        ("backup --list", False),
        ("advise", False),
        ("advise --apply", True),
        ("advise --apply --check", False),
        ("status", False),
    ],
)
def test_only_a_command_that_writes_names_its_account(command, writes, monkeypatch, capsys):
    monkeypatch.setattr(find_cluster, "find_target", lambda *_: ("shop", "eu-west-1"))
    monkeypatch.setattr(account, "caller_account", lambda region: ("123456789012", region))
    name, *argv = command.split()
    arguments = import_module(f"quorate.cli.cluster.{name}").parser().parse_args(argv)

    common.target(arguments)
    common.target(arguments)

    expected = "cluster shop: account 123456789012, region eu-west-1\n" if writes else ""
    assert capsys.readouterr().err == expected
