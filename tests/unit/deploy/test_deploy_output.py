"""What `quorate cluster deploy` prints about failures, unchanged services and revisions."""

import pytest

from ...memory_swarm.cluster import IMAGE, service
from .release_steps import NOWHERE, deploy


def test_a_failed_deployment_shows_the_last_log_lines_without_secrets(cluster):
    cluster.aws_secrets["/shop/key"] = "correct-horse"
    secrets = {"key": {"labels": {"quorate.source": "ssm:/shop/key"}}}
    web = service(script="echo correct-horse was refused >&2; exit 3", secrets=["key"])

    result = cluster.deploy(cluster.file({"web": web, "cache": service()}, secrets=secrets))

    assert result.code == 1
    assert "shop_web  last log lines:\n    *** was refused\n" in result.stderr
    assert result.stderr.count("log lines") == 1


@pytest.mark.parametrize("action", ["pause", "rollback"])
def test_the_log_hides_a_variable_also_after_swarm_has_rolled_back(cluster, action):
    update = {"update_config": {"failure_action": action}}
    deploy(cluster, cluster.file({"web": service(deploy=update)}))
    web = service(script="echo hunter-two; exit 3", environment={"DB_PASSWORD": "hunter-two"}, deploy=update)

    result = cluster.deploy(cluster.file({"web": web}), "--json")

    assert (result.document["logs"], "hunter-two" in result.output) == ({"shop_web": ["***"]}, False)


def test_the_log_hides_the_former_value_of_a_variable(cluster):
    deploy(cluster, cluster.file({"web": service(environment={"DB_PASSWORD": "hunter-one"})}))
    web = service(script="echo hunter-one; exit 3", environment={"DB_PASSWORD": "hunter-two"})

    assert deploy(cluster, cluster.file({"web": web}), code=1)["logs"] == {"shop_web": ["***"]}


def test_the_log_of_a_revision_hides_its_variables(cluster):
    web = service(script="echo hunter-two; exit 3", environment={"DB_PASSWORD": "hunter-two"})
    cluster.deploy(cluster.file({"web": web}))
    deploy(cluster, cluster.file({"web": service()}))

    assert deploy(cluster, "--revision", "1", code=1)["logs"] == {"shop_web": ["***"]}


def test_probe_output_hides_a_variable(cluster):
    check = {"test": "echo hunter-two was refused; exit 1", "interval": "1s"}
    web = service(environment={"DB_PASSWORD": "hunter-two"}, healthcheck=check)

    result = cluster.deploy(cluster.file({"web": web}))

    assert "exited with 1: *** was refused" in result.stderr


@pytest.mark.parametrize("source", ["shell", "file"])
def test_the_log_hides_a_variable_that_only_the_command_has(cluster, monkeypatch, source):
    env_file = cluster.folder / "prod.env"
    env_file.write_text("DB_PASSWORD=hunter-two\n" if source == "file" else "")
    if source == "shell":
        monkeypatch.setenv("DB_PASSWORD", "hunter-two")
    monkeypatch.setenv("UNUSED", "refused")
    file = cluster.file({"web": service(script="echo ${DB_PASSWORD} was refused; exit 3")})

    assert deploy(cluster, file, "--env-file", env_file, code=1)["logs"] == {"shop_web": ["*** was refused"]}


def test_the_log_hides_the_values_of_a_services_env_file(cluster):
    (cluster.folder / "web.env").write_text("LICENSE=granted\n")
    file = cluster.file({"web": service(script="echo granted; exit 3", env_file=["web.env"])})

    assert deploy(cluster, file, code=1)["logs"] == {"shop_web": ["***"]}


def test_unchanged_services_take_one_line_together(cluster):
    others = {"cache": service(), "db": service()}
    deploy(cluster, cluster.file({"web": service("1"), **others}))

    result = cluster.deploy(cluster.file({"web": service("2"), **others}))

    lines = result.output.splitlines()
    assert [line for line in lines if "shop_cache" in line or "shop_db" in line] == [
        "shop_cache, shop_db are unchanged"
    ]
    assert "shop_web" in result.stderr


def test_an_unchanged_service_that_fails_is_still_reported(cluster):
    file = cluster.file({"web": service(script="exit 3")})
    cluster.deploy(file)

    result = cluster.deploy(file)

    assert (result.code, "  shop_web  0 of 1 task" in result.stderr) == (1, True), result.output


def test_an_unchanged_service_that_lacks_tasks_is_reported_during_the_wait(cluster):
    file = cluster.file({"web": service(deploy=NOWHERE)})
    cluster.deploy(file, "--force", "--timeout", "1")

    result = cluster.deploy(file, "--force", "--timeout", "1")

    assert "shop_web is unchanged" in result.stdout
    assert (result.code, "  shop_web  0 of 1 task" in result.stderr) == (1, True), result.output


def test_the_check_fails_for_a_missing_image(cluster):
    cluster.swarm.registry.missing.add(IMAGE)

    result = cluster.deploy(cluster.file({"web": service()}), "--check")

    assert (result.code, "[image-missing" in result.stderr) == (1, True)


def test_each_revision_says_what_it_changed_without_values_that_may_be_secret(cluster):
    deploy(cluster, cluster.file({"web": service("1"), "old": service(), "db": service()}))
    web = service("private", deploy={"replicas": 2})
    deploy(cluster, cluster.file({"web": web, "new": service(), "db": service()}), "--prune")

    first, second = cluster.deploy("--revisions").stdout.split("\n2  ")

    assert f"    shop_db: image {IMAGE}@sha256:" in first
    added, removed, changed = second.splitlines()[1:]
    assert added.startswith(f"    shop_new added: image {IMAGE}@sha256:")
    assert removed == "    shop_old removed"
    assert changed == "    shop_web changed: replicas 1 -> 2; environment.VERSION"
    listed = cluster.deploy("--revisions", "--json").document
    assert [revision["compared_with"] for revision in listed] == [None, 1]
    assert [change["action"] for change in listed[1]["changes"]] == ["create", "remove", "update"]
