"""The agent of 0.2.0 works with today's CLI, and today's agent with the CLI of 0.2.0."""

from functools import partial

import pytest

from ...compat.released_code import extract_release
from ..waiting import eventually
from . import upgrading
from .operator_user import REPOSITORY
from .released_agents import install_released_agent

pytestmark = pytest.mark.part("upgrade")

RELEASE = "877d1ca"
CLUSTER_SETTINGS = {"pool": {"desired": 2}, "backup": "true"}


def test_the_current_cli_operates_a_cluster_whose_agents_are_from_an_older_release():
    customize = partial(install_released_agent, release=RELEASE)
    with upgrading.aged_cluster(1, customize=customize, **CLUSTER_SETTINGS) as site:
        modules = site.lab.exec(site.leader(), ["ls", "/opt/quorate/quorate/contract"]).stdout.split()
        assert "plan.py" in modules and "codec.py" not in modules
        operate(site)


def test_the_cli_of_an_older_release_operates_a_cluster_with_current_agents(tmp_path, monkeypatch):
    checkout = extract_release(RELEASE, tmp_path, tree="")
    (checkout / ".venv").symlink_to(REPOSITORY / ".venv")
    monkeypatch.setattr(upgrading, "REPOSITORY", checkout)
    with upgrading.aged_cluster(1, **CLUSTER_SETTINGS) as site:
        monkeypatch.chdir(checkout)  # The released CLI would take today's checkout for a user's project.
        operate(site)


def operate(site):
    """Exchange reports, checks, requests, responses, backups, events and consent through the table."""
    kept, drained = site.hosts("worker")
    options = ("--name=web", "--replicas=2", "--stop-grace-period=1s", "--quiet")
    site.docker(
        site.manager(), "service", "create", *options, site.push_image(), "/bin/busybox", "sleep", "1d"
    )
    status = eventually(lambda: site.run("status"), seconds=120, pause=5)
    assert len(status["nodes"]) == 3 and status["writable"]

    assert site.run(f"drain {drained.name} --check")["refused"] == ""
    assert site.run(f"drain {drained.name}")["state"] == "done"
    assert not site.docker(drained.docker_host, "ps", "--quiet", "--filter=name=web").strip()
    assert len(site.docker(kept.docker_host, "ps", "--quiet", "--filter=name=web").split()) == 2
    assert site.run(f"undrain {drained.name}")["changed"]

    backup = site.run("backup")["backup"]
    assert backup["id"] in {entry["id"] for entry in site.run("backup --list")["backups"]}

    for worker in (kept, drained):
        site.docker(worker.docker_host, "volume", "create", "db")
    assert site.run("scale general=1 --accept-exposure --check", 1)["code"] == "holds-data"
    assert len(site.run("scale general=1 --accept-exposure --delete-volumes db")["went"]) == 1
    assert {"leader", "drain"} <= {event["kind"] for event in site.run("events")["events"]}
