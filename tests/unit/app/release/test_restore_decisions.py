"""Which revision a failed release falls back to, and which of its services are restored."""

from dataclasses import replace

import pytest

from quorate.app.deployed.serving import StackHistory
from quorate.app.needed_services import LABEL_CALLED
from quorate.app.release.automatic_rollback import _plan_restore, _RestorePlan
from quorate.app.release.command import _choose_fallback, _Fallback
from quorate.app.release.state import Ending
from quorate.deploy.findings import Finding
from quorate.deploy.revisions.store import UNSTORED, Revision
from quorate.swarm.state.deployments import LogEntry, Stage
from quorate.swarm.state.services import SwarmService
from quorate.swarm.state.stacks import StackState

NOW = 10_000
ORIGINAL = Revision(1, {}, {}, converged=True)
OBSERVED = Revision(UNSTORED, {}, {})
ATTEMPT = LogEntry("id", NOW - 60, Stage.INTERRUPTED, content="ours", serving=1)
OWN = _Fallback(OBSERVED, is_inherited=False)
INHERITED = _Fallback(ORIGINAL, is_inherited=True)
FALLBACKS = {
    "no earlier attempt": ([], OWN),
    "an interrupted attempt": ([ATTEMPT], INHERITED),
    "a failed attempt": ([replace(ATTEMPT, stage=Stage.FAILED)], INHERITED),
    "a successful attempt": ([replace(ATTEMPT, stage=Stage.CONVERGED)], OWN),
    "an attempt within the hour": ([replace(ATTEMPT, at=NOW - 3599)], INHERITED),
    "an attempt an hour ago": ([replace(ATTEMPT, at=NOW - 3600)], OWN),
    "another release since": ([ATTEMPT, replace(ATTEMPT, content="theirs")], OWN),
    "an attempt whose fallback was deleted": ([replace(ATTEMPT, serving=7)], OWN),
    "an attempt at the first release": ([replace(ATTEMPT, serving=0)], _Fallback(None, is_inherited=True)),
}


@pytest.mark.parametrize(("log", "expected"), FALLBACKS.values(), ids=FALLBACKS)
def test_only_a_repeated_release_inherits_its_fallback(log, expected):
    assert _choose_fallback(OBSERVED, StackHistory([ORIGINAL], log), "ours", NOW) == expected


def spec(name, version):
    """`db` and `backup` write to one volume, and other services call `cache`."""
    container = {"Image": f"{name}:{version}"}
    if name in {"db", "backup"}:
        container["Mounts"] = [{"Type": "volume", "Source": "data", "Target": "/data"}]
    return {
        "Name": name,
        "Labels": {LABEL_CALLED: "true"} if name == "cache" else {},
        "Mode": {"Replicated": {"Replicas": 1}},
        "TaskTemplate": {"ContainerSpec": container},
    }


def not_restored(reason):
    return _RestorePlan(Ending.NOT_RESTORED, reason)


def partly_restored(*services):
    return _RestorePlan(Ending.NOT_RESTORED, "upgraded. The other services are restored", set(services))


DOWNGRADE = Finding("data-downgrade", "db", "upgraded")
SWITCH = Finding("database-change", "db", "switched")
RESTORES = {
    "nothing changed": ("", [], {}, _RestorePlan(Ending.UNCHANGED)),
    "nothing changed, --no-rollback": ("", [], {"roll_back": False}, _RestorePlan(Ending.UNCHANGED)),
    "a running migration": ("", [], {"is_migrating": True}, not_restored("a migration is still running")),
    "no risk": ("web cache", [], {}, _RestorePlan(Ending.RESTORED, services={"web", "cache"})),
    "--no-rollback": ("web", [], {"roll_back": False}, not_restored("--no-rollback was given")),
    "--no-rollback, at risk": ("web db", [DOWNGRADE], {"roll_back": False}, not_restored("upgraded")),
    "only the guarded service": ("db", [DOWNGRADE], {}, not_restored("upgraded")),
    "an unrelated service": ("web db", [DOWNGRADE], {}, partly_restored("web")),
    "a writer of the guarded data": ("web db backup", [DOWNGRADE], {}, partly_restored("web")),
    "an exempt writer": ("db backup", [DOWNGRADE], {"exempt": {"backup"}}, partly_restored("backup")),
    "a new backend and a new worker": ("db cache worker", [DOWNGRADE], {}, partly_restored("worker")),
    "a renamed guarded service": ("web pg", [replace(DOWNGRADE, subject="pg")], {}, not_restored("upgraded")),
    "another database": ("web db", [SWITCH, DOWNGRADE], {}, not_restored("switched")),
}


@pytest.mark.parametrize(("written", "risks", "options", "expected"), RESTORES.values(), ids=RESTORES)
def test_a_restore_covers_the_changed_services_that_endanger_no_data(written, risks, options, expected):
    before = {name: spec(name, 1) for name in ("web", "db", "backup")}
    after = before | {name: spec(name, 2) for name in written.split()}
    present = StackState(tuple(SwarmService(name, 1, after[name]) for name in after))
    options = {"exempt": set(), "is_migrating": False, "roll_back": True} | options

    assert _plan_restore(Revision(1, before, {}), present, risks, **options) == expected
