"""A first release does not start a site with a secret that anyone can know."""

import re
import shlex

import pytest

from quorate.app.application import find_application
from quorate.app.checks.before_cluster import require_safe_values
from quorate.app.variables.store import StoredVariables
from quorate.errors import Failed

from ....memory_swarm.cluster import service
from ....memory_swarm.site import routed
from .managed_databases import _databases, services

__all__ = ["_databases"]


def values_of(shop, name):
    return {task.env.get(name) for task in shop.swarm.history}


def test_a_public_site_does_not_start_with_a_placeholder_key(shop, site):
    shop.release({"web": routed(environment={"SECRET_KEY": "${SECRET_KEY:-changeme}"})})

    assert "changeme" not in values_of(shop, "SECRET_KEY")


def test_a_short_password_does_not_reach_rds(shop, site):
    result = shop.release(services(POSTGRES_PASSWORD="shop"))

    assert result.code == 1
    assert "needs its old key: to keep the value, pass --allow database-password-short" in result.output


@pytest.mark.parametrize("name", ["DB_PASSWORD", "SPRING_DATASOURCE_PASSWORD"])
def test_the_password_of_an_unpublished_database_container_is_accepted(shop, name):
    database = service(image="postgres:17", environment={"POSTGRES_PASSWORD": "postgres"})
    shop.write({"db": database, "web": service(environment={name: "postgres"})})

    assert "--allow sample-secret" not in shop.run("deploy", "--check").output


@pytest.mark.slow
@pytest.mark.parametrize("line", ["DEBUG=True", "APP_URL=http://localhost:8000"])
def test_one_printed_command_corrects_a_value_from_dotenv(shop, site, line):
    shop.write({"web": routed(env_file=".env")})
    (shop.folder / ".env").write_text(f"{line}\nOTHER=kept\n")

    refused = shop.run("deploy")
    assert refused.code == 1
    for command in re.search(r"`(quorate [^`]* && [^`]*)`", refused.output)[1].split(" && "):
        shop.succeed(*shlex.split(command)[1:])

    shop.succeed("deploy")
    assert shop.environment("shop_web")["OTHER"] == "kept"


def test_a_placeholder_is_refused_before_a_cluster_exists(shop, monkeypatch):
    class EmptyStore:
        def __init__(self, table, application):
            self.read = StoredVariables

    monkeypatch.setattr("quorate.app.checks.before_cluster.VariableStore", EmptyStore)
    shop.write({"web": routed(environment={"SECRET_KEY": "${SECRET_KEY:-changeme}"})})
    application = find_application(start=shop.folder)

    with pytest.raises(Failed, match=r"variables set SECRET_KEY.*old key"):
        require_safe_values(application, table=None, allowed=[])
    require_safe_values(application, table=None, allowed=["sample-secret"])


def test_a_running_site_keeps_its_key_and_can_still_be_released(shop, site):
    def web(version):
        return {"web": routed(environment={"VERSION": version, "SECRET_KEY": "changeme"})}

    shop.given(web("1"), "--allow=sample-secret")

    shop.given(web("2"))

    assert shop.environment("shop_web")["SECRET_KEY"] == "changeme"


def is_refused(shop, code):
    result = shop.run("deploy", "--check")
    return result.code == 1 and f"--allow {code}" in result.output


def test_a_literal_key_from_the_repository_is_refused(shop, site):
    shop.write({"web": routed(environment={"JWT_SECRET": "k9Zp41xQw7Lm02Rt"})})

    assert is_refused(shop, "sample-secret")


def test_a_public_pgadmin_may_not_share_a_private_databases_placeholder(shop, site):
    database = service(image="postgres:17", environment={"POSTGRES_PASSWORD": "postgres"})
    shop.write({"db": database, "admin": routed(environment={"PGADMIN_DEFAULT_PASSWORD": "postgres"})})

    assert is_refused(shop, "sample-secret")


def test_a_shared_env_file_does_not_exempt_a_public_servers_password(shop, site):
    public = routed(image="rabbitmq:4", env_file=".env")
    shop.write({"db": service(image="postgres:17", env_file=".env"), "queue": public})
    (shop.folder / ".env").write_text("RABBITMQ_DEFAULT_PASS=changeme\n")

    assert is_refused(shop, "sample-secret")


@pytest.mark.parametrize("value", ["True", "On"])
def test_a_debug_mode_behind_a_proxy_is_refused(shop, site, value):
    shop.write({"proxy": routed(image="nginx:1", depends_on=["web"]), "web": service(env_file=".env")})
    (shop.folder / ".env").write_text(f"DEBUG={value}\n")

    assert is_refused(shop, "debug-mode")


def test_the_data_of_a_removed_stack_keeps_its_key(shop, site):
    web = {"web": service(environment={"SECRET_KEY": "changeme"}, volumes=["data:/data"])}
    local_volume = ("--allow=not-pinned", "--allow=storage-undecided")
    shop.given(web, "--allow=sample-secret", *local_volume, volumes={"data": {}})
    shop.succeed("remove", "--yes")

    shop.succeed("deploy", *local_volume)
