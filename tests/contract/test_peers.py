"""Which agents a command accepts before it changes a cluster."""

import time

import pytest

from quorate._version import __version__
from quorate.contract.peers import require_supported_agents
from quorate.contract.reports import OLD_SECONDS, Report, ReportedManager, ReportedVersions
from quorate.errors import Refused


def report(leader=__version__, manager=__version__, worker=__version__, workers=1, age=0.0):
    managers = (
        ReportedManager("host-1", "a-1", "a", True, "i-leader"),
        ReportedManager("host-2", "b-1", "b", True, "i-manager"),
    )
    versions = (
        ReportedVersions("26.1", leader, ("i-leader",)),
        ReportedVersions("26.1", manager, ("i-manager",)),
        ReportedVersions("26.1", worker, tuple(f"i-worker{number:03}" for number in range(workers))),
    )
    at = time.time() - age
    return Report(at, "swarm", "host-1", 1, 4, "zone", managers=managers, agent=leader, versions=versions)


def refusal(report):
    try:
        require_supported_agents(report)
    except Refused as error:
        return str(error)
    return None


@pytest.mark.parametrize("version", [__version__, "0.8.0", "0.8.3", "0.10.0", "1.0.0", "0.9.0.dev1"])
def test_agents_of_the_previous_release_or_later_are_accepted(version):
    assert refusal(report(version, version, version)) is None


@pytest.mark.parametrize(
    ("role", "name"), [("leader", "host-1"), ("manager", "host-2"), ("worker", "i-worker000")]
)
@pytest.mark.parametrize(
    ("version", "shown"), [("0.7.0", "0.7.0"), ("0.7.12", "0.7.12"), ("", "unknown version"), ("x", "x")]
)
def test_one_older_agent_is_refused_by_name_with_the_commit_to_install(role, name, version, shown):
    message = refusal(report(**{role: version}))
    assert f"too old on 1 node: {name} ({shown});" in message
    assert "Install Quorate 0.8.0 from commit f9d91d18" in message


def test_a_leader_that_lists_no_versions_is_refused():
    assert "host-1 (unknown version)" in refusal(Report(time.time(), "swarm", "host-1", 1, 1, "none"))


def test_a_node_that_has_not_responded_blocks_nothing():
    assert refusal(report(worker=None)) is None


def test_a_cluster_without_a_current_report_can_be_repaired():
    assert refusal(None) is None
    assert refusal(report("0.7.0", age=OLD_SECONDS + 5)) is None
    assert refusal(report("0.7.0", age=OLD_SECONDS - 5))


def test_the_refusal_of_a_large_cluster_stays_short():
    message = refusal(report(worker="0.7.0", workers=500))
    assert "too old on 500 nodes: i-worker000 (0.7.0), " in message
    assert "i-worker009 (0.7.0) and 490 more;" in message
