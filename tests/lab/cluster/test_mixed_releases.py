"""Today's commands and agents work with those of the previous release, and refuse an older cluster."""

import json
from functools import partial

import pytest

from quorate.contract.items import PLAN_ITEM, REQUEST_ITEMS, ROLL_ITEM
from quorate.contract.peers import PREVIOUS_COMMIT
from quorate.errors import QuorateError
from quorate_lab.hosts.engines import IMAGE_ENGINE
from quorate_lab.lab import Lab

from ...compat.released_code import extract_release
from ..waiting import eventually
from . import upgrading
from .conftest import folder
from .operator_user import REPOSITORY, operator_of
from .released_agents import install_released_agent
from .released_checkout import ReleasedCheckout

pytestmark = pytest.mark.part("releases")

CLUSTER_SETTINGS = {"pool": {"desired": 2}, "backup": "true"}
ONE_WORKER = {
    "quorate:managers": "1",
    "quorate:survive": "none",
    "quorate:backup": "true",
    "quorate:workers": json.dumps([{"name": "general", "min": 1, "max": 3, "instanceTypes": ["t3.small"]}]),
    **{f"quorate:{key}": f"resolve:ssm:{name}" for key, name in upgrading.PARAMETERS.items()},
}


def test_the_current_cli_operates_a_cluster_with_agents_of_the_previous_release():
    customize = partial(install_released_agent, release=PREVIOUS_COMMIT)
    with upgrading.aged_cluster(1, customize=customize, **CLUSTER_SETTINGS) as site:
        modules = site.lab.exec(site.leader(), ["ls", "/opt/quorate/quorate/contract"]).stdout.split()
        assert "plan.py" in modules and "peers.py" not in modules
        operate(site)


def test_the_cli_of_the_previous_release_operates_a_cluster_with_current_agents(tmp_path, monkeypatch):
    checkout = extract_release(PREVIOUS_COMMIT, tmp_path, tree="")
    (checkout / ".venv").symlink_to(REPOSITORY / ".venv")
    monkeypatch.setattr(upgrading, "REPOSITORY", checkout)
    with upgrading.aged_cluster(1, **CLUSTER_SETTINGS) as site:
        monkeypatch.chdir(checkout)  # The released CLI would take today's checkout for a user's project.
        operate(site)


@pytest.fixture
def older_site(tmp_path):
    release = ReleasedCheckout("0.7.0", tmp_path / "release")
    with folder() as directory:
        site = upgrading.UpgradeSite(Lab(directory))
        site.lab.start()
        release.install_agent(site.publish(IMAGE_ENGINE))
        site.outputs = release.provision(site.lab, ONE_WORKER)
        site.lab.wait_healthy(240)
        with operator_of(site, site.outputs["operatorPolicy"]) as site.operator:
            eventually(lambda: agents(site) == ["0.7.0"] * 2, pause=3)
            yield site


@pytest.mark.timeout(1200)
def test_a_0_7_0_cluster_is_refused_before_any_write_until_0_8_0_has_upgraded_it(older_site, tmp_path):
    site, (worker,) = older_site, older_site.hosts("worker")
    file = tmp_path / "stack.yaml"
    web = {"image": site.push_image(), "command": ["/bin/busybox", "sleep", "1d"], "stop_grace_period": "1s"}
    file.write_text(json.dumps({"services": {"web": web}}))
    before = changeable_state(site)

    for command in (f"deploy shop {file}", f"drain {worker.name}", "scale general=2", "upgrade"):
        refusal = str(site.run(command, 1))
        assert any(f"{name} (0.7.0)" in refusal for name in (worker.name, worker.instance_id))
        assert PREVIOUS_COMMIT in refusal
    with pytest.raises(QuorateError, match=PREVIOUS_COMMIT):
        site.lab.deploy(ONE_WORKER)

    assert changeable_state(site) == before
    assert site.run("status")["writable"]
    assert site.run("backup")["backup"]["id"]

    previous = ReleasedCheckout("0.8.0", tmp_path / "previous")
    previous.provision(site.lab, ONE_WORKER)
    previous.install_agent(site.publish(IMAGE_ENGINE))
    previous.cluster(site.operator, "upgrade", "--bake-time=1s")
    eventually(lambda: agents(site) == ["0.8.0"] * 2, pause=3)
    site.lab.deploy(ONE_WORKER)
    site.run(f"deploy shop {file}")


def agents(site):
    return [node["agent"] for node in site.run("nodes")["nodes"]]


def changeable_state(site):
    """Return what the refused commands would change."""
    items = site.aws("dynamodb").scan(TableName=site.outputs["table"])["Items"]
    return (
        [item for item in items if item["id"]["S"] in (PLAN_ITEM, ROLL_ITEM, *REQUEST_ITEMS)],
        {name: group["DesiredCapacity"] for name, group in site.groups().items()},
        {node["ID"]: node["Spec"]["Availability"] for node in site.nodes()},
        site.docker(site.manager(), "service", "ls", "--quiet"),
        json.loads((site.lab.directory / "state.json").read_text())["resources"],
    )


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
