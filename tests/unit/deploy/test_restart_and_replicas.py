"""`quorate cluster restart` and `replicas`, through the command and against the in-memory engine."""

import pytest

from ...memory_swarm.cluster import service
from ...memory_swarm.containers import Program
from .release_steps import MIGRATED, deploy


def task_ids(cluster):
    return {task.id for task in cluster.swarm.tasks if task.state == "running"}


def test_a_restart_replaces_only_the_named_service_and_stores_no_revision(cluster):
    file = cluster.file({"web": service(), "worker": service()})
    deploy(cluster, file)
    before = task_ids(cluster)

    assert cluster.run("cluster", "restart", "shop_web", "--check").stdout == "shop_web will be restarted\n"
    assert task_ids(cluster) == before
    result = cluster.run("cluster", "restart", "shop_web")

    assert (result.code, result.stdout.splitlines()[-1]) == (0, "shop_web is restarted: 1/1 running")
    after = task_ids(cluster)
    assert (len(after), len(after & before)) == (2, 1)
    assert len(cluster.deploy("--revisions", "--json").document) == 1
    deploy(cluster, file)
    assert task_ids(cluster) == after


@pytest.mark.parametrize("options", [["--check"], []])
def test_a_restart_warns_if_it_stops_all_tasks_at_once(cluster, options):
    updates = {
        "both": {"parallelism": 2},
        "each": {"parallelism": 1},
        "first": {"parallelism": 2, "order": "start-first"},
    }
    services = {name: service(deploy={"replicas": 2, "update_config": own}) for name, own in updates.items()}
    deploy(cluster, cluster.file(services))

    result = cluster.run("cluster", "restart", "shop_both", "shop_each", "shop_first", *options)

    (warning,) = (line for line in result.stderr.splitlines() if "only-task-stopped" in line)
    assert warning.startswith("warning: the update stops all 2 tasks of shop_both at once")
    assert result.code == 0
    assert "only-task-stopped" not in cluster.run("cluster", "replicas", "shop_both=1", *options).stderr


def test_a_count_lasts_until_the_file_has_another(cluster):
    deploy(cluster, cluster.file({"web": service()}))

    document = cluster.run("cluster", "replicas", "shop_web=3", "--json").document

    assert (document["schema"], document["error"], document["written"]) == (1, None, True)
    assert [progress["ready"] for progress in document["services"]] == [3]
    deploy(cluster, cluster.file({"web": service("2")}))
    assert cluster.running() == ["web 2"] * 3
    deploy(cluster, cluster.file({"web": service("2", deploy={"replicas": 2})}))
    assert cluster.running() == ["web 2"] * 2


def test_no_stack_changes_if_a_later_one_is_refused(cluster):
    deploy(cluster, cluster.file({"web": service()}))
    file = cluster.file({"agent": service(deploy={"mode": "global"}), "web": service()})
    assert cluster.deploy(file, stack="tools").code == 0

    refused = cluster.run("cluster", "replicas", "shop_web=2", "tools_agent=2", "--json")

    assert (refused.code, refused.document["written"]) == (1, False)
    assert cluster.running() == ["web 1"]
    assert cluster.run("cluster", "replicas", "shop_web=2", "tools_web=0").code == 0
    assert cluster.running() == ["web 1"] * 2
    assert "web 1" not in cluster.running("tools")


@pytest.mark.parametrize(
    ("command", "code", "advice"),
    [
        ("restart web", 2, "did you mean 'shop_web'"),
        ("restart shop_migrate", 1, "`quorate cluster deploy shop FILE --rerun shop_migrate --cluster c`"),
        ("restart shop_idle", 1, "`quorate cluster replicas shop_idle=1 --cluster c`"),
        ("replicas shop_web=2 shop_web=3", 2, "two different counts"),
    ],
)
def test_a_refusal_names_a_command_for_stacks(cluster, command, code, advice):
    idle = service(deploy={"replicas": 0})
    web = service(depends_on=MIGRATED)
    deploy(cluster, cluster.file({"migrate": service("1", "exit 0"), "web": web, "idle": idle}))
    cluster.swarm.writes.clear()

    result = cluster.run("cluster", *command.split(), "--cluster", "c")

    assert (result.code, advice in result.stderr) == (code, True), result.output
    assert not [write for write in cluster.swarm.writes if "/services" in str(write)]


@pytest.mark.parametrize("command", ["restart shop_web", "replicas shop_web=3"])
def test_a_failed_update_is_not_resumed(cluster, command):
    two = {"replicas": 2}
    deploy(cluster, cluster.file({"web": service(deploy=two)}))
    assert cluster.deploy(cluster.file({"web": service("2", "exit 1", deploy=two)})).code == 1

    result = cluster.run("cluster", *command.split())

    assert result.code == 1
    assert "`quorate cluster deploy shop --revisions`" in result.stderr
    assert "web 1" in cluster.running()


@pytest.mark.parametrize(
    ("command", "mount", "refusal"),
    [
        ("restart shop_db", "/data", "--delete-volumes"),
        ("replicas shop_db=0", "/data", "--delete-volumes"),
        ("restart shop_db", "data:/data", "[not-pinned]"),
        ("replicas shop_db=2", "data:/data", "would each write to"),
    ],
)
def test_a_change_that_could_lose_data_is_refused(cluster, command, mount, refusal):
    file = cluster.file({"db": service(volumes=[mount])}, volumes={"data": {}})
    deploy(cluster, file, "--allow", "local-data")
    before = task_ids(cluster)

    result = cluster.run("cluster", *command.split())

    assert (result.code, refusal in result.stderr, task_ids(cluster)) == (1, True, before), result.output


def test_a_failed_update_that_changed_only_a_limit_is_not_resumed(cluster, monkeypatch):
    deploy(cluster, cluster.file({"web": service(deploy={"replicas": 2})}))
    before = task_ids(cluster)
    run = cluster.swarm._run

    def run_out_of_memory(task):
        if (task.template.get("Resources") or {}).get("Limits"):
            task.program = Program(exit_code=137)
        run(task)

    monkeypatch.setattr(cluster.swarm, "_run", run_out_of_memory)
    limited = service(deploy={"replicas": 2, "resources": {"limits": {"memory": "6M"}}})
    assert cluster.deploy(cluster.file({"web": limited})).code == 1
    (survivor,) = task_ids(cluster) & before

    result = cluster.run("cluster", "restart", "shop_web")

    assert (result.code, survivor in task_ids(cluster)) == (1, True), result.output
    assert "its last update has not finished" in result.stderr
