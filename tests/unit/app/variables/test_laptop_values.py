"""A local address and a sample secret get a warning with a remedy that works. Sound values get none."""

import json
import re
import shlex
import subprocess

import pytest

from quorate.app.checks.laptop_values import init_findings
from quorate.app.variables.own_address import public_value
from quorate.app.variables.sample_secrets import generator, holds_secret, is_placeholder

from ....memory_swarm.cluster import service
from ....memory_swarm.site import HOST, routed
from ..projects import write

URL = f"https://{HOST}"
RANDOM = "9f2c41d07be85a36c1f04e7d"


@pytest.mark.parametrize(
    ("setting", "right"),
    [
        ("BASE_URL=http://localhost:3000", URL),
        ("SHOP_SITE_URL=https://localhost:8443", URL),
        ("SITE_ROOT=http://127.0.0.1:8000/", f"{URL}/"),
        ("NEXTAUTH_URL=http://localhost:8000/api/auth", f"{URL}/api/auth"),
        (f"HOOK_URL=http://localhost:8000/{RANDOM}", f"{URL}/PATH"),
        ("SOCKET_URL=ws://app.localhost:8000", f"wss://{HOST}"),
        ("DEFAULT_DOMAIN=localhost:8000", HOST),
        ("DEFAULT_DOMAIN=0.0.0.0:8000", HOST),
        ("PHX_HOST=localhost", HOST),
        ("ALLOWED_HOSTS=localhost,127.0.0.1,web", f"{HOST},localhost,127.0.0.1,web"),
        ("DJANGO_ALLOWED_HOSTS=localhost [::1]", f"{HOST} localhost [::1]"),
        ('CSRF_TRUSTED_ORIGINS=["http://localhost"]', f'["{URL}", "http://localhost"]'),
        ("ALLOWED_HOSTS=localhost,.example.com", None),
        ("ALLOWED_HOSTS=localhost,*", None),
        ("BASE_URL=https://localhost.example.com", None),
        ("OLLAMA_BASE_URL=http://localhost:11434", None),
        ("HEALTHCHECK_URL=http://localhost:8000/up", None),
        ("DATABASE_URL=postgres://a:b@localhost/c", None),
        ("HOST=0.0.0.0", None),
        ("DB_HOST=localhost", None),
    ],
)
def test_only_the_sites_own_local_address_is_corrected(setting, right):
    assert public_value(*setting.split("="), URL, {8000}) == right


@pytest.mark.parametrize(
    "value", ["admin", "CHANGE_ME", "notsecretkey", "my-super-secret", "---", "<a key>", "password123"]
)
def test_a_placeholder_is_recognized(value):
    assert is_placeholder(value)


@pytest.mark.parametrize("value", [RANDOM, f"sk_test_{RANDOM}", "secret-otter-lamp-violin"])
def test_a_sound_secret_is_no_placeholder(value):
    assert not is_placeholder(value)


@pytest.mark.parametrize(
    "setting",
    ["ALLOW_EMPTY_PASSWORD=yes", "SECRET_KEY=/run/secrets/a", "CACHE_KEY=test", "NEXT_PUBLIC_API_KEY=test"],
)
def test_a_switch_a_path_or_a_public_key_is_no_secret(setting):
    assert not holds_secret(*setting.split("="))


def test_no_random_value_is_suggested_for_another_partys_secret():
    assert not any(map(generator, ["SMTP_PASSWORD", "OIDC_CLIENT_SECRET", "GITHUB_TOKEN"]))


def test_committed_values_are_reported_and_a_database_keeps_one_password(tmp_path, real_compose):
    compose = f"""\
services:
  db: {{image: "postgres:17", environment: [POSTGRES_PASSWORD=shop1]}}
  web:
    image: web
    env_file: [.env, tracked.env]
    environment:
      DB_PASS: shop1
      DB_URL: postgres://shop:shop1@db
      DEFAULT_SECRET: ${{UNSET_SECRET:-{RANDOM}}}
      OWN_SECRET: ${{OWN_SECRET:-changeme}}
"""
    files = {
        "compose.yaml": compose,
        ".env": f"COPIED_SECRET={RANDOM}\nOWN_SECRET={RANDOM}a\n",
        ".env.example": f"COPIED_SECRET={RANDOM}\nOWN_SECRET={RANDOM}\n",
        "tracked.env": f"TRACKED_SECRET={RANDOM}\n",
    }
    write(tmp_path, files)
    for command in ("git init -q", "git add tracked.env"):
        subprocess.run(command.split(), cwd=tmp_path, check=True)

    findings = init_findings(tmp_path, [tmp_path / "compose.yaml"], "shop", URL)

    messages = {finding.cause.split()[0]: finding.message for finding in findings}
    assert messages.keys() == {"POSTGRES_PASSWORD", "COPIED_SECRET", "UNSET_SECRET", "TRACKED_SECRET"}
    assert re.search("DB_PASS of web to .*import .env.*DB_URL of web", messages["POSTGRES_PASSWORD"])
    assert not re.search(f"shop1|{RANDOM}", str(messages))


def test_the_remedies_keep_each_client_with_its_servers_password(tmp_path, real_compose):
    compose = """\
services:
  cache: {image: redis, environment: [REDIS_PASSWORD=otter]}
  queue: {image: redis, environment: [REDIS_PASSWORD=violin]}
  search: {image: meilisearch, environment: [MEILI_MASTER_KEY=changeme]}
  web:
    image: web
    environment: [CACHE_PASS=otter, REDIS_PASSWORD=violin, MEILI_API_KEY=changeme, SECRET_KEY=changeme]
"""
    write(tmp_path, {"compose.yaml": compose})

    findings = init_findings(tmp_path, [tmp_path / "compose.yaml"], "shop", URL)

    assert dict(re.search(r"set (.*) to \$\{(\w+)", found.remedy).groups() for found in findings) == {
        "REDIS_PASSWORD of cache and CACHE_PASS of web": "REDIS_PASSWORD",
        "REDIS_PASSWORD of queue, web": "QUEUE_REDIS_PASSWORD",
        "MEILI_MASTER_KEY of search and MEILI_API_KEY of web": "MEILI_MASTER_KEY",
        "SECRET_KEY of web": "SECRET_KEY",
    }


@pytest.mark.parametrize(
    ("server", "client", "ending"),
    [
        ({"POSTGRES_PASSWORD": ""}, {"POSTGRES_PASSWORD": ""}, "is empty.* of db, web to .*`"),
        ({"POSTGRES_PASSWORD": "", "POSTGRES_HOST_AUTH_METHOD": "trust"}, {"SMTP_PASSWORD": ""}, "^"),
        ({"POSTGRES_PASSWORD": "postgres"}, {}, "each client, whose image may have the old one"),
    ],
)
def test_an_empty_or_implied_database_password_is_explained(tmp_path, real_compose, server, client, ending):
    services = {"db": {"image": "postgres:17", "environment": server}, "web": service(environment=client)}
    write(tmp_path, {"compose.yaml": json.dumps({"services": services})})

    findings = init_findings(tmp_path, [tmp_path / "compose.yaml"], "shop", URL)

    assert re.search(f"{ending}$", "".join(finding.message for finding in findings))


def remedies(result, code):
    findings = result.document["findings"]
    return {found["cause"].split()[0]: found["remedy"] for found in findings if found["code"] == code}


@pytest.mark.slow
def test_the_printed_commands_correct_a_local_address(shop, site):
    shop.write({"web": routed(environment={"ALLOWED_HOSTS": "${ALLOWED_HOSTS}", "BASE_URL": "${BASE_URL}"})})
    write(shop.folder, {".env": "ALLOWED_HOSTS=localhost,127.0.0.1\nBASE_URL=http://localhost:8000\n"})
    shop.succeed("variables", "import", ".env")

    found = remedies(shop.run("deploy", "--check", "--json"), "laptop-address")
    for remedy in found.values():
        shop.succeed(*shlex.split(remedy.split("`")[1])[1:])

    assert not remedies(shop.succeed("deploy", "--json"), "laptop-address")
    expected = {"ALLOWED_HOSTS": f"{HOST},localhost,127.0.0.1", "BASE_URL": URL}
    assert expected.items() <= shop.environment("shop_web").items()


def test_a_sample_secret_gets_a_command_only_while_no_data_depends_on_it(shop):
    environment = {"SECRET_KEY": "${SECRET_KEY:-changeme}", "ADMIN_PASSWORD": "admin"}
    volumes = {"data": {"x-quorate": {"storage": "pinned"}}}

    first = shop.given(
        {"web": service(environment=environment, volumes=["data:/d"])},
        "--json",
        "--allow=not-pinned",
        "--allow=sample-secret",
        volumes=volumes,
    )
    running = shop.succeed("deploy", "--check", "--json", "--allow=not-pinned")
    shop.succeed("remove", "--yes")
    removed = shop.succeed("deploy", "--check", "--json", "--allow=not-pinned")

    before = remedies(first, "sample-secret")
    assert "run `openssl rand -hex 32 | quorate variables set SECRET_KEY`" in before["SECRET_KEY"]
    assert "to ${ADMIN_PASSWORD}" in before["ADMIN_PASSWORD"]
    assert not re.search("changeme|admin", first.output)
    for later in (running, removed):
        assert "stored data unreadable" in remedies(later, "sample-secret")["SECRET_KEY"]
        assert "openssl" not in later.output


def test_init_names_a_local_address_with_its_right_value_and_a_sample_secret(shop):
    files = {
        "compose.yaml": 'services: {web: {build: ., ports: ["8000:8000"], env_file: .env}}',
        "Dockerfile": "FROM busybox\n",
        ".env": "BASE_URL=http://localhost:8000\nSECRET_KEY=changeme\n",
    }
    write(shop.folder, files)
    options = ["--region=us-east-1", "--zones=use1-az1", "--domain=example.com", "--check"]

    result = shop.succeed("init", ".", *options)

    assert f"&& quorate variables set BASE_URL={URL}`" in result.output
    assert result.output.count("variables import .env --keep-stored") == 2, (
        "a plain import restores localhost"
    )
    assert "quorate variables set SECRET_KEY" in result.output
    assert "changeme" not in result.output


@pytest.mark.parametrize("setting", ["APP_URL=http://localhost:8000", "ALLOWED_HOSTS=localhost:8000"])
def test_the_sites_address_is_reported_with_the_port_of_an_unrouted_service(tmp_path, real_compose, setting):
    services = {
        "web": {"image": "web", "ports": ["3000:3000"]},
        "api": {"image": "api", "ports": ["8000:8000"], "environment": [setting, "ADDR=localhost:8000"]},
    }
    write(tmp_path, {"compose.yaml": json.dumps({"services": services})})

    (found,) = init_findings(tmp_path, [tmp_path / "compose.yaml"], "shop", URL, public=["web"])

    assert found.cause.startswith(setting.partition("=")[0]) and HOST in found.remedy
