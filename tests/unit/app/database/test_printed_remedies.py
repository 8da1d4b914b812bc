"""A refusal of a first release costs one printed command or line, in whichever order they are applied."""

import re

import pytest

from ....memory_swarm.cluster import service
from ....memory_swarm.site import routed
from ..printed_commands import run_printed
from ..projects import write
from .managed_databases import _databases, services

__all__ = ["_databases"]
pytestmark = pytest.mark.needs("openssl")
SAMPLE = "DEBUG=1\nSECRET_KEY=changeme\nPOSTGRES_PASSWORD=postgres\nDB_PASSWORD=postgres\nOTHER=kept\n"


def remedies(shop, *options):
    codes = {"debug-mode", "sample-secret", "database-password-short", "variable-missing", "variable-unset"}
    findings = shop.run("deploy", "--check", "--json", *options).document["findings"]
    return [finding["remedy"] for finding in findings if finding["code"] in codes]


@pytest.mark.slow
@pytest.mark.parametrize("order", [list, reversed])
def test_the_commands_keep_a_client_with_its_servers_password(shop, site, order):
    shop.write({"db": service(image="redis:7", env_file=".env"), "web": routed(env_file=".env")})
    write(shop.folder, {".env": SAMPLE})

    for remedy in order(remedies(shop)):
        run_printed(shop, remedy)
    shop.succeed("deploy")

    web = shop.environment("shop_web")
    assert web["DB_PASSWORD"] == shop.environment("shop_db")["POSTGRES_PASSWORD"] != "postgres"
    assert (web["DEBUG"], web["OTHER"]) == ("0", "kept")


@pytest.mark.slow
@pytest.mark.parametrize("order", [list, reversed])
def test_the_command_for_a_short_rds_password_also_changes_the_clients(shop, site, order):
    shop.write(services(POSTGRES_PASSWORD="${POSTGRES_PASSWORD}") | {"web": routed(env_file=".env")})
    write(shop.folder, {".env": SAMPLE})

    for remedy in order(remedies(shop)):
        run_printed(shop, remedy)
    shop.succeed("deploy")

    web = shop.environment("shop_web")
    assert web["DB_PASSWORD"] == web["POSTGRES_PASSWORD"] != "postgres"


@pytest.mark.parametrize(
    ("ports", "is_refused"), [("!reset []", False), ('["5432:5432"]', True), (None, False)]
)
def test_only_a_port_on_the_cluster_exposes_a_databases_password(shop, ports, is_refused):
    database = service(
        image="postgres:17", environment={"POSTGRES_PASSWORD": "postgres"}, ports=["5432:5432"]
    )
    shop.write({"db": database})
    if ports:
        write(shop.folder, {"compose.quorate.staging.yaml": f"services: {{db: {{ports: {ports}}}}}"})

    (remedy,) = remedies(shop, "--env=staging")

    assert ("--allow sample-secret" in remedy) == is_refused


def test_a_secret_in_an_untracked_env_file_is_replaced_there(shop, site):
    shop.write({"web": routed(env_file=".env.prod")})
    write(shop.folder, {".env.prod": "SECRET_KEY=change_me\n"})

    (remedy,) = remedies(shop)

    assert re.search("set SECRET_KEY in .env.prod to one new value", remedy) and "variables set" not in remedy
    write(shop.folder, {".env.prod": "SECRET_KEY=9f2c41d07be85a36c1f04e7d\n"})
    shop.succeed("deploy")


@pytest.mark.slow
def test_one_command_gives_a_new_environment_its_missing_variable(shop, site):
    shop.write({"web": routed(environment={"SECRET_KEY": "${SECRET_KEY}"})})
    shop.succeed("variables", "set", "SECRET_KEY=9f2c41d07be85a36c1f04e7d")

    (remedy,) = remedies(shop, "--env=staging")
    run_printed(shop, remedy, typed="5d1c0b7e94aa3f6281c7d0e5")

    shop.succeed("deploy", "--env=staging")


def test_storing_a_login_keeps_the_variables_of_dotenv(shop, site):
    shop.write({"web": routed(env_file=".env")})
    overlay = "services: {web: {deploy: {labels: {quorate.auth: SITE_LOGIN}}}}"
    write(shop.folder, {".env": "OTHER=kept\n", "compose.quorate.staging.yaml": overlay})

    (remedy,) = remedies(shop, "--env=staging")
    run_printed(shop, remedy, typed="team:password")

    shop.succeed("deploy", "--env=staging")
    assert shop.environment("shop-staging_web")["OTHER"] == "kept"
