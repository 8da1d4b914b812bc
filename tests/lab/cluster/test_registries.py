"""Engines use the ECR registry, mirror, log driver and proxy that the stack configures."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import dataclass

import pytest
from docker.api.client import APIClient
from docker.errors import APIError

from quorate.settings.schema.engine import LOG_OPTIONS
from quorate_lab.hosts.fabric import REGISTRY_ADDRESS
from quorate_lab.lab import Lab

from ...certificates import self_signed
from ...unit.settings.schema.log_options import BAD_LOG_OPTIONS, GOOD_LOG_OPTIONS
from .. import engine_api
from ..docker_cli import run_docker
from ..waiting import eventually
from .conftest import Witness, folder
from .ecr_services import Ecr
from .own_servers import MIRROR, PORT, PROXY, serving


@dataclass
class Configured(Witness):
    """A schedulable manager and a worker, with the requests that their mirror and proxy received."""

    mirrored: list[str]
    proxied: list[str]


@pytest.fixture(scope="module")
def configured(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Configured]:
    certificate, key = self_signed(tmp_path_factory.mktemp("mirror"), MIRROR)
    keys = {
        "managers": 1,
        "ecr": True,
        "managersSchedulable": True,
        "workers": [{"name": "general", "min": 1, "max": 1, "instanceTypes": ["t3.small"]}],
        "registry": {"mirror": f"https://{MIRROR}", "ca": certificate.read_text()},
        "engine": {
            "logDriver": "local",
            "logOptions": {"max-size": "2m"},
            "proxy": f"http://{PROXY}:{PORT}",
            "noProxy": [MIRROR, REGISTRY_ADDRESS, ".amazonaws.com"],
        },
    }
    with folder() as directory:
        lab = Lab(directory)
        lab.start()
        with serving(lab, MIRROR, (certificate, key)) as mirrored, serving(lab, PROXY) as proxied:
            lab.up({"quorate:survive": "none"} | {f"quorate:{k}": json.dumps(v) for k, v in keys.items()})
            lab.image("library/busybox")
            yield Configured(lab, mirrored, proxied)


def test_docker_hub_images_use_the_mirror_and_containers_use_the_log_driver(
    configured: Configured,
) -> None:
    (worker,) = configured.engines("worker")

    container = configured.docker(worker, "create", "busybox", "true")

    assert "/v2/library/busybox/manifests/latest" in configured.mirrored
    logs = engine_api.ask(worker, f"/containers/{container}/json")["HostConfig"]["LogConfig"]
    assert logs == {"Type": "local", "Config": {"max-size": "2m"}}


def test_pulls_from_other_registries_use_the_proxy_but_swarm_traffic_does_not(configured: Configured) -> None:
    (worker,) = configured.engines("worker")

    assert run_docker(worker, "pull", "203.0.113.9/app").returncode != 0

    # The worker has joined although this proxy forwards nothing.
    assert set(configured.proxied) == {"203.0.113.9:443"}


def test_every_engine_is_configured_before_its_first_start(configured: Configured) -> None:
    for host in configured.lab.hosts():
        log = (configured.lab.names.hosts / host.instance_id / "log/engine.log").read_text()
        assert log.count('msg="Starting up"') == 1
        assert engine_api.ask(str(host.docker_host), "/info")["LoggingDriver"] == "local"


def test_an_ecr_service_keeps_its_task_and_can_pull_after_its_first_login_expires(
    configured: Configured,
) -> None:
    # Create a service without a login, on one of two nodes.
    ecr = Ecr(configured, token_seconds=10)
    image = ecr.image("team/app")
    ecr.create("app", image)
    eventually(lambda: ecr.tasks("app") and ecr.update_state("app") != "updating")
    ((task, node),) = eventually(lambda: ecr.tasks("app")).items()
    before = ecr.service("app")["Spec"]

    # Let every existing token expire.
    ecr.wait_until_present_tokens_end()

    # The service is unchanged.
    assert ecr.tasks("app") == {task: node} and ecr.service("app")["Spec"] == before
    # The other node does not have the image yet, and can pull it.
    assert sum(ecr.has(engine, image) for engine in configured.engines()) == 1
    configured.docker(configured.manager(), "node", "update", "--availability", "drain", node)
    eventually(lambda: set(ecr.tasks("app").values()) - {node})
    assert all(ecr.has(engine, image) for engine in configured.engines())
    configured.docker(configured.manager(), "node", "update", "--availability", "active", node)


@pytest.mark.part("operations")
@pytest.mark.parametrize("driver", LOG_OPTIONS)
def test_the_engine_accepts_every_log_option_that_a_stack_may_set(
    configured: Configured, driver: str
) -> None:
    (worker,) = configured.engines("worker")
    configured.docker(worker, "create", "busybox", "true")  # pulls it, the first time
    needed = {"gelf": {"gelf-address": "udp://127.0.0.1:1"}, "awslogs": {"awslogs-group": "g"}}.get(
        driver, {}
    )

    def unknown(option: str) -> bool:
        logs = {"LogConfig": {"Type": driver, "Config": {option: "1"} | needed}}
        try:
            engine.remove_container(engine.create_container("busybox", "true", host_config=logs))
        except APIError as refusal:
            return "unknown log opt" in str(refusal)
        return False

    with APIClient(worker, version="auto") as engine:
        assert [option for option in (*LOG_OPTIONS[driver], "made-up") if unknown(option)] == ["made-up"]


@pytest.mark.part("operations")
def test_the_engine_starts_a_container_with_exactly_the_log_values_that_a_stack_may_set(configured):
    (worker,) = configured.engines("worker")
    configured.docker(worker, "create", "busybox", "true")  # pulls it, the first time

    def starts(driver, options):
        logs = {"LogConfig": {"Type": driver, "Config": options}, "AutoRemove": True, "NetworkMode": "none"}
        try:
            engine.start(engine.create_container("busybox", "true", host_config=logs))
        except APIError:
            return False
        return True

    with APIClient(worker, version="auto") as engine:
        assert [case for case in GOOD_LOG_OPTIONS if not starts(*case)] == []
        assert [case for case in BAD_LOG_OPTIONS if starts(*case[:2])] == []
