"""Reports about environments and manual changes name shared access, and show no secret."""

from copy import deepcopy
from pathlib import Path

from ....memory_swarm.cluster import service


def test_a_role_from_the_shared_dotenv_is_inherited(shop, monkeypatch):
    def warns():
        return "inherited-access" in shop.run("deploy", "--check", "--json", "--env=staging").stdout

    shop.write({"web": service(deploy={"labels": ["quorate.aws-role=${ROLE}"]})})
    Path(".env").write_text("ROLE=production\n")
    assert warns()

    with monkeypatch.context() as shell:
        shell.setenv("ROLE", "staging")
        assert not warns()
    shop.succeed("variables", "set", "ROLE=staging", "--env=staging")
    assert not warns()


def test_a_reverted_variable_is_reported_without_its_value(shop):
    shop.given({"web": service()})
    live = shop.engine.service("shop_web")
    spec = deepcopy(live.spec)
    spec["TaskTemplate"]["ContainerSpec"]["Env"].append("PAYMENTS=otter-lantern")
    shop.swarm._update_service(live.id, live.version, spec, "")
    shop.sleep(60)

    for options in (["--check", "--json"], []):
        output = shop.succeed("deploy", *options).output
        assert "setting-reverted" in output
        assert "otter" not in output
