"""An environment never writes to the main environment's hosted database by default."""

import pytest

from quorate.app.prepare import steps

from ....memory_swarm.cluster import service
from ..release_services import MIGRATED

LIVE = "postgres://shop:Vq3x8LmT0aZr71Kd@live.db.example.net:5432/shop"


@pytest.fixture(autouse=True)
def _open_ports(monkeypatch):
    """The in-memory cluster has no security groups."""
    monkeypatch.setattr(steps, "check_outbound", lambda _: ())


def services():
    keys = {"environment": {"DATABASE_URL": "${DATABASE_URL}"}}
    return {"migrate": service("1", "true", **keys), "web": service(depends_on=MIGRATED, **keys)}


def staging_tasks_with(shop, url):
    tasks = (task for task in shop.swarm.history if task.name.startswith("shop-staging_"))
    return sorted(task.name for task in tasks if task.env.get("DATABASE_URL") == url)


def test_staging_does_not_migrate_the_database_in_the_shared_dotenv(shop, site):
    (shop.folder / ".env").write_text(f"DATABASE_URL={LIVE}\n")
    shop.given(services())

    result = shop.run("deploy", "--env=staging")

    assert staging_tasks_with(shop, LIVE) == [], result.output


def test_staging_does_not_migrate_the_database_of_copied_variables(shop, site):
    shop.write(services())
    shop.succeed("variables", "set", f"DATABASE_URL={LIVE}")
    shop.succeed("deploy")

    shop.run("variables", "copy", "--from=shop", "--env=staging")
    result = shop.run("deploy", "--env=staging")

    assert staging_tasks_with(shop, LIVE) == [], result.output


def test_an_equal_address_of_the_stacks_own_service_needs_no_consent(shop, site):
    own = "postgres://shop:Vq3x8LmT0aZr71Kd@db:5432/shop"
    (shop.folder / ".env").write_text(f"DATABASE_URL={own}\n")
    shop.given({**services(), "db": service()})

    shop.succeed("deploy", "--env=staging")


@pytest.mark.parametrize(("name", "value"), [("DATABASE_URL", LIVE), ("DB_HOST", "live.db.example.net")])
def test_the_printed_line_shares_a_literal_server_without_showing_it(shop, name, value):
    shop.write({"web": service(environment={name: value})})

    refused = shop.run("deploy", "--env=staging")

    assert refused.code == 1 and "live.db" not in refused.output
    line = f"x-quorate: {{shares: [{name}]}}"
    assert f"`{line}`" in refused.output
    (shop.folder / "compose.quorate.staging.yaml").write_text(line)
    shop.succeed("deploy", "--env=staging")


def test_an_environments_own_server_and_a_shared_web_address_need_no_consent(shop):
    (shop.folder / ".env").write_text(f"DATABASE_URL={LIVE}\n")
    shop.given({"web": service(environment={"DB": "${DATABASE_URL}", "API": "https://api.example.net"})})
    shop.succeed("variables", "set", f"DATABASE_URL={LIVE.replace('live', 'test')}", "--env=staging")

    shop.succeed("deploy", "--env=staging")


@pytest.mark.parametrize("is_literal", [False, True])
@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("ConnectionStrings__Default", "Host={};Database=shop;Password=Vq3x8LmT"),
        ("ConnectionStrings__Default", "User ID=shop;Data Source=tcp:{},1433"),
        ("DSN", "user=shop host={} dbname=shop"),
        ("DSN", "host='{}' dbname=shop"),
        ("DSN", "postgresql:///shop?host={}&user=shop"),
        ("DSN", "shop:Vq3x8LmT@tcp({}:3306)/shop"),
        ("database__connection__host", "{}"),
        ("RDS_HOSTNAME", "{}"),
    ],
)
def test_a_server_is_recognized_without_a_url(shop, name, value, is_literal):
    value = value.format("live.db.example.net")
    (shop.folder / ".env").write_text("" if is_literal else f'{name}="{value}"\n')
    shop.write({"web": service(environment={name: value if is_literal else f"${{{name}}}"})})

    refused = shop.run("deploy", "--check", "--env=staging")

    assert refused.code == 1 and f"shares: [{name}]" in refused.output
    assert "live.db" not in refused.output and "Vq3x8LmT" not in refused.output


def test_a_sqlite_file_in_a_connection_string_is_no_server(shop):
    shop.write(
        {"web": service(environment={"ConnectionStrings__Default": "Data Source=app.db;Cache=Shared"})}
    )

    shop.succeed("deploy", "--check", "--env=staging")
