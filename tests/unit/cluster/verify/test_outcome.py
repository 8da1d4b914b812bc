"""What the cleanup of `quorate cluster verify` removes, and when it must not exit with 0."""

import base64
from types import SimpleNamespace

import pytest

from quorate.cli.cluster import verify as command
from quorate.cluster.verify import node_checks, run
from quorate.cluster.verify.leftovers import find_leftovers
from quorate.cluster.verify.probe_engine import ProbeEngine
from quorate.cluster.verify.probe_nodes import SwarmNode
from quorate.cluster.verify.results import exit_code, passed, result_of_error, skipped, without_empty_success
from quorate.contract.verification import LABEL_VERIFY
from quorate.errors import Failed, Unknown

OWNERS = {
    "own": {LABEL_VERIFY: "own"},
    "other": {LABEL_VERIFY: "other"},
    f"{LABEL_VERIFY}-users": {"a": "own"},
}


def list_objects(filters=None):
    """Apply a label filter as the engine does."""
    key, has_value, value = (filters or {}).get("label", "").partition("=")
    return [
        {"Spec": {"Name": name, "Data": base64.b64encode(f'{{"run": "{name}"}}'.encode())}}
        for name, labels in OWNERS.items()
        if not key or (labels.get(key) == value if has_value else key in labels)
    ]


@pytest.mark.parametrize(("run", "owners"), [("own", ["own"]), ("", ["own", "other"])])
def test_the_cleanup_selects_objects_only_by_the_label_of_a_run(run, owners, monkeypatch):
    api = SimpleNamespace(**dict.fromkeys(("services", "networks", "configs"), list_objects))
    monkeypatch.setattr(ProbeEngine, "_call", lambda _engine, _action, call: call(api))

    found = find_leftovers(ProbeEngine("unix:///missing", 1), run)

    assert found.names == [f"{kind} {name}" for kind in ("service", "network", "config") for name in owners]
    assert [record.run for record in found.records] == owners


def test_an_unknown_result_exits_with_3_unless_another_check_has_failed():
    fine = [passed("dns", ""), skipped("efs", "disabled", "")]
    unknown, failure = (result_of_error("logs", error("")) for error in (Unknown, Failed))

    assert [exit_code([*fine, *more]) for more in ([], [unknown], [unknown, failure])] == [0, 3, 1]


@pytest.mark.parametrize("nodes", [[], [SwarmNode("m", "manager", "i-1", "10.0.0.4", "a", active=False)]])
def test_verify_fails_if_no_node_can_run_tasks(nodes, monkeypatch):
    monkeypatch.setattr(ProbeEngine, "_call", lambda *_: [])
    logins = SimpleNamespace(nodes=nodes, timeout=1, leader=ProbeEngine("unix:///missing", 1))
    monkeypatch.setattr(node_checks, "NodeLogins", lambda *_: logins)
    checks = node_checks.NodeChecks(
        None, SimpleNamespace(durable_volumes=None), node_checks.VerifyOptions(), print
    )

    results = checks.run({"probes", "dns"})

    assert [result.code for result in results] == ["no-nodes", "no-probes", ""]
    assert exit_code(results) == 1


PROBED = [passed("probes", ""), passed("cleanup", "")]


@pytest.mark.parametrize(
    ("results", "only", "code"),
    [
        ([skipped("backup", "disabled", "")], ["backup"], 3),
        ([skipped("backup", "disabled", "")], [], 3),
        ([*PROBED, skipped("mtu", "one-node", "")], ["mtu"], 3),
        ([*PROBED, skipped("mtu", "one-node", "")], [], 0),
        ([*PROBED, skipped("mtu", "one-node", ""), passed("dns", "")], ["mtu", "dns"], 0),
        ([*PROBED, skipped("volume", "busy", "")], [], 3),
    ],
)
def test_verify_does_not_succeed_if_it_checked_nothing_or_postponed_a_check(results, only, code):
    assert exit_code(without_empty_success(results, only)) == code


def test_the_command_exits_with_3_if_its_only_check_was_skipped(monkeypatch, capsys):
    verification = run.Verification(None, [skipped("backup", "disabled", "`backup` is not enabled")], [])
    monkeypatch.setattr(command.common, "open_table", lambda _: SimpleNamespace(cluster="prod"))
    monkeypatch.setattr(run, "verify", lambda *_: verification)

    assert command.run(["--only", "backup", "--json"]) == 3
    assert '"ok": false' in capsys.readouterr().out
