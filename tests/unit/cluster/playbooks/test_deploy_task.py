"""The Ansible task deploys a stack with the real command, here against the in-memory engine."""

import pytest

from quorate.cluster.playbooks import deploy_task
from quorate.cluster.playbooks.run_playbook import declared_options
from quorate.cluster.playbooks.task_result import for_play

from ....memory_swarm.cluster import MemoryCluster, service
from ...deploy.test_data_rules import release, write_table

DEFAULTS = {name: option.get("default") for name, option in declared_options().items()}


def deploy(*, check=False, **options):
    given = DEFAULTS | {"kind": "deploy", "stack": "shop"} | options
    return for_play(deploy_task.run_deploy(given, check=check, say=print))


@pytest.fixture
def cluster(tmp_path, monkeypatch):
    cluster = MemoryCluster(tmp_path, monkeypatch)

    def run_in_process(command, environment, _say):
        with monkeypatch.context() as patch:
            for name, value in environment.items():
                patch.setenv(name, value)
            result = cluster.run(*command[command.index("cluster") :])
        return result.code, result.document, result.document["error"]

    monkeypatch.setattr(deploy_task, "_run", run_in_process)
    return cluster


def test_only_a_deployment_that_changes_a_service_reports_a_change(cluster):
    files = [cluster.file({"web": service("${TAG}")})]

    def changed(tag, **options):
        result = deploy(files=files, variables={"TAG": tag}, **options)
        assert not result["failed"], result
        return result["changed"]

    assert (changed("1", check=True), cluster.running()) == (True, [])
    assert (changed("1"), cluster.running()) == (True, ["web 1"])
    assert (changed("1", check=True), changed("1")) == (False, False)
    assert (changed("2"), cluster.running()) == (True, ["web 2"])
    assert (deploy(revision=1)["changed"], cluster.running()) == (True, ["web 1"])
    assert not deploy(revision=1)["changed"]


@pytest.mark.slow
def test_a_removal_and_a_job_that_runs_again_are_changes(cluster):
    job = service(script="true", deploy={"mode": "replicated-job"})
    with_job = [cluster.file({"web": service(), "job": job})]
    without_job = [cluster.file({"web": service()})]
    deploy(files=with_job)

    assert deploy(files=with_job)["changed"]
    assert not deploy(files=without_job)["changed"]
    assert deploy(files=without_job, prune=True)["changed"]
    assert cluster.names("service") == ["shop_web"]


def test_a_refusal_changes_nothing_and_names_the_option_that_accepts_it(cluster):
    files = [cluster.file({"web": service(privileged=True)})]

    refused = deploy(files=files)

    assert (refused["failed"], refused["changed"]) == (True, False)
    assert refused["msg"].endswith("set `allow: [ignored-setting]`")
    assert not deploy(files=files, allow=["ignored-setting"])["failed"]


def test_a_deployment_that_fails_after_its_writes_reports_the_change(cluster):
    result = deploy(files=[cluster.file({"web": service(script="exit 3")})])
    assert (result["failed"], result["changed"], result["exit_code"]) == (True, True, 1)


@pytest.mark.parametrize(
    ("options", "error"),
    [
        ({}, "either `files` or `revision`"),
        ({"files": ["a"], "revision": 1}, "either `files` or `revision`"),
        ({"files": ["a"], "variables": {"TAG": 1.10}}, "Put it in quotes"),
        ({"files": ["a"], "allow": ["locl-data"]}, "invalid `allow` 'locl-data'"),
        ({"files": ["a"], "stack": "--revisions"}, "invalid stack name"),
    ],
)
def test_invalid_options_fail_the_task_with_one_message(options, error):
    result = deploy(**options)
    assert (result["exit_code"], error in result["msg"]) == (2, True), result


@pytest.mark.slow
def test_a_pin_is_a_change(cluster):
    files = [cluster.file({"db": service(volumes=["data:/data"])}, volumes={"data": {}})]
    deploy(files=files, allow=["local-data"])
    write_table(cluster, pin_volumes=True)
    before = cluster.engine.service("shop_db").spec

    results = [deploy(files=files, check=check, allow=["local-data"]) for check in (True, False, True, False)]

    assert cluster.engine.service("shop_db").spec != before, results
    assert [result["changed"] for result in results] == [True, True, False, False]


@pytest.mark.slow
def test_a_completed_migration_that_is_not_pinned_later_is_no_change(cluster):
    scheduled = {"mode": "replicated-job", "labels": {"quorate.job.schedule": "0 3 * * *"}}
    files = [release(cluster, "1", backup=service(volumes=["data:/data"], deploy=scheduled))]
    options = {"files": files, "allow": ["volume-split", "local-data"]}
    assert not deploy(**options)["failed"]
    write_table(cluster, pin_volumes=True)

    results = [deploy(**options), deploy(**options)]

    assert [(result["failed"], result["changed"]) for result in results] == [(False, True), (False, False)]


@pytest.mark.slow
def test_a_new_value_of_a_secret_is_a_change(cluster):
    secrets = {"key": {"labels": {"quorate.source": "ssm:/shop/key"}}}
    files = [cluster.file({"web": service(secrets=["key"])}, secrets=secrets)]
    for value in ("first", "second"):
        cluster.aws_secrets["/shop/key"] = value
        assert [deploy(files=files, check=check)["changed"] for check in (True, False, False)] == [1, 1, 0]


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["config", "secret"])
def test_an_object_that_no_service_uses_is_a_change(cluster, kind):
    deploy(files=[cluster.file({"web": service()})])
    (cluster.folder / "content").write_text("text")
    for labels in ({}, {"team": "shop"}):
        files = [
            cluster.file({"web": service()}, **{f"{kind}s": {"spare": {"file": "content", "labels": labels}}})
        ]

        results = [deploy(files=files, check=check) for check in (True, False, True, False)]

        assert "shop_spare" in cluster.names(kind)
        assert [result["changed"] for result in results] == [True, True, False, False]


@pytest.mark.parametrize("name", ["AWS_REGION", "QUORATE_CLUSTER"])
def test_a_variable_cannot_select_another_cluster(cluster, name):
    result = deploy(files=[cluster.file({"web": service()})], variables={name: "other"})
    assert (result["exit_code"], f"such as APP_{name}" in result["msg"], cluster.running()) == (2, True, [])
