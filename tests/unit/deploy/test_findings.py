"""Findings are all reported in one run, and are refused according to their level."""

import re

import pytest

from quorate.deploy.findings import Finding, RefusalPolicy

from ...memory_swarm.cluster import IMAGE, service


@pytest.mark.parametrize(
    ("policy", "refused"),
    [
        (RefusalPolicy(), ["capacity", "port-in-use"]),
        (RefusalPolicy(force=True), ["port-in-use"]),
        (RefusalPolicy(hazards=True, force=True), ["local-data", "port-in-use"]),
        (RefusalPolicy(strict=True, force=True), ["local-bind", "local-data", "port-in-use"]),
        (
            RefusalPolicy(strict=True, allowed=frozenset({"local-bind", "local-data", "capacity"})),
            ["capacity", "port-in-use"],
        ),
    ],
)
def test_a_policy_refuses_by_level(policy, refused):
    every = ("ignored-key", "no-backup", "local-bind", "local-data", "capacity", "port-in-use")
    assert [code for code in every if policy.refuses(Finding(code, "web", "cause"))] == refused


def test_a_hazard_is_refused_without_a_write_and_is_a_warning_once_allowed(cluster):
    file = cluster.file({name: service(privileged=True, build=".") for name in ("a", "b")})

    refused = cluster.deploy(file)
    assert (refused.code, cluster.names("service")) == (1, [])
    assert refused.stdout.count("error: ") == 2 and refused.stdout.count("cap_add") == 1

    result = cluster.deploy(file, "--json", "--allow", "ignored-setting")
    assert result.code == 0 and "Ignoring" not in result.output
    assert sorted(
        (found["level"], found["subject"], found["file"]) for found in result.document["findings"]
    ) == [(level, name, file) for level in ("hazard", "note") for name in ("shop_a", "shop_b")]
    assert (len(result.document["warnings"]), result.document["problems"]) == (4, [])


def test_the_operation_refuses_a_problem_even_if_its_caller_approves(cluster, monkeypatch):
    monkeypatch.setattr("quorate.cli.cluster.deploy._approve", lambda *_: None)
    networks = cluster.names("network")
    result = cluster.deploy(cluster.file({"web": service(ports=["22:22"])}))
    assert (result.code, cluster.names("service"), cluster.names("network")) == (1, [], networks)


def test_one_run_names_every_unsupported_key_with_its_line_and_replacement(cluster, tmp_path):
    file = tmp_path / "laptop.yaml"
    file.write_text(f"""\
services:
  db:
    image: {IMAGE}
    restart: unless-stopped
    shm_size: 256mb
  redis:
    image: {IMAGE}
    mem_limit: 256m
    deploy: {{replica: 2}}
  web:
    build: .
  dbshell:
    image: {IMAGE}
    profiles: [tools]
secrets:
  db: {{labels: ["quorate.source: ssm:/shop/db"]}}
""")

    result = cluster.deploy(file, "--check")

    assert result.code == 2
    assert re.findall(
        rf"^(?:error|warning): .* \[([\w-]+), {file}:(\d+)\]$", result.stdout, re.MULTILINE
    ) == [
        ("ignored-setting", "5"),
        ("unsupported-key", "8"),
        ("unsupported-key", "9"),
        ("unsupported-key", "14"),
        ("no-image", "10"),
        ("secret-without-source", "16"),
    ]
    assert all(text in result.stdout for text in ("/dev/shm", "limits.memory", "`replicas`"))
    assert "restart" not in result.stdout


def test_only_an_accepted_deployment_prints_a_jobs_next_run(cluster):
    job = service(deploy={"mode": "replicated-job", "labels": {"quorate.job.schedule": "0 3 * * *"}})
    accepted = cluster.deploy(cluster.file({"job": job}), "--check")
    refused = cluster.deploy(cluster.file({"job": job, "web": service(ports=["22:22"])}), "--check")
    assert [(r.code, "next run" in r.output) for r in (accepted, refused)] == [(0, True), (1, False)]
