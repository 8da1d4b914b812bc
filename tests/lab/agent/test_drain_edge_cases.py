"""Drains on real engines lose no tasks in situations where Swarm alone would.

Each scenario starts with three workers, and drains one of them or changes their pool.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from itertools import count, islice

import pytest

from ..waiting import eventually
from .cluster import AgentCluster, BackgroundLoop, cluster_in
from .manual_layout import CLUSTER
from .services import (
    ask,
    docker,
    fewest_tasks,
    running,
    scripts_cluster,
    spec_of,
    start_scripts_cluster,
    tasks_on,
)

REPLICAS = 6
POOL = f"{CLUSTER}-worker-general"
FOREVER = "sleep 1d"
CREATE = "service create --no-resolve-image --stop-grace-period 1s --constraint node.role==worker"
NODE_NAME = "--env NODE={{.Node.Hostname}}"


class DrainedSwarm:
    """A manager and three workers, of which `left` is the one to drain."""

    def __init__(self, cluster: AgentCluster) -> None:
        self.cluster = cluster
        workers = sorted((node for node in cluster.nodes() if not node.member), key=lambda node: node.id)
        self.left, *self.others = workers

    def docker(self, arguments: str, *more: str) -> str:
        return docker(self.cluster, *arguments.split(), *more)

    def serve(
        self,
        options: str = "",
        *more: str,
        replicas: int = REPLICAS,
        command: str = FOREVER,
        spread: bool = True,
    ) -> None:
        """Create `web` and wait until it runs, either spread or entirely on the worker to drain."""
        for other in [] if spread else self.others:
            self.docker(f"node update --availability pause {other.id}")
        arguments = f"{CREATE} --name web --replicas {replicas} {options}"
        self.docker(arguments, *more, self.cluster.lab.image(), "sh", "-c", command)
        eventually(lambda: running(self.cluster).total() == replicas)
        for other in [] if spread else self.others:
            self.docker(f"node update --availability active {other.id}")

    def drain(self, options: str = "") -> str:
        """Drain the worker, and return the result (done, failed or refused) followed by all output."""
        output = scripts_cluster(self.cluster, "drain", self.left.hostname, "--json", *options.split())
        return f"{json.loads(output.stdout)['state']}: {output.stdout} {output.stderr}"

    def availability(self) -> str:
        return next(node.availability for node in self.cluster.nodes() if node.id == self.left.id)

    def clear(self) -> None:
        """Remove every service and reactivate every worker."""
        if services := [service["ID"] for service in ask(self.cluster, "/services")]:
            self.docker("service rm", *services)
        # The tasks of a removed job stay listed.
        eventually(lambda: all(task["Status"]["State"] == "complete" for task in ask(self.cluster, "/tasks")))
        for node in self.cluster.nodes():
            if not node.member and node.availability != "active":
                self.docker(f"node update --availability active {node.id}")


def writes_to_the_node(swarm: DrainedSwarm) -> None:
    """Any update of an active node stops the tasks on it that violate a new constraint."""
    swarm.serve()
    writes = iter(range(10_000))

    def write() -> None:
        swarm.docker(f"node update --label-add seen={next(writes)} {swarm.left.id}")

    with fewest_tasks(swarm.cluster, REPLICAS) as fewest, BackgroundLoop(write, 0.05):
        assert swarm.drain().startswith("done")
    assert fewest.count == REPLICAS
    assert next(writes) > 10


def settings_that_an_old_api_drops(swarm: DrainedSwarm) -> None:
    """A spec read through an old API version lacks these, and writing it back restarts every task."""
    swarm.serve("--ulimit nofile=512:1024 --sysctl net.core.somaxconn=512 --replicas-max-per-node 4")
    before, elsewhere = spec_of(swarm.cluster, "web"), tasks_on(swarm.cluster, swarm.others[0])
    assert swarm.drain().startswith("done")
    assert tasks_on(swarm.cluster, swarm.others[0]) >= elsewhere
    eventually(lambda: spec_of(swarm.cluster, "web") == before)


def an_update_that_has_failed(swarm: DrainedSwarm, restart: str, reason: str) -> None:
    """Any write to the service would resume its update, and replace its last good tasks."""
    swarm.serve()
    update = "service update --detach --no-resolve-image --update-failure-action pause"
    # Without a delay Swarm may begin with a second task before it pauses, and that one stops seconds later.
    swarm.docker(f"{update} --restart-condition {restart} --update-delay 1m --args false web")
    eventually(lambda: _last_update(swarm) == "paused")
    good, before = REPLICAS - 1, spec_of(swarm.cluster, "web")
    with fewest_tasks(swarm.cluster, good) as fewest:
        output = swarm.drain("--timeout 5")
    assert output.startswith("failed") and reason in output
    assert (fewest.count, spec_of(swarm.cluster, "web")) == (good, before)
    assert swarm.availability() == "active"


def new_tasks_that_never_get_healthy(
    swarm: DrainedSwarm, failure_action: str, restart_delay: str = "5s"
) -> None:
    """By the service's own settings Swarm would replace all good tasks by failing ones."""
    own = f"--update-failure-action {failure_action} --update-max-failure-ratio 0.5 --update-parallelism 2"
    health = "--update-monitor 1s --health-interval 1s --health-retries 2 --health-cmd"
    only_there = f"[ $NODE = {swarm.left.hostname} ]"
    swarm.serve(f"{own} --restart-delay {restart_delay} {NODE_NAME} {health}", only_there, spread=False)
    before = spec_of(swarm.cluster, "web")
    with fewest_tasks(swarm.cluster, REPLICAS) as fewest:
        output = swarm.drain()
        eventually(lambda: spec_of(swarm.cluster, "web") == before)
    assert output.startswith("failed") and "unhealthy container" in output
    assert (fewest.count, running(swarm.cluster)[swarm.left.id]) == (REPLICAS, REPLICAS)
    assert swarm.availability() == "active"


def new_tasks_that_crash(swarm: DrainedSwarm) -> None:
    """Without a health check, Swarm stops the old task as soon as the new one has run for a moment."""
    swarm.serve(NODE_NAME, command=f"[ $NODE = {swarm.left.hostname} ] || exit 3; {FOREVER}", spread=False)
    with fewest_tasks(swarm.cluster, REPLICAS) as fewest:
        output = swarm.drain()
    assert output.startswith("failed") and "non-zero exit (3)" in output
    # Two move at a time, and Swarm can start the next two before it learns of a crash.
    assert fewest.count >= REPLICAS - 4, "Swarm went on after it had heard of a crash"
    assert swarm.availability() == "active"


def a_stack_that_is_deployed(swarm: DrainedSwarm) -> None:
    """A deploy removes the move's constraint and label, and Swarm then stops the tasks in flight."""
    with _deployed_amid_the_next_move(swarm):
        assert swarm.drain().startswith("done")
    assert running(swarm.cluster, "web_web")[swarm.left.id] == 0


def a_stack_that_is_deployed_while_a_pool_shrinks(swarm: DrainedSwarm) -> None:
    _scale(swarm, 4)
    with _deployed_amid_the_next_move(swarm):
        _scale(swarm, 3)


@contextmanager
def _deployed_amid_the_next_move(swarm: DrainedSwarm) -> Iterator[None]:
    """Deploy a stack with one service, and redeploy it as soon as the steward moves the service."""
    file = swarm.cluster.lab.directory / "stack.json"
    deploy = {"replicas": REPLICAS, "placement": {"constraints": ["node.role==worker"]}}
    image, command = swarm.cluster.lab.image(), FOREVER.split()
    web = {"image": image, "command": command, "stop_grace_period": "1s", "deploy": deploy}
    file.write_text(json.dumps({"version": "3.8", "services": {"web": web}}))
    stack = f"stack deploy --resolve-image never --compose-file {file} web"
    swarm.docker(stack)
    eventually(lambda: running(swarm.cluster, "web_web").total() == REPLICAS)
    before, moves = spec_of(swarm.cluster, "web_web"), _moves(swarm)

    def deploy_amid_the_move() -> None:
        if _moves(swarm) == moves + 1:
            swarm.docker(stack)

    with BackgroundLoop(deploy_amid_the_move, 0.05):
        yield
    eventually(lambda: running(swarm.cluster, "web_web").total() == REPLICAS)
    eventually(lambda: spec_of(swarm.cluster, "web_web") == before)
    assert _moves(swarm) >= moves + 2


def a_job(swarm: DrainedSwarm) -> None:
    """A plain Docker drain would make Swarm rerun the job on another node."""
    arguments = "service create --detach --no-resolve-image --name job --mode replicated-job --constraint"
    swarm.docker(arguments, f"node.id=={swarm.left.id}", swarm.cluster.lab.image(), "sleep", "8")
    eventually(lambda: running(swarm.cluster, "job").total() == 1)
    assert swarm.drain().startswith("done")
    [task] = ask(swarm.cluster, "/tasks", service=["job"])
    assert task["Status"]["State"] == "complete"


def one_replica_that_may_not_run_twice(swarm: DrainedSwarm) -> None:
    swarm.serve(replicas=1, spread=False)
    refused = swarm.drain()
    assert refused.startswith("refused") and "one replica, which stops before the next one starts" in refused
    assert running(swarm.cluster) == {swarm.left.id: 1}
    counts = {1}
    with BackgroundLoop(lambda: counts.add(running(swarm.cluster).total()), 0.1):
        assert swarm.drain("--interrupt").startswith("done")
        eventually(lambda: running(swarm.cluster).total() == 1)
    assert max(counts) == 1


def a_rollback_afterwards(swarm: DrainedSwarm) -> None:
    """Swarm keeps only one previous spec, which after a drain is the drain's temporary one."""
    swarm.serve()
    before = spec_of(swarm.cluster, "web")
    assert swarm.drain().startswith("done")
    eventually(lambda: spec_of(swarm.cluster, "web") == before)
    with fewest_tasks(swarm.cluster, REPLICAS) as fewest:
        swarm.docker("service rollback --detach web")
        eventually(lambda: _last_update(swarm) == "rollback_completed")
        eventually(lambda: spec_of(swarm.cluster, "web") == before)
    assert fewest.count == REPLICAS


def a_worker_that_dies_while_its_pool_changes(swarm: DrainedSwarm) -> None:
    """Only the tasks on that worker are briefly lost, and its group replaces it."""
    swarm.serve()
    layout = swarm.cluster.layout
    for size in (5, 3):
        before = layout.instances(POOL).keys()
        chosen = {*json.loads(_scale(swarm, size, "--check", "--json")).get("chosen", ())}
        dying = next(node for node in swarm.cluster.nodes() if node.instance in before - chosen)
        lost = running(swarm.cluster)[dying.id]
        with fewest_tasks(swarm.cluster, REPLICAS) as fewest:
            with start_scripts_cluster(swarm.cluster, "scale", f"general={size}") as command:
                assert command.stderr is not None
                events = (line for line in command.stderr if b"still waiting" not in line)
                shown = [next(events), next(events)]
                assert b"scaling from" in shown[1], shown
                swarm.cluster.terminate(str(dying.instance))
                shown += command.stderr
            assert command.returncode == 0, shown
            eventually(lambda size=size: len(_active_instances(swarm)) == size)
            eventually(lambda: running(swarm.cluster).total() == REPLICAS)
        assert fewest.count >= REPLICAS - lost
        gone = chosen | {dying.instance}
        eventually(lambda gone=gone: gone.isdisjoint(layout.instances(POOL)))


def _scale(swarm: DrainedSwarm, size: int, *options: str) -> str:
    result = scripts_cluster(swarm.cluster, "scale", f"general={size}", *options)
    assert result.returncode == 0, result.stderr
    return result.stdout


def _active_instances(swarm: DrainedSwarm) -> set[str]:
    """Return the IDs of the pool's instances whose nodes are ready and active."""
    active = {node.instance for node in swarm.cluster.nodes() if node.ready and node.availability == "active"}
    return swarm.cluster.layout.instances(POOL).keys() & active


def commands_that_are_killed(swarm: DrainedSwarm) -> None:
    """Kill each command after its first progress line, then after its second, until it finishes."""
    swarm.serve()
    layout = swarm.cluster.layout
    with fewest_tasks(swarm.cluster, REPLICAS) as fewest:
        _kill_at_each_line(swarm, "scale", "general=5")
        assert len(layout.instances(POOL)) == 5
        _kill_at_each_line(swarm, "scale", "general=3")
        old = layout.instances(POOL).keys()
        layout.new_image("worker", "general", "ami-0900d0900d0900d09")
        _kill_at_each_line(swarm, "roll", "general", "--bake-time", "1", "--resume")
    assert fewest.count == REPLICAS
    eventually(lambda: len(layout.instances(POOL)) == 3)
    assert old.isdisjoint(layout.instances(POOL))
    eventually(lambda: {node.availability for node in swarm.cluster.nodes() if not node.member} == {"active"})


def _kill_at_each_line(swarm: DrainedSwarm, *arguments: str) -> None:
    for lines in count(1):
        with start_scripts_cluster(swarm.cluster, *arguments) as command:
            assert command.stderr is not None
            shown = list(islice(command.stderr, lines))
            if len(shown) < lines:
                assert command.wait() == 0, shown
                return
            command.kill()


def _last_update(swarm: DrainedSwarm) -> str:
    state: str = ask(swarm.cluster, "/services/web").get("UpdateStatus", {}).get("State", "")
    return state


def _moves(swarm: DrainedSwarm) -> int:
    return swarm.cluster.said("steward").count("steward: move")


TRAPS: dict[str, Callable[[DrainedSwarm], None]] = {
    "writes-to-the-node": writes_to_the_node,
    "settings-that-an-old-api-drops": settings_that_an_old_api_drops,
    "an-update-that-has-failed": partial(
        an_update_that_has_failed, restart="any", reason="its last update failed"
    ),
    # A failed task that Swarm does not restart counts as finished work.
    "an-update-that-has-failed-without-restarts": partial(
        an_update_that_has_failed, restart="none", reason="its tasks run to completion"
    ),
    **{
        f"new-tasks-that-never-get-healthy-{action}": partial(
            new_tasks_that_never_get_healthy, failure_action=action
        )
        for action in ("continue", "rollback", "pause")
    },
    "new-tasks-that-keep-restarting": partial(
        new_tasks_that_never_get_healthy, failure_action="pause", restart_delay="1s"
    ),
    "new-tasks-that-crash": new_tasks_that_crash,
    "a-stack-that-is-deployed": a_stack_that_is_deployed,
    "a-stack-that-is-deployed-while-a-pool-shrinks": a_stack_that_is_deployed_while_a_pool_shrinks,
    "a-worker-that-dies-while-its-pool-changes": a_worker_that_dies_while_its_pool_changes,
    "a-job": a_job,
    "one-replica-that-may-not-run-twice": one_replica_that_may_not_run_twice,
    "a-rollback-afterwards": a_rollback_afterwards,
    "commands-that-are-killed": commands_that_are_killed,
}


@pytest.fixture(scope="module")
def formed(tmp_path_factory: pytest.TempPathFactory) -> Iterator[AgentCluster]:
    """Forms one cluster for all traps."""
    with cluster_in(tmp_path_factory.mktemp("lab")) as cluster:
        layout = cluster.layout
        layout.spread, layout.survive, layout.pools = (1,), "none", {"general": 3}
        layout.write_plan()
        cluster.form()
        yield cluster


@pytest.mark.part("pools")
@pytest.mark.parametrize("trap", TRAPS)
def test_a_drain_keeps_tasks_running_in_each_case_where_plain_swarm_would_lose_them(
    formed: AgentCluster, trap: str
) -> None:
    swarm = DrainedSwarm(formed)
    try:
        TRAPS[trap](swarm)
    finally:
        swarm.clear()
