"""`service_state` for every mode and restart policy, all at once on one real engine."""

import itertools
import time

import pytest

from quorate.swarm.docker.client import Engine
from quorate.swarm.state.health_checks import UNHEALTHY, describe_probe
from quorate.swarm.state.service_state import Phase, service_state
from quorate_lab.hosts.registry import busybox_rootfs

pytestmark = [pytest.mark.part("stacks"), pytest.mark.every_engine]

MODES = ("replicated", "global", "replicated-job", "global-job")
POLICIES = {
    "any": {"Condition": "any", "Delay": 3 * 10**9},
    "hourly": {"Condition": "any", "Delay": 3600 * 10**9},
    "on-failure": {"Condition": "on-failure", "Delay": 3 * 10**9},
    "limited": {"Condition": "on-failure", "Delay": 10**9, "MaxAttempts": 1},
    "none": {"Condition": "none"},
}
AFTER_EXIT_0 = {"any": Phase.CRASH_LOOPING, "hourly": Phase.WAITING}
AFTER_EXIT_1 = {"any": Phase.CRASH_LOOPING, "on-failure": Phase.CRASH_LOOPING, "hourly": Phase.FAILING}


class OneNodeSwarm:
    def __init__(self, bare):
        self.host = bare.host(1)
        bare.engines(self.host)
        self.docker = lambda *arguments: bare.docker(self.host, *arguments)
        self.docker("swarm", "init", "--advertise-addr", self.host.spec.plug.address)
        self.engine = Engine(f"unix://{self.host.socket}", 60)
        self.api = self.engine._client()
        self.api.import_image_from_data(busybox_rootfs(), repository="busybox")
        self.image = self.api.inspect_image("busybox")["Id"]  # Swarm does not try to pull an ID.

    def create(self, name, script, mode="replicated", policy="any", container=None, **template):
        spec = {"Image": self.image, "Command": ["/bin/sh", "-c", script], "StopGracePeriod": 10**6}
        template |= {"ContainerSpec": spec | (container or {}), "RestartPolicy": POLICIES[policy]}
        template["Networks"] = [{"Target": "host"}]  # A network namespace for each task costs CPU time.
        key = mode.title().replace("-", "")
        body = {"Name": name, "Mode": {key: {"Replicas": 1} if key == "Replicated" else {}}}
        self.engine._post("service create", "/services/create", body | {"TaskTemplate": template}, 60)

    def states(self):
        services = self.engine.services()
        tasks = self.engine.task_history([service.id for service in services])
        return {service.name: service_state(service, tasks, time.time()) for service in services}


def test_service_states_are_classified_correctly_for_every_mode_and_restart_policy(ground, eventually):
    swarm, expected = OneNodeSwarm(ground), {}
    for mode, policy in itertools.product(MODES, POLICIES):
        after_success = Phase.FINISHED if "job" in mode else AFTER_EXIT_0.get(policy, Phase.FINISHED)
        for code, phase in enumerate((after_success, AFTER_EXIT_1.get(policy, Phase.FAILED))):
            swarm.create(f"{mode}-{policy}-{code}", f"exit {code}", mode, policy)
            expected[f"{mode}-{policy}-{code}"] = phase
    # SwarmKit looks up a global job's restart history under the wrong key, so it ignores the limit.
    expected["global-job-limited-1"] = Phase.CRASH_LOOPING
    for mode in MODES:
        swarm.create(f"{mode}-runs", "sleep 1d", mode)
        swarm.create(f"{mode}-huge", "true", mode, Resources={"Reservations": {"MemoryBytes": 2**50}})
        expected |= {f"{mode}-runs": Phase.RUNNING, f"{mode}-huge": Phase.UNSCHEDULABLE}
    probe = {"Test": ["CMD-SHELL", "echo no database; exit 1"], "Interval": 10**9, "Retries": 1}
    swarm.create("sick", "sleep 1d", policy="hourly", container={"Healthcheck": probe})
    swarm.create("slow", "sleep 1d", container={"Healthcheck": probe | {"Interval": 3600 * 10**9}})
    swarm.create("nowhere", "true", "global", Placement={"Constraints": ["node.role==worker"]})
    expected |= {"sick": Phase.FAILING, "slow": Phase.STARTING, "nowhere": Phase.IDLE}
    reached = {}

    def all_reached():
        states = swarm.states()
        for name, state in states.items():
            if state.phase is expected[name] and name not in reached:
                reached[name] = state
                if state.phase is Phase.CRASH_LOOPING:
                    swarm.api.remove_service(name)
        missing = [
            f"{name}: {state.phase} {state.cause}" for name, state in states.items() if name not in reached
        ]
        assert reached.keys() == expected.keys(), "\n".join(missing)
        return True

    eventually(all_reached, pause=2)

    states = swarm.states()
    assert {name: state.phase for name, state in states.items()} == {name: expected[name] for name in states}
    assert "non-zero exit (1)" in reached["global-any-1"].cause
    assert "insufficient resources" in states["replicated-huge"].cause
    assert states["replicated-hourly-0"].next_run == pytest.approx(time.time() + 3600, abs=300)
    assert UNHEALTHY in states["sick"].cause
    log = swarm.engine.health_log(states["sick"].task.id)
    assert describe_probe(log) == "the last probe exited with 1: no database"


def test_docker_reruns_finished_replicated_tasks_on_a_forced_update_but_not_a_drain(ground, eventually):
    swarm = OneNodeSwarm(ground)
    for mode, policy in itertools.product(MODES[:2], ("none", "hourly")):
        swarm.create(f"{mode}-{policy}", "true", mode, policy)

    def last_runs():
        states = swarm.states()
        assert all(state.has_finished_work for state in states.values())
        return {name: state.last_run for name, state in states.items()}

    before = eventually(last_runs)
    eventually(lambda: [task.state for task in swarm.engine.tasks(wanted="ready")] == ["ready"] * 2)
    (node,) = swarm.engine.nodes()
    swarm.docker("node", "update", "--availability=drain", node.id)
    eventually(lambda: swarm.states()["global-hourly"].phase is Phase.IDLE)
    assert swarm.states()["replicated-hourly"].phase is Phase.WAITING
    eventually(lambda: swarm.engine.tasks_alive(node.id) == 0)

    # A global service gets a new task on a reactivated node, unless its restart policy forbids that.
    swarm.docker("node", "update", "--availability=active", node.id)
    after = eventually(lambda: (runs := last_runs())["global-hourly"] > before["global-hourly"] and runs)
    assert {name for name in after if after[name] != before[name]} == {"global-hourly"}

    for name in after:
        swarm.docker("service", "update", "--detach", "--force", "--no-resolve-image", name)
    eventually(lambda: all(run > after[name] for name, run in last_runs().items()))


def test_a_services_state_ignores_the_task_history_of_a_removed_replica(ground, eventually):
    swarm = OneNodeSwarm(ground)
    swarm.create("app", "sleep 1d", policy="limited")

    def update(option, running):
        before = {task.id for task in swarm.engine.tasks()}
        swarm.docker(
            "service", "update", "--detach", "--no-resolve-image", "--update-parallelism=0", option, "app"
        )
        kept = before if option == "--force" else set()
        eventually(
            lambda: (
                sum(task.state == "running" and task.id not in kept for task in swarm.engine.tasks())
                == running
            )
        )

    update("--replicas=2", 2)
    update("--force", 2)
    update("--replicas=1", 1)
    eventually(lambda: not swarm.engine.tasks(wanted="remove"))

    assert {task.slot for task in swarm.engine.tasks()} == {1, 2}
    state = swarm.states()["app"]
    assert (state.phase, len(state.slots)) == (Phase.RUNNING, 1)
