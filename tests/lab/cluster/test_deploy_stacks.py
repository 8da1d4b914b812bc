"""Patterns from public Swarm stacks, deployed with the real command and the operator's permissions."""

import json
import os
import time
from contextlib import closing
from pathlib import Path

import pytest

from quorate.agent.journal import Journal
from quorate.agent.steward.reporting.service_warnings import service_warnings
from quorate.agent.steward.reporting.service_watch import ServiceWatch
from quorate.swarm.docker.stack_client import StackEngine

from ...conda_packages import conda_prefix
from .. import debian_13
from ..waiting import eventually
from .deploy_lab import deploy_lab
from .deploying import Deployer

pytestmark = pytest.mark.part("stacks")
FIXED_POOL = {"constraints": ["node.labels.quorate.pool == general"]}


@pytest.fixture
def deployer(tmp_path):
    user, image = deploy_lab()
    found = Deployer(user, tmp_path, image)
    yield found
    found.clean()


def write(deployer, services, **top):
    path = Path(deployer.file())
    path.write_text(json.dumps({"version": "3.9", "services": services, **top}))
    return str(path)


def run(deployer, *arguments, code=0):
    result = deployer.deploy(*arguments, "--json", "--timeout", "150")
    assert result.code == code, result.said
    return result.document


def problems(document):
    assert not document["written"]
    return {problem["subject"].removeprefix("shop_"): problem["code"] for problem in document["problems"]}


def test_an_unchanged_autoscaled_service_keeps_its_ports_configs_and_task(deployer):
    (deployer.folder / "page").write_text("hello")
    labels = {"quorate.scale.cpu": "70%", "quorate.scale.max": "1"}
    edge = deployer.service(labels=labels, resources={"limits": {"cpus": "0.5"}}) | {
        "ports": [
            {"target": 1, "published": 8443, "protocol": protocol, "mode": "host"}
            for protocol in ("tcp", "udp")
        ],
        "configs": [{"source": "page", "target": f"/www/{name}"} for name in "abcdefgh"],
    }
    file = write(deployer, {"edge": edge}, configs={"page": {"file": "page"}})
    run(deployer, file)
    before = deployer.ask("/services/shop_edge")["Spec"], deployer.tasks()

    assert run(deployer, file)["changes"][0]["action"] == "unchanged"
    assert (deployer.ask("/services/shop_edge")["Spec"], deployer.tasks()) == before


def test_run_once_services_complete_on_deploy_redeploy_and_update(deployer):
    for version in "112":
        file = deployer.file(
            migrate=deployer.service(version, "sleep 1", restart_policy={"condition": "on-failure"}),
            seed=deployer.service(version, "true", restart_policy={"condition": "none"}),
            prune=deployer.service(
                version, "true", mode="global", placement=FIXED_POOL, restart_policy={"condition": "none"}
            ),
        )
        assert [(status["ready"], status["wanted"]) for status in run(deployer, file)["services"]] == [
            (1, 1)
        ] * 3
    with closing(StackEngine(deployer.user.shared.manager())) as engine:
        demand = engine.demand()
        assert (
            service_warnings(demand, ServiceWatch(Journal("steward")).states(engine, demand, time.time()))
            == ()
        )


def test_one_deploy_check_reports_every_problem_at_once(deployer):
    service, on_manager = deployer.service, {"constraints": ["node.role == manager"]}
    mesh = service(endpoint_mode="vip", replicas=0)
    owner = deployer.file(web=mesh | {"ports": ["8080:80"]})
    deployer.user.shared.docker(deployer.user.shared.manager(), "stack", "deploy", f'-c"{owner}"', "blog")
    services = {
        "panel": service(placement=on_manager),
        "job": service(placement=on_manager, mode="global-job"),
        "db": service(placement={"constraints": ["node.labels.disk == ssd"]}),
        "app": service() | {"networks": ["front"], "secrets": ["word"]},
        "git": mesh | {"ports": ["22:22"]},
        "web": mesh | {"ports": ["8080:80"]},
        "misplaced": service() | {"labels": {"quorate.scale.max": "4"}},
        "misspelled": service(labels={"quorate.scale.cpus": "70%", "quorate.scale.max": "4"}),
    }
    external = {"external": True}
    file = write(deployer, services, networks={"front": external}, secrets={"word": external})

    for option in ("--check", "--force"):
        document = run(deployer, file, option, code=1)
        assert problems(document) == {
            "panel": "managers-not-schedulable",
            "job": "managers-not-schedulable",
            "db": "missing-label",
            "front": "missing-network",
            "word": "missing-secret",
            "git": "reserved-port",
            "web": "port-in-use",
        }
        assert all(name in str(document["problems"]) for name in ("managersSchedulable", "blog_web"))
        warned = [warning.split()[0].removesuffix(":") for warning in document["warnings"]]
        # No listener forwards to the ports of the last two.
        assert warned == ["shop_misplaced", "shop_misspelled", "shop_git", "shop_web"]
    assert len(deployer.ask("/services")) == 1


def test_with_content_based_names_edited_configs_and_secrets_deploy_and_roll_back(deployer):
    def mounted():
        (task,), witness = deployer.tasks(), deployer.user.shared
        command = ("exec", f"shop_app.1.{task}", "cat", "/setting", "/run/secrets/word")
        return "".join(witness.docker(engine, *command, check=False) for engine in witness.engines("worker"))

    content, source = deployer.folder / "content", {"file": "content"}
    app = deployer.service() | {"configs": ["setting"], "secrets": ["word"]}
    file = write(deployer, {"app": app}, configs={"setting": source}, secrets={"word": source})
    content.write_text("1")
    run(deployer, file)
    content.write_text("2")
    refused = run(deployer, file, "--check", code=1)
    assert problems(refused) == {"setting": "content-changed", "word": "content-changed"}

    second = run(deployer, file, "--content-names")
    assert (second["changes"][0]["details"], mounted()) == (["configs", "secrets"], "22")
    assert run(deployer, file, "--content-names", "--check")["changes"][0]["action"] == "unchanged"
    content.write_text("3")
    run(deployer, file, "--content-names", "--prune")
    assert mounted() == "33"
    run(deployer, "--revision", str(second["revision"]))
    assert mounted() == "22"


def test_a_start_first_update_without_spare_capacity_is_refused_before_any_change(deployer):
    placement = {**FIXED_POOL, "max_replicas_per_node": 1}
    app = deployer.service("${RELEASE:?}", placement=placement, update_config={"order": "start-first"})
    variables = deployer.folder / "release.env"
    arguments = deployer.file(app=app), "--env-file", str(variables)
    variables.write_text("RELEASE=1\n")
    run(deployer, *arguments)
    run(deployer, *arguments, "--check")
    variables.write_text("RELEASE=2\n")

    assert problems(run(deployer, *arguments, code=1)) == {"app": "start-first"}
    assert deployer.running() == ["app 1"]


@pytest.mark.parametrize("version", ["20.10", "29.2.1"])
def test_deploy_works_with_both_old_and_new_docker_clis(deployer, version, monkeypatch):
    deployer.path = [
        debian_13.old_cli_folder() if version == "20.10" else conda_prefix(f"docker-cli={version}") / "bin"
    ]
    run(deployer, deployer.file(app=deployer.service()), "--with-registry-auth")
    environment = deployer.user.environment
    environment["PATH"] = os.pathsep.join([str(deployer.path[0]), environment["PATH"]])
    monkeypatch.setattr(type(deployer.user), "environment", environment)
    listed = deployer.user.cluster("docker", "--", "service", "ls")
    assert "shop_app" in listed.stdout, listed.stderr


def test_a_pending_task_still_starts_after_a_repeated_deployment(deployer):
    witness = deployer.user.shared
    worker = deployer.ask("/nodes", role=["worker"])[0]["ID"]
    file = deployer.file(app=deployer.service(placement={"constraints": ["node.labels.late == yes"]}))
    for _ in range(2):
        assert deployer.deploy(file, "--force", "--json", "--timeout", "15").document["written"]
    # Any node update makes the scheduler retry, or drop, its pending tasks.
    for value in ("no", "yes"):
        witness.docker(witness.manager(), "node", "update", "--label-add", f"late={value}", worker)
        time.sleep(2)
    eventually(lambda: deployer.running() == ["app 1"])
    witness.docker(witness.manager(), "node", "update", "--label-rm", "late", worker)


def test_a_deployment_waits_for_an_autoscaled_pool_to_grow(deployer):
    fits, too_many = (
        deployer.file(app=deployer.service(replicas=count, placement={"max_replicas_per_node": 1}))
        for count in (2, 3)
    )
    assert problems(run(deployer, too_many, code=1)) == {"app": "pool-limit"}
    assert run(deployer, fits)["growth"] == {"burst": 1}
    assert deployer.running() == ["app 1"] * 2
