"""`cluster deploy` deploys a moved tag and `no-new-privileges`, but restarts nothing only to add them."""

import re
import shlex

import pytest

from quorate.client.access.engine_tunnel import EngineTunnel
from quorate.client.request_table import RequestTable
from quorate.deploy.read import cluster as readers
from quorate.deploy.read import ecr_access, specs
from quorate.deploy.stack_specs import container_of
from quorate.errors import Unknown

from ...memory_swarm.cluster import IMAGE, service
from ...memory_swarm.containers import has_password
from ...memory_swarm.steward import ECR, MemorySteward
from .plans import write_plan

PRIVATE = f"{ECR}/shop:latest"
NO_NEW_PRIVILEGES = ["no-new-privileges:true"]


def task_ids(cluster):
    return sorted(task.id for task in cluster.swarm.history if task.started)


def container(cluster, name="shop_web"):
    return container_of(cluster.swarm.service(name).spec)


def shop(cluster, version="1", image=PRIVATE):
    migrated = {"migrate": {"condition": "service_completed_successfully"}}
    web = service(version, image=image, depends_on=migrated, deploy={"replicas": 2})
    return cluster.file({"migrate": service(script="true", image=PRIVATE), "web": web})


def running_digests(cluster):
    return {task.digest for task in cluster.swarm.tasks if task.state == "running"}


def deploy_without_privileges(cluster, monkeypatch, file):
    with monkeypatch.context() as patch:
        patch.setattr(specs, "supports_privileges", lambda _: False)
        assert cluster.deploy(file).code == 1
        assert cluster.deploy(file, "--allow", "ignored-setting").code == 0


def lose_node_of_migration(cluster, monkeypatch):
    lost = {task.id for task in cluster.swarm.tasks if task.name == "shop_migrate"}
    read = readers._image_digests

    def image_digests(table, leader, hostname, task_ids):
        if lost.intersection(task_ids):
            raise Unknown("the node does not respond")
        return read(table, leader, hostname, task_ids)

    monkeypatch.setattr(readers, "_image_digests", image_digests)


@pytest.fixture
def bare_tags(cluster, monkeypatch):
    """Deploy from ECR without a token for the lookup, so that the services have no digest."""
    MemorySteward(cluster, monkeypatch)
    cluster.swarm.registry.push(PRIVATE, private=True)
    result = cluster.deploy(shop(cluster))
    assert result.code == 0 and container(cluster)["Image"] == PRIVATE, result.output


@pytest.fixture
def leader_token(cluster, monkeypatch):
    write_plan(cluster, ecr_registry=ECR)
    monkeypatch.setattr(ecr_access, "EngineTunnel", (EngineTunnel, type(cluster.tunnel)))
    monkeypatch.setattr(ecr_access, "is_simulated", lambda _: False)
    cluster.tunnel.run = lambda _command, _input: b"token-of-the-leader\n"


def test_a_tag_that_cannot_be_looked_up_is_not_reported_as_deployed(cluster):
    file = cluster.file({"web": service()})
    assert cluster.deploy(file).code == 0
    cluster.swarm.registry.push(IMAGE)
    cluster.swarm.registry.error = (429, "toomanyrequests: pull rate limit")

    result = cluster.deploy(file)

    assert result.code == 1 and "--allow image-digest-kept" in result.stderr
    changed = cluster.deploy(cluster.file({"web": service("2")}), "--allow", "image-digest-kept")
    assert (changed.code, cluster.running()) == (0, ["web 2"])
    assert (cluster.deploy("--revision", "1").code, cluster.running()) == (0, ["web 1"])


def test_a_bare_tag_that_cannot_be_looked_up_is_refused_unless_new_tasks_pull_it(cluster, bare_tags):
    cluster.swarm.registry.push(PRIVATE, private=True)

    def kept(version):
        result = cluster.deploy(shop(cluster, version), "--json")
        assert result.code == 1
        findings = result.document["findings"]
        return [finding["subject"] for finding in findings if finding["code"] == "image-digest-kept"]

    assert (kept("1"), kept("2")) == (["shop_migrate", "shop_web"], ["shop_migrate"])


def test_an_ecr_image_is_looked_up_with_the_leaders_token(cluster, leader_token):
    cluster.swarm.registry.push(PRIVATE, private=True)
    assert cluster.deploy(shop(cluster), "--strict").code == 0
    first = container(cluster)["Image"]
    cluster.swarm.registry.push(PRIVATE, private=True)

    result = cluster.deploy(shop(cluster), "--strict")

    assert result.code == 0 and "@" in first and container(cluster)["Image"] != first
    assert "token-of-the-leader" not in result.output


def test_a_pipeline_that_cannot_read_the_table_also_uses_the_token(cluster, leader_token, monkeypatch):
    def denied(_table):
        raise Unknown("dynamodb GetItem: AWS returned AccessDeniedException")

    monkeypatch.setattr(RequestTable, "plan", denied)
    cluster.swarm.registry.push(PRIVATE, private=True)

    assert cluster.deploy(shop(cluster)).code == 0 and "@" in container(cluster)["Image"]


def test_the_first_digest_restarts_nothing_until_the_tag_has_moved(cluster, bare_tags, leader_token):
    before = task_ids(cluster)

    result = cluster.deploy(shop(cluster), "--strict", "--json")

    assert (result.code, task_ids(cluster)) == (0, before)
    assert [change["action"] for change in result.document["changes"]] == ["unchanged"] * 2

    cluster.swarm.registry.push(PRIVATE, private=True)
    assert cluster.deploy(shop(cluster)).code == 0
    latest = cluster.swarm.registry.find(PRIVATE, "token").digest
    assert [task.digest for task in cluster.swarm.history if task.started and task.id not in before] == [
        latest
    ] * 3


def test_a_service_that_restarts_anyway_gets_its_digest(cluster, bare_tags, leader_token):
    assert cluster.deploy(shop(cluster, "2")).code == 0
    assert "@" in container(cluster)["Image"] and container(cluster, "shop_migrate")["Image"] == PRIVATE


def test_an_image_that_its_node_does_not_report_is_refused(cluster, bare_tags, leader_token, monkeypatch):
    def unreachable(*_):
        raise Unknown("the node does not respond")

    monkeypatch.setattr(readers, "node_engine", unreachable)
    before = task_ids(cluster)

    result = cluster.deploy(shop(cluster))

    assert (result.code, task_ids(cluster)) == (1, before) and "[image-digest-kept" in result.stderr


def test_the_printed_rollback_returns_to_the_image_that_a_bare_tag_ran(cluster, bare_tags, leader_token):
    before = running_digests(cluster)
    cluster.swarm.registry.push(PRIVATE, private=True)
    result = cluster.deploy(shop(cluster))
    assert result.code == 0 and running_digests(cluster) != before

    back = cluster.run(*shlex.split(re.search(r"To roll back: quorate (.*)", result.stdout)[1]))

    assert (back.code, running_digests(cluster)) == (0, before), back.output


def test_a_rollback_without_a_digest_restores_the_settings_but_fails(
    cluster, bare_tags, leader_token, monkeypatch
):
    with monkeypatch.context() as patch:
        patch.setattr(readers, "_image_digests", lambda *_: {})
        assert cluster.deploy(shop(cluster, "2"), "--rerun", "migrate").code == 0

    back = cluster.deploy("--revision", "1")

    assert (back.code, cluster.running()) == (1, ["web 1"] * 2)
    assert "revision 1 has no digest" in back.stderr and "have converged" not in back.stdout
    assert cluster.deploy("--revision", "1", "--allow", "image-digest-kept").code == 0


def test_a_rollback_between_bare_tags_fails_if_its_tasks_pull_the_tag(cluster, bare_tags, request):
    assert cluster.deploy(shop(cluster, "2"), "--allow", "image-digest-kept").code == 0
    request.getfixturevalue("leader_token")
    cluster.swarm.registry.push(PRIVATE, private=True)
    assert cluster.deploy("--revision", "2").code == 0

    back = cluster.deploy("--revision", "1")

    assert (back.code, cluster.running()) == (1, ["web 1"] * 2)
    assert "revision 1 has no digest" in back.stderr


def test_a_migration_without_its_node_runs_if_the_tag_has_moved(
    cluster, bare_tags, leader_token, monkeypatch
):
    lose_node_of_migration(cluster, monkeypatch)
    cluster.swarm.registry.push(PRIVATE, private=True)

    result = cluster.deploy(shop(cluster), "--json")

    assert (result.code, result.document["migrations"]) == (0, {"shop_migrate": "run"})


def test_a_migration_is_not_skipped_because_other_tasks_have_pulled_its_tag(
    cluster, bare_tags, monkeypatch, request
):
    before = running_digests(cluster)
    cluster.swarm.registry.push(PRIVATE, private=True)
    file = shop(cluster, "2")
    assert cluster.deploy(file, "--allow", "image-digest-kept").code == 0
    assert running_digests(cluster) != before
    request.getfixturevalue("leader_token")
    lose_node_of_migration(cluster, monkeypatch)

    refused = cluster.deploy(file)

    assert refused.code == 1 and "[image-digest-kept" in refused.stderr
    rerun = re.search(r"`(--rerun .*?)`", refused.stderr)[1].split()
    assert cluster.deploy(file, *rerun).code == 0
    assert "@" in container(cluster, "shop_migrate")["Image"]
    assert cluster.deploy(file, "--strict").code == 0


def test_the_leaders_token_does_not_follow_a_service_to_another_registry(cluster, leader_token):
    cluster.swarm.registry.push(PRIVATE, private=True)
    assert cluster.deploy(cluster.file({"web": service(image=PRIVATE)})).code == 0

    assert cluster.deploy(cluster.file({"web": service()})).code == 0

    assert [has_password(task.login) for task in cluster.swarm.tasks if task.state == "running"] == [False]
    assert cluster.deploy("--revision", "1").code == 0


def test_no_new_privileges_is_applied_to_a_new_service(cluster):
    assert (
        cluster.deploy(cluster.file({"web": service(security_opt=NO_NEW_PRIVILEGES)}), "--strict").code == 0
    )
    assert container(cluster)["Privileges"]["NoNewPrivileges"]


def test_adding_no_new_privileges_to_a_file_replaces_the_tasks(cluster):
    assert cluster.deploy(cluster.file({"web": service()})).code == 0
    assert cluster.deploy(cluster.file({"web": service(security_opt=NO_NEW_PRIVILEGES)})).code == 0
    assert container(cluster)["Privileges"]["NoNewPrivileges"] and len(task_ids(cluster)) == 2


def test_a_service_that_runs_without_no_new_privileges_gets_it_with_its_next_update(cluster, monkeypatch):
    file = cluster.file({"web": service(security_opt=NO_NEW_PRIVILEGES)})
    deploy_without_privileges(cluster, monkeypatch, file)
    labelled = service(security_opt=NO_NEW_PRIVILEGES, deploy={"labels": {"team": "shop"}})
    before = task_ids(cluster)

    for unchanged in (file, cluster.file({"web": labelled})):
        result = cluster.deploy(unchanged)
        assert (result.code, task_ids(cluster)) == (0, before) and "[privileges-deferred" in result.stdout

    assert cluster.deploy(cluster.file({"web": service("2", security_opt=NO_NEW_PRIVILEGES)})).code == 0
    assert container(cluster)["Privileges"]["NoNewPrivileges"]


def test_no_new_privileges_is_applied_on_a_retry_after_swarm_has_rolled_back(cluster):
    deploy = {"update_config": {"failure_action": "rollback"}}
    assert cluster.deploy(cluster.file({"web": service(deploy=deploy)})).code == 0
    keys = {"deploy": deploy, "security_opt": NO_NEW_PRIVILEGES}
    assert cluster.deploy(cluster.file({"web": service("2", "exit 1", **keys)})).code == 1

    assert cluster.deploy(cluster.file({"web": service(**keys)})).code == 0

    assert container(cluster)["Privileges"]["NoNewPrivileges"]


def test_a_service_gets_no_new_privileges_when_it_is_scaled_out(cluster, monkeypatch):
    web = service(security_opt=NO_NEW_PRIVILEGES)
    deploy_without_privileges(cluster, monkeypatch, cluster.file({"web": web}))

    assert cluster.deploy(cluster.file({"web": web | {"deploy": {"replicas": 3}}})).code == 0

    assert container(cluster)["Privileges"]["NoNewPrivileges"]


def test_without_a_revision_no_new_privileges_is_neither_dropped_nor_forces_a_restart(cluster):
    assert cluster.deploy(cluster.file({"web": service()})).code == 0
    cluster.swarm.objects["config"].clear()  # As after `docker stack deploy`.
    before = task_ids(cluster)

    result = cluster.deploy(cluster.file({"web": service(security_opt=NO_NEW_PRIVILEGES)}))

    assert (result.code, task_ids(cluster)) == (1, before) and "--allow ignored-setting" in result.stderr
