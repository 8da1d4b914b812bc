"""A small mistake in a name is reported, at the line that has it."""

import json

import pytest

from quorate.app.application import find_application
from quorate.app.checks.near_misses import environment_near_misses
from quorate.deploy.check.labels import invalid_labels

from ....memory_swarm.cluster import service
from ..projects import write

OVERLAY = "x-quorate: {cluster: memory, stack: shop, project: ours, rules: 2}\n"


@pytest.mark.parametrize(
    ("name", "text", "codes"),
    [
        ("compose.quorate.demo.yml", "x-quorate: {cluster: other}\nx-quota: 1", []),
        ("compose.qourate.demo.yaml", "", ["file-ignored"]),
        ("docker-compose.demo.yml", "", ["file-ignored"]),
        ("compose.quorate.demo.yaml", "x-qourate: {cluster: other}", ["misspelled-key"]),
        ("compose.quorate.demo.yaml", "x-quorate:\n  cluster:other", ["misspelled-key"]),
        ("compose.yaml", "volumes: {a: {x-quorat: {storage: efs}}}", ["misspelled-key"]),
    ],
)
def test_an_environments_file_is_read_or_reported(tmp_path, name, text, codes):
    write(tmp_path, {"compose.yaml": "", "compose.quorate.yaml": OVERLAY, name: text})
    application = find_application("demo", tmp_path)
    assert [(found.code, found.file) for found in environment_near_misses(application)] == [
        (c, name) for c in codes
    ]
    assert application.cluster == ("memory" if codes else "other")


def test_a_misspelled_prefix_is_reported_for_any_label():
    wrong = ["quorate_port", "quorate-port", "x-quorate.port", "quorat.aws-role", "qourate.job.schedule"]
    labels = dict.fromkeys(
        [
            *wrong,
            "quota.port",
            "corporate.id",
            "quorate.app.project",
            "quorate-follows-pin",
            "quorate-file-replicas",
            "x-quorate.migration",
        ],
        "1",
    )
    findings = invalid_labels("web", {"Name": "web", "Labels": labels, "TaskTemplate": {"ContainerSpec": {}}})
    assert [finding.cause.split("'")[1] for finding in findings] == sorted(wrong)


def test_env_files_whose_lines_compose_joins_are_reported(shop):
    write(shop.folder, {".env": "# Keys\rKEY=secret\r", "a.env": "A=1\rB=2\r", "b.env": "C=1\r\nD=2\r"})

    result = shop.release({"web": service("${KEY:-weak}", env_file=["a.env", "b.env"])}, "--check", "--json")

    files = [found["file"] for found in result.document["findings"] if found["code"] == "file-ignored"]
    assert (result.code, files) == (1, [".env", "a.env"])


def test_one_run_reports_each_mistake_at_its_own_line(shop):
    shop.write({"web": service()})
    labels = "services:\n  web:\n    deploy:\n      labels:\n        qourate.host: a\n        quorate.port: x"
    files = {"compose.quorate.yaml": OVERLAY + labels, "compose.quorate.staging.yaml": ""}
    write(shop.folder, {**files, ".env": "COMPOSE_FILE=compose.yaml:compose.prod.yaml"})

    result = shop.run("deploy", "--check", "--env", "stagign", "--json")

    found = {(f["code"], f["file"], f["line"]) for f in json.loads(result.stdout)["findings"]}
    assert result.code == 1 and found >= {
        ("misspelled-key", "compose.quorate.yaml", 6),
        ("invalid-route", "compose.quorate.yaml", 7),
        ("similar-environment", None, None),
        ("file-ignored", None, None),
    }


def test_a_misplaced_database_key_is_refused_at_its_line(shop):
    shop.write({"indented": service(), "joined": service(), "plain": service()})
    services = """services:
      indented:
        deploy:
          x-quorate: {database: db}
      joined:
        x-quorate-database: db
      plain:
        environment: {database: db}
    """
    write(shop.folder, {"compose.quorate.yaml": OVERLAY + services})

    result = shop.run("deploy", "--check")

    assert result.code == 1 and "--allow misspelled-key" in result.output
    lines = result.output.splitlines()
    indented, joined = (line for line in lines if "does not use RDS" in line)
    assert "indented" in indented and "compose.quorate.yaml:5" in indented
    assert "joined" in joined and "compose.quorate.yaml:7" in joined
