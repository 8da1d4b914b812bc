"""Real Compose reads each project, and the real Docker CLI judges the translation."""

import json
import os
from pathlib import Path

import pytest

from quorate.app.translate.document import translate
from quorate.app.translate.mounted_files import MAX_BYTES, MAX_FILES, read_mounted
from quorate.deploy.read.compose_document import read_document
from quorate.deploy.read.files import read_files
from quorate.deploy.read.ignored_keys import ignored_keys

from ..projects import draft_of, write

pytestmark = pytest.mark.usefixtures("real_compose")

LAPTOP = """\
services:
  web:
    image: web
    build: .
    container_name: site
    environment: {PRICE: "5$$", FORMAT: "{{.Name}}", UNSET_HERE: null, PATH: ""}
    mem_limit: 256m
    cpus: 0.5
    scale: 1
    shm_size: 1m
    tmpfs: ["/run:size=2m"]
    restart: "no"
    extra_hosts: ["old:10.0.0.1"]
    ulimits: {core: 0}
    ports: ["8000:8000"]
    links: ["db:database"]
    depends_on: {migrate: {condition: service_completed_successfully}}
    configs: [{source: inline, target: /inline, mode: 0440}]
    secrets: [token]
  migrate: {image: web, entrypoint: [], command: migrate}
  seed: {image: web, restart: "on-failure:2"}
  db: {image: db, restart: unless-stopped, ports: ["127.0.0.1:5432:5432", "53:53/udp"]}
  shell: {image: db, profiles: [tools]}
networks: {default: {driver: bridge}}
configs: {inline: {content: "a$$b"}}
secrets: {token: {environment: TOKEN}}
"""


def pipeline_findings(draft):
    file = draft.folder / "stack.json"
    file.write_text(json.dumps(draft.document))
    ignored = ignored_keys("shop", [read_document(str(file))], ordered=True)
    return [*read_files("shop", [str(file)]).findings, *ignored]


def delivered(draft, section):
    return {
        entry["target"]: Path(draft.document[section][entry["source"]]["file"]).read_text()
        for entry in draft.services["web"][section]
    }


def test_a_laptop_file_becomes_a_stack_file_with_the_same_meaning(tmp_path):
    draft = draft_of(tmp_path, LAPTOP, "services: {db: {ports: ['53:53/udp']}}", variables={"TOKEN": "t$$"})
    assert [(f.code, f.subject, f.line) for f in translate(draft)] == [("ignored-key", "shop_web", 15)]
    assert pipeline_findings(draft) == []
    web, db, migrate = (draft.services[name] for name in ("web", "db", "migrate"))
    assert web["environment"] == {"PRICE": "5$$", "FORMAT": '{{"{{"}}.Name}}', "PATH": '{{""}}'}
    limits = {"cpus": "0.5", "memory": str(256 << 20)}
    assert web["deploy"] == {"labels": {}, "replicas": 1, "resources": {"limits": limits}}
    assert {m["target"]: m["tmpfs"]["size"] for m in web["volumes"]} == {"/run": 2 << 20, "/dev/shm": 1 << 20}
    assert (web.get("ports"), db["ports"]) == (None, [{"published": 53, "target": 53, "protocol": "udp"}])
    assert [service["networks"]["default"]["aliases"] for service in (web, db)] == [["site"], ["database"]]
    assert web["extra_hosts"] == ["old:10.0.0.1"]
    assert web["depends_on"]["migrate"]["condition"] == "service_completed_successfully"
    assert (migrate["deploy"]["restart_policy"], migrate["entrypoint"]) == (
        {"condition": "none"},
        ["migrate"],
    )
    assert draft.services["seed"]["deploy"]["restart_policy"] == {
        "condition": "on-failure",
        "max_attempts": 2,
    }
    assert delivered(draft, "configs") == {"/inline": "a$b"}
    assert delivered(draft, "secrets") == {"/run/secrets/token": "t$$"}
    assert "driver" not in draft.document["networks"]["default"]
    assert "build" in draft.model["services"]["web"]


def test_the_octal_mode_of_compose_5_becomes_a_number(tmp_path):
    draft = draft_of(
        tmp_path, "", model={"services": {"web": {"secrets": [{"source": "a", "mode": "0440"}]}}}
    )
    translate(draft)
    assert draft.services["web"]["secrets"][0]["mode"] == 0o440


def test_mounted_files_become_configs_and_stored_variables_replace_dotenv(tmp_path):
    files = {
        "conf/a": "a",
        "conf/b": "hidden",
        "conf/.gitkeep": "",
        "r$n": "run",
        ".env": "A=1",
        "kept": "A=2",
    }
    write(tmp_path, files)
    (tmp_path / "r$n").chmod(0o700)
    mounts = ["./conf:/etc/site", "./r$$n:/etc/site/b", "./.env:/app/.env", ".:/app"]
    overlay = "services: {web: {x-quorate: {drop_mounts: [/app/]}}}"
    compose = f"services: {{web: {{image: web, volumes: {mounts}}}}}"
    draft = draft_of(tmp_path, compose, overlay, dotenv=tmp_path / "kept")
    assert [finding.code for finding in translate(draft)] == ["ignored-key"] * 3
    assert delivered(draft, "configs") == {"/etc/site/a": "a", "/etc/site/b": "run"}
    assert delivered(draft, "secrets") == {"/app/.env": "A=2"}
    assert [entry["mode"] for entry in draft.services["web"]["configs"]] == [0o555, 0o444]
    assert draft.services["web"]["volumes"] == [{"type": "tmpfs", "target": "/etc/site", "read_only": False}]


def test_a_small_web_root_is_delivered_and_rejects_writes(tmp_path):
    write(tmp_path, {"site/index.php": "page", "site/.env": "A=private"})
    mount = {"type": "bind", "source": str(tmp_path / "site"), "target": "/var/www/html"}
    draft = draft_of(tmp_path, "", model={"services": {"web": {"volumes": [mount]}}})
    translate(draft)
    assert delivered(draft, "configs") == {"/var/www/html/index.php": "page"}
    assert draft.services["web"]["volumes"][0]["read_only"]
    assert draft.document["secrets"] == {}


def test_all_findings_are_located_and_the_rest_can_still_be_checked(tmp_path):
    write(tmp_path, {"base.yaml": "services:\n  base:\n    image: a\n    group_add: [a]\n"})
    compose = """\
include: [base.yaml]
services:
  web:
    image: web
    platform: wasi/wasm
    volumes: ["./missing:/a", "/srv/b:/b"]
    tmpfs: ["/c:uid=1"]
    secrets: [key]
secrets: {key: {file: ./missing.txt}}
"""
    overlay = "services:\n  web:\n    x-quorate: {drop: [/a]}\n    ports: ['127.0.0.1:1:1']"
    draft = draft_of(tmp_path, compose, overlay)
    assert sorted((f.file, f.line, f.code) for f in translate(draft)) == [
        ("base.yaml", 4, "unsupported-key"),
        ("compose.quorate.yaml", 3, "invalid-file"),
        ("compose.quorate.yaml", 4, "unsupported-key"),
        ("compose.yaml", 5, "platform"),
        ("compose.yaml", 6, "local-bind"),
        ("compose.yaml", 6, "unusable-mount"),
        ("compose.yaml", 7, "ignored-setting"),
        ("compose.yaml", 9, "invalid-file"),
    ]
    assert pipeline_findings(draft) == []


@pytest.mark.parametrize(("env", "name"), [("", "fixed"), ("staging", "shop-staging_fixed")])
def test_an_environment_never_shares_a_volume_with_a_fixed_name(tmp_path, env, name):
    model = {"name": "p", "volumes": {"a": {"name": "fixed"}, "b": {"name": "p_b"}}}
    draft = draft_of(tmp_path, "", model=model, env=env)
    translate(draft)
    assert draft.document["volumes"] == {"a": {"name": name}, "b": {}}


@pytest.mark.parametrize(
    ("files", "target", "reason"),
    [
        ({"m/a": "a"}, "/srv/files", "writable directory"),
        ({"m/.gitkeep": ""}, "/etc/letsencrypt", "writable directory"),
        ({"m": ""}, "/acme.json", "writable data file"),
        ({"m/db": "SQLite format 3"}, "/etc/site", "writable data file"),
        ({"m": "a" * (MAX_BYTES + 1)}, "/a", "limit"),
        ({f"m/{number}": "a" for number in range(MAX_FILES + 1)}, "/etc/site", "more than"),
    ],
)
def test_data_and_large_mounts_do_not_become_configs(tmp_path, files, target, reason):
    write(tmp_path, files)
    with pytest.raises(ValueError, match=reason):
        read_mounted(tmp_path / "m", target, tmp_path, read_only=False)


def test_pipes_and_links_that_leave_the_repository_are_not_read(tmp_path):
    write(tmp_path, {"outside": "private", "shop/a": "a"})
    (tmp_path / "shop/link").symlink_to(tmp_path / "outside")
    os.mkfifo(tmp_path / "shop/pipe")
    for name in ("link", "pipe"):
        with pytest.raises(ValueError, match="not a regular file in the repository"):
            read_mounted(tmp_path / "shop" / name, "/a", tmp_path / "shop", read_only=True)


@pytest.mark.parametrize("local", [{}, {".env": "A=laptop"}])
def test_with_stored_variables_no_secret_or_directory_has_the_local_dotenv(tmp_path, local):
    write(root := tmp_path / "shop", local | {"../stored": "A=stored"})
    mount = {"type": "bind", "source": str(root), "target": "/app", "read_only": True}
    web = {"volumes": [mount], "secrets": [{"source": "env", "target": "/env"}]}
    model = {"services": {"web": web}, "secrets": {"env": {"file": str(root / ".env")}}}
    draft = draft_of(root, "", model=model, dotenv=tmp_path / "stored")
    assert translate(draft) == []
    assert delivered(draft, "secrets") == {"/env": "A=stored"}


def test_a_health_check_that_calls_its_own_name_gets_its_own_task(tmp_path):
    checks = {
        "a": ("curl -I http://HOST:8888/a", {}),
        "b": ("pg_isready -U b -h HOST -d b", {}),
        "c": ("psql c://c:123@HOST/c", {}),
        "d": ("curl -u d:123 HOST:80", {}),
        "e": ("curl https://e http://e.example http://e-2 http://a", {}),
        "f": ("curl http://f", {"hostname": "f"}),
        "g": ("curl http://g", {"extra_hosts": ["g:10.0.0.1"]}),
        "h": ("nc -z HOST 80", {"container_name": "other"}),
    }
    services = {}
    for name, (text, keys) in checks.items():
        words = text.replace("HOST", keys.get("container_name", name)).split()
        services[name] = {"image": "a", "healthcheck": {"test": ["CMD", *words]}, **keys}
    draft = draft_of(tmp_path, json.dumps({"services": services}))

    notes = list(translate(draft))

    assert len(notes) == 5
    for name, (text, _) in checks.items():
        local = {"test": ["CMD", *text.replace("HOST", "127.0.0.1").split()]}
        assert draft.services[name]["healthcheck"] == local
