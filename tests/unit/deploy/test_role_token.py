"""Services with a role get the token file, but are never restarted only for it."""

import base64

import pytest

from quorate.deploy.read import specs as read_specs
from quorate.deploy.read.role_token import with_token_files
from quorate.deploy.stack_specs import StackSpecs, container_of, with_container

from ...memory_swarm.cluster import service
from .role_specs import expanded, spec

VARIABLE = "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"
WANTED = with_container(expanded(spec()), {"Image": "api:2"})


def planned(wanted, live=None, stack="shop"):
    return with_token_files(stack, StackSpecs({"shop_api": wanted}), {"shop_api": live} if live else {})


@pytest.mark.parametrize("stack", ["shop", "s" * 58])
def test_a_new_service_with_a_role_gets_the_token_in_a_config_of_its_stack(stack):
    specs = planned(WANTED, stack=stack)
    container = container_of(specs.services["shop_api"])
    (reference,) = container["Configs"]
    config = specs.objects["config"][reference["ConfigName"]]

    assert f"{VARIABLE}={reference['File']['Name']}" in container["Env"]
    assert reference["ConfigID"], "the engine's check rejects a reference without an ID"
    assert base64.b64decode(config["Data"]) == b"quorate" and len(config["Name"]) <= 64
    assert config["Labels"] == {"com.docker.stack.namespace": stack}


def test_a_running_service_gets_the_token_file_only_with_a_new_release_and_then_keeps_it():
    assert planned(WANTED, live=WANTED) == StackSpecs({"shop_api": WANTED})

    updated = planned(WANTED, live=with_container(WANTED, {"Image": "api:1"}))
    assert updated == planned(WANTED) == planned(WANTED, live=updated.services["shop_api"])


def test_a_change_of_environment_also_brings_the_token_file():
    assert planned(WANTED, live=with_container(WANTED, {"Env": ["MODE=old"]})) == planned(WANTED)


@pytest.mark.parametrize(
    "given",
    [
        spec(None),
        expanded(spec(env=[f"{VARIABLE}=/own"])),
        expanded(spec(env=["AWS_CONTAINER_AUTHORIZATION_TOKEN=own"])),
    ],
)
def test_a_service_without_a_role_or_with_its_own_token_gets_none(given):
    assert planned(given) == StackSpecs({"shop_api": given})


def test_deploy_leaves_a_service_of_0_3_0_running_and_mounts_the_token_with_its_next_release(
    cluster, monkeypatch
):
    def deploy(version):
        file = cluster.file({"api": service(version, deploy={"labels": {"quorate.aws-role": "uploads"}})})
        result = cluster.deploy(file, "--force", "--allow", "image-digest-kept")
        assert result.code == 0, result.output
        return len(cluster.runs("shop_api")), "shop_quorate-role-token" in cluster.names("config")

    with monkeypatch.context() as older:
        older.setattr(read_specs, "with_token_files", lambda _stack, specs, _current: specs)
        deploy("1")

    cluster.swarm.registry.error = (429, "toomanyrequests")
    assert deploy("1") == (1, False), "a failed lookup of the image's digest is no new release"

    cluster.swarm.registry.error = None
    assert [deploy("1"), deploy("2"), deploy("2")] == [(1, False), (2, True), (2, True)]
