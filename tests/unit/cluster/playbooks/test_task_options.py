"""The task's documentation declares its options for the plugin, the playbooks and the commands."""

import inspect
from importlib import import_module

import pytest
import yaml

from quorate.cli.cluster import common
from quorate.cluster.playbooks import dispatch, run_playbook
from quorate.cluster.playbooks.playbook_task import run_task
from quorate.resources import resource_path


def test_the_ansible_task_function_and_its_declared_options_have_the_same_defaults():
    defaults = {name: option.get("default") for name, option in run_playbook.declared_options().items()}
    parameters = inspect.signature(run_task).parameters
    arguments = run_playbook.task_options(defaults)
    assert parameters.keys() - arguments.keys() == {"check", "say"}
    for name in arguments.keys() - {"kind"}:
        default = parameters[name].default
        assert arguments[name] == (list(default) if isinstance(default, tuple) else default), name


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("drain a b --force --timeout 1m", {"nodes": ["a", "b"], "force": True, "seconds": 60}),
        ("undrain a", {"nodes": ["a"]}),
        ("rebalance web", {"services": ["web"]}),
        ("scale web=3 --hold 0 --accept-exposure", {"size": 3, "hold_seconds": 0, "accept_exposure": True}),
        ("roll web --max 2 --bake-time 5 --only a", {"most": 2, "bake_seconds": 5, "only": ["a"]}),
        ("roll --managers --interrupt", {"interrupt": True}),
        ("replace a --delete-volumes db", {"delete_volumes": ["db"]}),
        ("upgrade --resume --delete-volumes", {"resume": True, "delete_all_volumes": True}),
    ],
)
def test_a_cluster_command_passes_its_arguments_to_its_ansible_task(command, expected, monkeypatch):
    calls = []
    monkeypatch.setattr(common, "target", lambda _: ("prod", None))
    monkeypatch.setattr(dispatch, "dispatch", lambda *call, **_: calls.append(call) or (None, None))
    subcommand, *arguments = command.split()

    assert import_module(f"quorate.cli.cluster.{subcommand}").run(arguments) == 0

    ((playbook, variables),) = calls
    (play,) = yaml.safe_load(resource_path(f"ansible/playbooks/{playbook}.yml").read_text())
    task = play["tasks"][0]["quorate_request"]
    assert variables.items() >= expected.items()
    assert expected.keys() <= task.keys() <= run_playbook.declared_options().keys()
    assert variables.keys() & {"delete_volumes", "delete_all_volumes"} <= expected.keys()
