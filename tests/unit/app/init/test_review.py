"""`deploy` accepts what `init` has written, or `init` has said what to change."""

import io
import json
import re
from dataclasses import replace

import pytest

from quorate.app.database.postgres import obstacles
from quorate.app.init.decisions import Target
from quorate.app.prepare.overlay_review import overlay_warnings
from quorate.app.prepare.update_order import choose_update_order
from quorate.app.translate.document import translate
from quorate.app.translate.sources import Sources
from quorate.cli import init
from quorate.cli.app.init import prepare_overlay
from quorate.contract.file_system import FILE_SYSTEM_ITEM
from quorate.contract.items import PLAN_ITEM

from ....memory_swarm.cluster import service
from ..projects import draft_of, write

pytestmark = pytest.mark.usefixtures("real_compose")
TARGET = Target("memory", "us-east-1", zones=3, efs=True, without_rds="")


def warnings_of(root, capsys, *options):
    assert init.run([str(root), "--lab", "--size=small", "--domain=example.com", "--json", *options]) == 0
    output = capsys.readouterr()
    warnings = json.loads(output.out)["warnings"]
    assert all(warning in output.err for warning in warnings)
    return "\n".join(warnings)


def test_init_names_everything_to_change_and_no_secret(tmp_path, capsys):
    compose = """
        services:
          web:
            image: vendor/app
            privileged: true
            env_file: [site.env]
            environment: {BASE_URL: "http://localhost:80", SECRET_KEY: changeme, MAIL: $SMTP, A: hun$ter2}
            volumes: ["./plugins:/plugins", "./absent.yml:/a.yml", "/srv/host:/host"]
    """
    write(tmp_path / "shop", {"compose.yaml": compose})
    text = warnings_of(tmp_path / "shop", capsys, "--public=web:80")
    for part in (
        "privileged",
        "site.env",
        "https://shop.example.com",
        "SECRET_KEY",
        "SMTP. Once you store any variable",
        "absent.yml",
        "--allow local-bind",
    ):
        assert part in text
    for part in ("plugins", "changeme", "ter2"):
        assert part not in text


@pytest.mark.slow
def test_a_domain_without_a_route_is_reported_by_every_run(tmp_path, capsys):
    write(tmp_path / "shop", {"compose.yaml": "services: {web: {image: a, ports: ['1:8000']}}"})
    for _ in range(2):
        assert "`--public web:8000`" in warnings_of(tmp_path / "shop", capsys)


def test_the_application_behind_a_proxy_starts_first(tmp_path):
    compose = """
        services:
          front: {image: gateway, ports: ["80:8000"], volumes: ["media:/media:ro"], depends_on: [app]}
          app:
            build: .
            container_name: site
            expose: [8000]
            volumes: ["media:/media"]
            healthcheck: {test: [CMD, curl, "http://site:8000"]}
          tls: {image: caddy, ports: ["443:443"], depends_on: [front]}
        volumes: {media: {}}
    """
    write(tmp_path, {"compose.yaml": compose, "Dockerfile": "FROM a"})
    overlay = prepare_overlay(tmp_path, TARGET, "shop", public=("front", 8000))
    draft = draft_of(tmp_path, compose, overlay.text)
    translate(draft)
    choose_update_order(draft)
    assert {name: own["deploy"]["replicas"] for name, own in draft.services.items()} == {"front": 2, "app": 2}
    assert draft.services["app"]["deploy"]["update_config"] == {"order": "start-first"}
    assert draft.services["app"]["healthcheck"]["test"][-1] == "http://127.0.0.1:8000"
    assert "interrupts" not in str(overlay.summary)


def test_a_terminal_can_drop_the_mount_that_keeps_a_database_off_rds(tmp_path, monkeypatch, capsys):
    compose = """
        services:
          db: {image: "postgres:17", environment: [POSTGRES_PASSWORD=x], volumes: [rows:/var/lib/postgresql]}
          archiver: {image: a, volumes: ["rows:/source:ro"]}
        volumes: {rows: {}}
    """
    write(tmp_path, {"compose.yaml": compose})
    terminal = io.StringIO("y\n")
    terminal.isatty = lambda: True
    monkeypatch.setattr("sys.stdin", terminal)
    draft = draft_of(tmp_path, compose, prepare_overlay(tmp_path, TARGET, "shop").text)
    sources = Sources(draft.application)
    assert "Drop the mount of archiver at /source?" in capsys.readouterr().err
    assert sources.database("db") == "db"
    assert not list(obstacles("db", sources.without_dropped_mounts(draft.model["services"])))


def initialize(shop, services):
    write(shop.folder, {"compose.yaml": json.dumps({"services": services, "volumes": {"run": {}}})})
    overlay = prepare_overlay(shop.folder, TARGET, public=("web", 8000))
    warnings = overlay_warnings(overlay)
    write(shop.folder, overlay.new_files)
    return warnings


@pytest.mark.slow
def test_deploy_accepts_a_hostname_and_an_absent_directory(shop, site):
    shop.table.write(FILE_SYSTEM_ITEM, document=json.dumps("fs.example"))
    web = service("1", "serve 200", hostname="app.example.com", volumes=["./themes:/themes"])
    assert initialize(shop, {"web": web}) == []
    shop.succeed("deploy", "--check")


@pytest.mark.slow
def test_the_users_of_a_socket_share_a_node_and_every_release_warns(shop, site):
    plan = replace(shop.table.plan(), pin_volumes=True)
    shop.table.write(PLAN_ITEM, document=json.dumps(plan.to_json()))
    web = service("1", "serve 200", hostname="app.example.com", volumes=["run:/run/app"])
    reader = service("1", "serve 200", restart="always", volumes=["run:/run/app:ro"])
    initialize(shop, {"web": web, "reader": reader})
    for _ in range(2):
        output = shop.succeed("deploy").output
        assert "volume run is pinned: it has no backup" in output
    homes = re.findall(r"is pinned to its data on (\S+)", output)
    assert len(homes) == 2 and len(set(homes)) == 1, output
