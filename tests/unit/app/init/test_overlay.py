"""What `init` decides, and the file in which it records that."""

import io
import subprocess
from dataclasses import replace

import pytest

from quorate.app.init.decide import decide
from quorate.app.init.decisions import Target
from quorate.app.init.image_contents import image_contains
from quorate.app.storage.drivers import assign_storage
from quorate.app.translate.document import translate
from quorate.cli.app.init import prepare_overlay
from quorate.errors import Failed

from ..projects import draft_of, write

TARGET = Target("mine-prod", "eu-central-1", zones=3)
LAPTOP = """\
services:
  web: {build: ., container_name: site, ports: [9229, "80:4000"], volumes: [".:/app", "/app/node_modules"]}
  worker: {build: ., volumes: [".:/app", "./media:/app/media"]}
  "no": {image: viewer, ports: ["81:80"], volumes: ["./media:/a b$$:ro"]}
  db: {image: "postgres:17", ports: ["5432:5432"]}
  cache: {image: redis}
"""
BUILT = {"build": {}, "ports": [{"target": 80}]}


def decisions(root, target=TARGET, **services):
    return decide(root, {"services": services}, target, lambda _ports: None)


@pytest.mark.usefixtures("real_compose")
def test_the_written_decisions_make_a_laptop_project_deployable(tmp_path):
    write(tmp_path, {"compose.yaml": LAPTOP, "Dockerfile": "FROM a\nWORKDIR /app\nCOPY . .", "media/a": "a"})
    draft = draft_of(tmp_path, LAPTOP, prepare_overlay(tmp_path, TARGET, "shop").text)
    assert {finding.code for finding in (*translate(draft), *assign_storage(draft))} == {
        "ignored-key",
        "no-backup",
    }
    assert draft.services["web"]["deploy"] == {
        "labels": {
            "quorate.compress": "assets",
            "quorate.port": "4000",
            "quorate.sticky": "true",
        },
        "placement": {"preferences": [{"spread": "node.labels.quorate.zone"}]},
        "replicas": 2,
        "resources": {},
    }
    assert draft.services["web"]["networks"] == {"default": {"aliases": ["site"]}}
    assert draft.labels("db") == {"quorate.maintenance": "interrupt"}
    assert draft.labels("cache") == {"quorate.volumes.disposable": "/data"}
    mounts = [mount for service in draft.services.values() for mount in service.get("volumes", ())]
    assert {(mount["source"], mount["target"], "read_only" in mount) for mount in mounts} == {
        ("db-data", "/var/lib/postgresql/data", False),
        ("worker-media", "/app/media", False),
        ("worker-media", "/a b$$", True),
    }
    assert [key for key, volume in draft.document["volumes"].items() if "driver" in volume] == ["db-data"]


@pytest.mark.usefixtures("real_compose")
def test_a_terminal_is_asked_once_and_the_file_is_never_overwritten(tmp_path, monkeypatch):
    write(tmp_path, {"compose.yaml": "name: my_shop\nservices: {a: {image: a, ports: [80]}}"})
    terminal = io.StringIO("typo\na\n")
    terminal.isatty = lambda: True
    monkeypatch.setattr("sys.stdin", terminal)
    first = prepare_overlay(tmp_path, TARGET)
    write(tmp_path, {"compose.quorate.yaml": first.text})
    again = prepare_overlay(tmp_path, TARGET)
    assert (first.exists, again.exists) == (False, True)
    assert (first.decisions.public, again.stack, again.text) == (("a",), "my-shop", first.text)
    with pytest.raises(Failed, match="already names the cluster mine-prod"):
        prepare_overlay(tmp_path, replace(TARGET, cluster="other"))


def test_clones_share_a_project_and_other_repositories_do_not(tmp_path, monkeypatch):
    monkeypatch.setattr("quorate.app.init.file.read_structure", lambda *_: {"services": {"a": {}}})
    texts = []
    for url in ("git@example.com:a/shop.git", "https://token@example.com/a/shop", "git@example.com:b/shop"):
        write(root := tmp_path / str(len(texts)), {"compose.yaml": ""})
        for arguments in (["init", "--quiet"], ["remote", "add", "origin", url]):
            subprocess.run(["git", *arguments], cwd=root, check=True)
        texts.append(prepare_overlay(root, TARGET, "shop").text)
    assert texts[0] == texts[1] != texts[2]


def test_only_the_sole_built_http_server_is_public_without_asking(tmp_path):
    assert decisions(tmp_path, a=BUILT, b=BUILT).public == ()
    assert decisions(tmp_path, a={"ports": [{"target": 80}]}).public == ()
    assert decisions(tmp_path, a=BUILT | {"ports": [{"target": 5432}]}).public == ()
    assert decisions(tmp_path, replace(TARGET, routes=False), a=BUILT).public == ()
    assert decisions(tmp_path, a=BUILT, b={"deploy": {"labels": {"quorate.port": "1"}}}).public == ("b",)


def test_a_volume_a_count_or_a_single_zone_prevents_a_second_replica(tmp_path):
    stateful = BUILT | {"volumes": [{"type": "volume", "target": "/a"}]}
    for zones, service in ((1, BUILT), (3, BUILT | {"scale": 1}), (3, stateful)):
        decided = decisions(tmp_path, replace(TARGET, zones=zones), a=service).services["a"]
        assert (decided.replicas, decided.interrupt) == (0, False)
    assert decisions(tmp_path, replace(TARGET, efs=True), a=stateful | {"scale": 2}).storage == {"a-a": "efs"}


@pytest.mark.parametrize(
    ("service", "targets"),
    [
        ({"image": "postgres:18-alpine"}, ["/var/lib/postgresql"]),
        ({"image": "pgvector/pgvector:0.8.0-pg16"}, ["/var/lib/postgresql/data"]),
        ({"image": "docker.io/library/mysql", "command": ["--flag"]}, ["/var/lib/mysql"]),
        ({"image": "postgres:17", "environment": {"PGDATA": "/pg"}}, ["/pg"]),
        ({"image": "postgres", "environment": {"PGDATA": "/var/lib/postgresql/a"}}, ["/var/lib/postgresql"]),
        ({"image": "postgres:17", "command": ["pg_dump"]}, []),
        ({"image": "mysql", "tmpfs": ["/var/lib/mysql"]}, []),
        ({"volumes": [{"type": "bind", "source": "/var/lib/docker", "target": "/var/lib/docker"}]}, []),
    ],
)
def test_only_a_database_server_without_storage_gets_a_volume(tmp_path, service, targets):
    assert [
        path for found in decisions(tmp_path, a=service).services.values() for path in found.volumes
    ] == targets


@pytest.mark.parametrize(
    ("dockerfile", "contained"),
    [
        ("FROM a\nCOPY . /app", True),
        (
            '\ufefffrom a\r\nENV D=/app\r\nworkdir $D\r\ncopy --chown=1 \\\r\n# why\r\n ["src", "./src/"]',
            True,
        ),
        ("FROM a AS b\nCOPY . /app\nFROM b", True),
        ("FROM a AS b\nCOPY . /build\nFROM c\nCOPY --from=b /build /app", True),
        ("FROM a AS b\nCOPY . /app\nFROM c\nCOPY --from=b /app/bin /app", False),
        ("FROM a AS chosen\nFROM chosen\nCOPY . /app", False),
        ("FROM a\nCOPY src /app", False),
        ("FROM a\nCOPY src/a /app/src/", False),
        ("FROM a\nRUN cat <<EOF\nCOPY . /app\nEOF", False),
    ],
)
def test_a_mount_is_dropped_only_if_the_image_has_it_at_that_path(tmp_path, dockerfile, contained):
    write(tmp_path, {"Dockerfile": dockerfile, "src/a": "a", "src/b": "b"})
    build = {"context": str(tmp_path), "target": "chosen" if "chosen" in dockerfile else ""}
    assert image_contains(build, tmp_path / "src", "/app/src") is contained
    write(tmp_path, {".dockerignore": "/src/\n"})
    assert not image_contains(build, tmp_path / "src", "/app/src")


@pytest.mark.parametrize(
    ("source", "others", "dropped"),
    [
        ("instance/site.db", {"db": {"image": "mysql"}}, False),
        ("instance", {"db": {"image": "mysql"}}, False),
        (".", {"cache": {"image": "redis"}}, False),
        (".", {"db": {"image": "mysql"}}, True),
    ],
)
def test_a_mount_that_keeps_a_sqlite_database_is_not_dropped(tmp_path, source, others, dropped):
    write(tmp_path, {"Dockerfile": "FROM a\nCOPY . /app", "instance/site.db": "SQLite format 3\0"})
    mount = {"type": "bind", "source": str(tmp_path / source), "target": f"/app/{source}"}
    web = BUILT | {"build": {"context": str(tmp_path)}, "volumes": [mount]}
    decided = decisions(tmp_path, web=web, **others).services["web"]
    assert (bool(decided.drop_mounts), bool(decided.replicas)) == (dropped, dropped)
    finding = translate(draft_of(tmp_path, "", model={"services": {"web": web}}))[-1]
    assert finding.code == "unusable-mount" and "site.db is a SQLite database" in finding.cause


def test_a_source_mount_is_dropped_if_the_sqlite_database_has_its_own(tmp_path):
    write(tmp_path, {"Dockerfile": "FROM a\nCOPY . /app", "data/site.db": "SQLite format 3\0"})
    mounts = [{"type": "bind", "source": f"{tmp_path}{end}", "target": f"/app{end}"} for end in ("", "/data")]
    web = decisions(tmp_path, web={"build": {"context": str(tmp_path)}, "volumes": mounts}).services["web"]
    assert (web.drop_mounts, list(web.volumes)) == (["/app"], ["/app/data"])
