"""`init` routes each public service, and its advice gives a working release when it is followed."""

import io
import json
import re

import pytest

from quorate.app.init.decisions import Target
from quorate.app.init.selection import select_files
from quorate.app.prepare.overlay_review import overlay_warnings
from quorate.cli.app import init
from quorate.errors import UsageError

from ....memory_swarm.cluster import service
from ..projects import write

pytestmark = pytest.mark.usefixtures("real_compose")
TARGET = Target("memory", "us-east-1", zones=3, efs=True, domain="example.com")
WEB = {"build": ".", "ports": ["3000:3000"]}
CLUSTER = ("init", ".", "--cluster=memory", "--region=us-east-1")
TWO_SITES = {
    "web": service(
        "1", "serve 200", ports=["3000:8000"], environment={"VERSION": "1", "API": "http://localhost:8000"}
    ),
    "api": service("2", "serve 200", ports=["8000:8000"]),
}


def plan(root, services, files=None, public=("web", 3000), target=TARGET, **options):
    compose = json.dumps({"services": services, "volumes": {"data": {}}})
    write(root, {"compose.yaml": compose, "Dockerfile": "FROM busybox\nCOPY . /app\n", **(files or {})})
    return init.prepare_overlay(root, target, "shop", public=public, **options)


def warnings(overlay):
    return "\n".join(overlay_warnings(overlay))


@pytest.mark.slow
def test_each_public_service_gets_its_own_host_in_each_environment(shop, site, monkeypatch):
    monkeypatch.setattr(init, "find_target", lambda *_: ())
    monkeypatch.setattr(init, "RequestTable", lambda: shop.table)
    monkeypatch.setattr(
        "quorate.app.init.target.certificate_domains", lambda *_: ("*.example.com", "example.com")
    )
    write(shop.folder, {"compose.yaml": json.dumps({"services": TWO_SITES})})

    result = shop.succeed(*CLUSTER, "--public=web:1", "--public=api:8000", "--public=web:8000")
    shop.succeed("deploy")
    shop.succeed("deploy", "--env=staging")

    assert "set API of web to `https://api-shop.example.com`" in result.output
    for stack in ("shop", "shop-staging"):
        assert site.responses(f"{stack}.example.com") == {(200, "1")}
        assert site.responses(f"api-{stack}.example.com") == {(200, "2")}


def test_a_service_that_stays_unrouted_is_named(tmp_path):
    options = {"target": Target("memory", "us-east-1"), "also_public": {"api": 8000}}
    overlay = plan(tmp_path, TWO_SITES, **options)
    assert re.search("(?s)api is not public.*wildcard.*reaches api only.*If browsers", warnings(overlay))
    write(tmp_path, overlay.new_files)
    assert "api is not public" in warnings(plan(tmp_path, TWO_SITES, **options))


def test_the_sites_port_is_found_under_any_name_and_in_build_arguments(tmp_path):
    environment = {
        "SHOP_HOST__NAME": "localhost:3000",
        "CORS_ORIGINS": "http://localhost:3000,http://localhost:5173",
        "SERVER_NAME": "localhost",
        "ADDR": "0.0.0.0:3000",
        "AGENT": "localhost:8125",
    }
    build = {"context": ".", "args": {"VITE_API_URL": "http://localhost:3000/api"}}
    text = warnings(plan(tmp_path, {"web": WEB | {"build": build, "environment": environment}}))
    assert "SHOP_HOST__NAME of web to `shop.example.com`" in text
    assert "CORS_ORIGINS of web to `https://shop.example.com," in text
    assert "`https://shop.example.com/api` under `build.args`" in text
    assert "SERVER_NAME is localhost" in text
    assert not re.search("ADDR|AGENT", text)


def test_a_published_port_identifies_a_database_without_showing_its_password(tmp_path):
    services = {
        "web": WEB | {"env_file": [".env"]},
        "db": {"image": "postgres:17", "env_file": [".env"], "ports": ["5433:5432"]},
    }
    dotenv = "DATABASE_URL=postgres://postgres:otter@localhost:5433/postgres\nREDIS_HOST=127.0.0.1\n"
    text = warnings(plan(tmp_path, services, {".env": dotenv}))
    assert "`db:5432` in DATABASE_URL of web" in text
    assert "REDIS_HOST is 127.0.0.1" in text
    assert "otter" not in text


def follow_advice(shop, services):
    """Apply each printed step, with a new value for each variable, and deploy."""
    shop.write(services)
    findings = shop.run("deploy", "--check", "--json").document["findings"]
    for remedy in (found["remedy"] for found in findings if found["code"] == "sample-secret"):
        for places, reference in re.findall(r"set (.*?) to (\$\{\w+\})", remedy):
            for name, users in re.findall(r"(\w+) of (\w+(?:, \w+)*)", places):
                for user in users.split(", "):
                    services[user]["environment"][name] = reference
        name = re.search(r"variables set (\w+)", remedy)[1]
        shop.succeed("variables", "set", f"{name}=9f2c41d07be8{name}")
    assert "sample-secret" not in shop.given(services, "--json").output
    return shop.environment("shop_web")


def test_advice_keeps_separate_variables_with_one_value_apart(shop):
    database = {"POSTGRES_PASSWORD": "${POSTGRES_PASSWORD:-shop}"}
    services = {
        "web": service(environment=database | {"RABBITMQ_PASS": "${RABBITMQ_PASS:-shop}"}),
        "db": service(environment=database),
        "queue": service(environment={"RABBITMQ_DEFAULT_PASS": "${RABBITMQ_PASS:-shop}"}),
    }
    web = follow_advice(shop, services)
    assert web["POSTGRES_PASSWORD"] == shop.environment("shop_db")["POSTGRES_PASSWORD"]
    assert web["RABBITMQ_PASS"] == shop.environment("shop_queue")["RABBITMQ_DEFAULT_PASS"]
    assert web["POSTGRES_PASSWORD"] != web["RABBITMQ_PASS"]


def test_advice_replaces_a_clients_equal_password_but_not_another_servers(tmp_path):
    services = {
        "web": WEB | {"environment": {"DB_PASS": "${DB_PASS:-shop}"}},
        "db": {"image": "postgres:17", "environment": {"POSTGRES_PASSWORD": "${POSTGRES_PASSWORD:-shop}"}},
        "queue": {"image": "rabbitmq:4", "environment": {"RABBITMQ_DEFAULT_PASS": "${RABBITMQ_PASS:-shop}"}},
    }
    text = warnings(plan(tmp_path, services))
    (command,) = re.findall(r"`value=[^`]*`", text)
    assert set(re.findall(r"variables set (\w+)", command)) == {"POSTGRES_PASSWORD", "DB_PASS"}
    assert "${" not in text


def test_advice_replaces_a_password_that_a_named_env_file_defines_and_uses(shop):
    write(shop.folder, {"app.env": "POSTGRES_PASSWORD=changeme\nURL=postgres://a:${POSTGRES_PASSWORD}@db\n"})
    shop.write({"web": service()})
    shop.succeed("variables", "set", "MODE=stored")
    web = follow_advice(shop, {name: service(env_file=["app.env"]) for name in ("web", "db")})
    assert web["URL"] == f"postgres://a:{shop.environment('shop_db')['POSTGRES_PASSWORD']}@db"


@pytest.mark.parametrize("answer", ["", "y"])
def test_redis_loses_its_volume_only_with_consent(shop, monkeypatch, capsys, answer):
    terminal = io.StringIO(f"{answer}\n")
    terminal.isatty = lambda: True
    with monkeypatch.context() as patch:
        patch.setattr("sys.stdin", terminal)
        overlay = plan(shop.folder, {"redis": {"image": "redis:7", "volumes": ["data:/data"]}}, public=None)
    assert "queues and sessions" in capsys.readouterr().err
    assert overlay.decisions.storage == ({} if answer else {"data": "durable"})
    if answer:
        write(shop.folder, overlay.new_files)
        assert "shop_data" not in shop.succeed("deploy", "--check", "--json").output


def test_data_import_is_not_recommended_for_mysql(tmp_path):
    overlay = plan(tmp_path, {"web": WEB, "db": {"image": "mysql:8.4", "volumes": ["data:/var/lib/mysql"]}})
    assert "data import" not in str(overlay.summary)
    assert "own client for these volumes: data" in overlay.summary[-1]


def test_a_dotenv_in_the_image_is_reported_with_its_values(tmp_path):
    text = warnings(
        plan(tmp_path, {"web": WEB}, {".env": "JWT_SECRET=secret\nAPP_URL=http://localhost:3000"})
    )
    assert re.search("(?s)would contain your .env.*APP_URL.*JWT_SECRET is a placeholder", text)


@pytest.mark.parametrize(("path", "warns"), [("/app", True), ("/app/uploads", False)])
def test_a_volume_over_the_images_code_is_reported(tmp_path, path, warns):
    services = {
        "web": WEB | {"volumes": [f"data:{path}"]},
        "nginx": {"image": "nginx", "volumes": ["data:/www:ro"]},
    }
    assert ("volume data hides" in warnings(plan(tmp_path, services))) is warns


def test_a_compose_file_in_a_subdirectory_is_suggested(tmp_path):
    write(tmp_path, {"docker/docker-compose.yml": "services: {}"})
    with pytest.raises(UsageError, match=r"`-f docker/docker-compose\.yml`"):
        select_files(tmp_path)
