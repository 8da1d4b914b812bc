"""Engine behaviour that the steward relies on. It runs against the fault model's engine and a real one.

A subclass provides the fixture `swarm`, with:

- `leader` and `follower`: an `Engine` on each of two managers, and `worker`: one on a worker;
- `deploy(replicas)`, which returns the service ID, and `remove(service)`;
- `power_off(node)`, for one of the two workers;
- `wait(condition)`, which returns the condition's first true value.
"""

from dataclasses import replace

import pytest

from quorate.agent.steward.apply import commit_proof
from quorate.client.logs.task_logs import last_lines
from quorate.errors import Failed
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.state.completion import run_to_completion
from quorate.swarm.state.migrations import is_stalled, withdrawn_spec

UNKNOWN = "z" * 25


def status_of(call, *arguments, **options):
    with pytest.raises(EngineRefused) as refusal:
        call(*arguments, **options)
    return refusal.value.status


def raw_tasks(engine, **filters):
    return engine._ask("task list", lambda api: api.tasks(filters=filters))


def workers(engine):
    return sorted((node for node in engine.nodes() if node.ready and not node.member), key=lambda n: n.id)


def running_service(swarm):
    service = swarm.deploy(2)
    swarm.wait(lambda: swarm.leader.demand().running.get(service) == 2)
    return next(listed for listed in swarm.leader.services() if listed.id == service)


class EngineContract:
    def test_a_worker_engine_refuses_to_list_any_kind_of_swarm_object(self, swarm):
        worker = swarm.worker
        for call in (worker.swarm, worker.nodes, worker.services, worker.tasks, worker._summarize_tasks):
            assert status_of(call) == 503

    def test_a_follower_manager_can_write_but_cannot_prove_leadership(self, swarm):
        before = workers(swarm.follower)[0]
        swarm.follower.update_node(before)
        assert workers(swarm.leader)[0].version > before.version
        with pytest.raises(Failed, match="is not the leader"):
            swarm.follower.prove_leadership(swarm.follower.membership().node_id)
        swarm.wait(lambda: swarm.leader.prove_leadership(swarm.leader.membership().node_id) is None)

    def test_a_proof_of_leadership_commits_a_write_that_changes_no_node(self, swarm):
        engine, node_id = swarm.leader, swarm.leader.membership().node_id
        before = next(node for node in engine.nodes() if node.id == node_id)
        commit_proof(engine, node_id)
        assert before in engine.nodes()
        first = engine.last_proof()
        commit_proof(engine, node_id)
        assert engine.last_proof().version > first.version

    def test_the_engine_refuses_to_update_an_unknown_node_or_with_a_stale_version(self, swarm):
        engine = swarm.leader
        node = workers(engine)[0]
        engine.update_node(node, labels={"rack": "1"})
        assert status_of(engine.update_node, node, labels={"rack": "2"}) == 500
        assert workers(engine)[0].labels == {**node.labels, "rack": "1"}
        assert status_of(engine.update_node, replace(node, id=UNKNOWN)) == 404

    def test_overriding_the_raft_snapshot_interval_is_reversible_and_version_checked(self, swarm):
        engine = swarm.leader
        *identity, before = engine.inspect_swarm()
        engine.update_swarm(before.with_forced_snapshots())
        assert status_of(engine.update_swarm, before) == 500
        *_, forced = engine.inspect_swarm()
        assert (forced.snapshot_interval, forced.overridden) == (1, True)
        engine.update_swarm(forced.restored())
        *same_identity, after = engine.inspect_swarm()
        assert (same_identity, after.raw) == (identity, before.raw)

    def test_extending_the_heartbeat_period_is_reversible(self, swarm):
        engine = swarm.leader
        *_, before = engine.inspect_swarm()
        assert before.has_short_heartbeat
        engine.update_swarm(before.with_extended_heartbeat())
        *_, extended = engine.inspect_swarm()
        assert (extended.heartbeat_seconds, extended.heartbeat_extended) == (20, True)
        engine.update_swarm(extended.with_restored_heartbeat())
        assert engine.inspect_swarm()[-1].raw == before.raw

    def test_removing_a_manager_fails_and_removing_an_unknown_node_succeeds(self, swarm):
        assert status_of(swarm.leader.remove_node, swarm.follower.membership().node_id) == 400
        swarm.leader.remove_node(UNKNOWN)

    def test_the_engine_refuses_to_update_a_removed_service_or_with_a_stale_version(self, swarm):
        engine, service = swarm.leader, running_service(swarm)
        assert not engine.services(label="marked")
        engine.update_service(service, {**service.spec, "Labels": {"marked": ""}})
        assert [listed.id for listed in engine.services(label="marked")] == [service.id]
        assert status_of(engine.update_service, service, service.spec) == 500
        swarm.remove(service.id)
        assert status_of(engine.update_service, service, service.spec) == 404

    def test_the_engine_combines_task_filters_with_and_but_fails_on_an_unknown_id(self, swarm):
        engine, service = swarm.leader, running_service(swarm).id
        node = workers(engine)[0].id
        assert len(raw_tasks(engine, service=[service])) == 2
        assert len(raw_tasks(engine, service=[service], node=[node])) == 1
        assert not engine.tasks(services=[service], wanted="shutdown")
        assert status_of(raw_tasks, engine, service=[service, UNKNOWN]) == 404
        assert status_of(raw_tasks, engine, node=[node, UNKNOWN]) == 404
        # The gateway retries without the unknown IDs, but never with an empty filter.
        assert len(engine.tasks(services=[service, UNKNOWN], nodes=[node, UNKNOWN])) == 1
        assert engine.tasks(services=[UNKNOWN]) == engine.tasks(nodes=[UNKNOWN]) == []

    def test_the_engine_returns_one_task_as_it_lists_it_or_none_for_an_unknown_id(self, swarm):
        task = swarm.leader.tasks(services=[running_service(swarm).id])[0]
        assert (swarm.leader.task(task.id), swarm.leader.task(UNKNOWN)) == (task, None)

    def test_a_task_on_a_dead_node_stays_running_and_outlives_its_service(self, swarm):
        engine, service = swarm.leader, running_service(swarm).id
        node = workers(engine)[0]
        swarm.power_off(node)
        (task,) = swarm.wait(lambda: engine.tasks(nodes=[node.id], services=[service], wanted="shutdown"))
        assert task.state == "running"
        assert node.id not in {
            listed.node for listed in engine.occupancy().tasks if listed.service == service
        }
        swarm.remove(service)
        swarm.wait(lambda: replace(task, wanted="remove") in engine.tasks(nodes=[node.id]))
        assert status_of(raw_tasks, engine, service=[service]) == 404


class ContractStack:
    """The services of one test in `DeploymentContract`, which a subclass's fixture `stack` returns.

    `engine` is a `StackEngine` on the leader at `docker_host`. `image` has a shell, and `unhealthy_image`
    also has a health check that fails after a second. `wait` is as above.
    """

    name = "contract"

    def __init__(self, engine, docker_host, image, unhealthy_image, wait):
        self.engine, self.docker_host, self.wait = engine, docker_host, wait
        self.image, self.unhealthy_image = image, unhealthy_image

    def spec(self, name, script, mode=None, restart=None, **container):
        labels = {"com.docker.stack.namespace": self.name}
        container = {"Image": self.image, "Args": ["sh", "-c", script], "Labels": labels, **container}
        return {
            "Name": name,
            "Labels": labels,
            "Mode": mode or {"Replicated": {"Replicas": 1}},
            "TaskTemplate": {"ContainerSpec": container, "RestartPolicy": restart or {"Condition": "none"}},
            "UpdateConfig": None if mode else {"FailureAction": "continue", "Monitor": 10**8},
        }

    def write(self, spec, login=""):
        def attempt():
            try:
                self.engine.write_service(self.engine.service(spec["Name"]), spec, login)
            except EngineRefused as refusal:
                assert "out of sequence" in refusal.said
                return False
            return True

        self.wait(attempt)

    def tasks(self, name):
        state = self.engine.stack(self.name)
        return state.tasks_of(next(service for service in state.services if service.name == name))

    def reaches(self, name, *states):
        """Wait until a service's tasks have these states, the oldest first, and return the tasks."""
        self.wait(lambda: tuple(task.state for task in self.tasks(name)) == states)
        return self.tasks(name)

    def remove(self):
        for service in self.engine.stack(self.name).services:
            self.engine.remove_service(service.id)


class DeploymentContract:
    """Engine behavior that deployments rely on. It runs against `memory_swarm` and a real engine."""

    def test_a_finished_task_runs_again_only_if_its_template_or_credentials_change(self, stack):
        spec = stack.spec("once", "echo done >&2")
        stack.write(spec)
        (task,) = stack.reaches("once", "complete")
        (line,) = last_lines(stack.docker_host, [task], 10).lines
        assert (line.stream, line.text) == ("stderr", "done")

        stack.write({**spec, "Labels": {**spec["Labels"], "changed": ""}})
        stack.write(spec, login="e30=")
        stack.reaches("once", "complete", "complete")
        stack.write({**spec, "TaskTemplate": {**spec["TaskTemplate"], "ForceUpdate": 1}})
        stack.reaches("once", "complete", "complete", "complete")

    def test_a_task_that_its_health_check_stops_completes_unless_it_is_protected(self, stack):
        script, image = "trap 'exit 0' TERM; sleep 2; sleep 2; sleep 1; echo finished", stack.unhealthy_image
        own = {"Test": ["CMD-SHELL", "exit 1"]}
        stack.write(stack.spec("stopped", script, Image=image))
        for spec in (
            stack.spec("inherited", script, Image=image),
            stack.spec("own", script, Image=image, Healthcheck=own),
        ):
            stack.write({**spec, "TaskTemplate": run_to_completion(spec["TaskTemplate"])})

        (stopped,), (inherited,) = (stack.reaches(name, "complete") for name in ("stopped", "inherited"))
        (killed,) = stack.reaches("own", "failed")
        lines = last_lines(stack.docker_host, [stopped, inherited, killed], 10).lines
        assert [(line.task, line.text) for line in lines] == [(inherited.id, "finished")]
        assert (stopped.error, "unhealthy container" in killed.error) == ("", True)

    def test_a_task_that_swarm_shuts_down_never_completes_whatever_its_exit_code(self, stack):
        stack.write(stack.spec("replaced", "trap 'exit 0' TERM; sleep 3; sleep 3; sleep 3; sleep 9999"))
        stack.reaches("replaced", "running")
        stack.write(stack.spec("replaced", "true"))
        stack.reaches("replaced", "shutdown", "complete")

    def test_a_restart_policy_allows_one_attempt_more_than_its_maximum(self, stack):
        policy = {"Condition": "on-failure", "MaxAttempts": 1, "Delay": 10**8}
        stack.write(stack.spec("retried", "exit 3", restart=policy))
        stack.reaches("retried", "failed", "failed")
        stack.wait(lambda: is_stalled(stack.engine.service("retried"), stack.tasks("retried")))
        assert [task.error for task in stack.tasks("retried")] == ["task: non-zero exit (3)"] * 2

    def test_withdrawing_deletes_a_rejected_or_pending_task_but_keeps_a_failed_jobs(self, stack):
        pending = stack.spec("pending", "true")
        pending["TaskTemplate"]["Placement"] = {"Constraints": ["node.labels.missing==true"]}
        specs = {
            "pending": pending,
            "rejected": stack.spec("rejected", "true", Image=f"{stack.image.rpartition('/')[0]}/missing:1"),
            "failed": stack.spec("failed", "exit 3", mode={"ReplicatedJob": {}}),
        }
        assert status_of(stack.engine.create_service, {**specs["failed"], "UpdateConfig": {}}) == 400
        for spec in specs.values():
            stack.write(spec)
        for name in specs:
            stack.reaches(name, name)
            stack.wait(lambda name=name: is_stalled(stack.engine.service(name), stack.tasks(name)))
            stack.write(withdrawn_spec(stack.engine.service(name)))

        stack.reaches("pending")
        stack.reaches("rejected")
        stack.write(specs["failed"])
        stack.reaches("failed", "failed", "failed")

    def test_a_config_has_a_unique_name_and_only_its_labels_can_change(self, stack):
        engine = stack.engine
        engine.create_config("contract", {"contract": "true"}, b"data")
        assert status_of(engine.create_config, "contract", {}, b"data") == 409
        (config,) = engine.configs("contract", "true")
        assert status_of(engine.label_config, replace(config, data=b"other"), {}) == 400
        engine.label_config(config, {"more": ""})
        assert status_of(engine.label_config, config, {}) == 500
        (changed,) = engine.configs("contract", "true")
        assert changed.updated >= config.updated > 0
        engine.remove_config(changed)

    def test_a_secret_can_be_compared_but_neither_read_nor_removed_while_in_use(self, stack):
        engine = stack.engine
        key = engine.create_object("secret", {"Name": "contract", "Data": "YQ=="})
        raw = engine.objects("secret")["contract"]
        assert "Data" not in raw["Spec"]
        assert [engine.has_content("secret", raw, data) for data in ("YQ==", "Yg==")] == [True, False]
        file = {"Name": "key", "UID": "0", "GID": "0", "Mode": 0o444}
        spec = stack.spec("user", "true", Secrets=[{"SecretID": key, "SecretName": "contract", "File": file}])
        assert not list(engine.invalid_services([spec]))
        assert engine.service("user") is None
        stack.write(spec)
        assert status_of(engine.remove_object, "secret", raw) == 400
        stack.remove()
        engine.remove_object("secret", raw)


class VolumePluginContract:
    """Engine behaviour that the volume plugin relies on. It needs real containers, so it has no fake.

    A subclass provides the fixture `node`: a swarm of one engine with a recording plugin. It has `calls`, a
    list of (call, name, caller); `docker(*arguments)`; `run(name)` and `serve(name)`, which start a container
    or service with that volume at /var/www; `on_mount`, called with `is_abandoned`; `crash_engine()`; and
    `wait`.
    """

    def test_the_engine_gives_each_container_and_docker_cp_the_plugins_mount_path(self, node):
        first = node.run("shared")
        caller = node.docker("exec", first, "cat", "/var/www/caller")
        assert [call for call, *_ in node.calls] == ["Create", "Mount", "Unmount", "Mount"]
        assert node.calls[1][2] != node.calls[3][2] == caller
        assert (
            node.docker("exec", node.run("shared"), "cat", "/var/www/caller") == node.calls[-1][2] != caller
        )

        node.calls.clear()
        node.docker("cp", f"{first}:/var/www/caller", "-")
        node.wait(lambda: node.calls == [("Mount", "shared", caller), ("Unmount", "shared", caller)])

    def test_only_docker_volume_rm_makes_the_engine_call_a_volume_plugins_remove(self, node):
        node.docker("rm", "--force", "--volumes", node.run("unused"))
        node.docker("volume", "prune", "--force")
        assert "Remove" not in [call for call, *_ in node.calls]
        node.docker("volume", "rm", "unused")
        assert node.calls[-1] == ("Remove", "unused", "")

    def test_a_volume_plugin_mount_error_fails_the_task_with_the_plugins_message(self, node):
        def refuse(is_abandoned):
            raise Failed("it is in another zone")

        node.on_mount = refuse
        node.serve("refused")
        columns = ("--no-trunc", "--format", "{{.DesiredState}} {{.Error}}")
        task = node.wait(
            lambda: "zone" in (line := node.docker("service", "ps", *columns, "refused")) and line
        )
        assert "it is in another zone" in task

    def test_the_engine_retries_a_timed_out_volume_mount_with_the_same_task(self, node):
        def block_once(is_abandoned):
            node.on_mount = None
            node.wait(is_abandoned, pause=1)

        node.on_mount = block_once
        node.serve("slow")
        tasks = ("service", "ps", "--format", "{{.CurrentState}}", "slow")
        assert node.wait(lambda: "Running" in node.docker(*tasks), pause=3)
        assert len(node.docker(*tasks).splitlines()) == 1
        assert ("Unmount", *node.calls[1][1:]) not in node.calls

    def test_a_container_is_stopped_after_an_engine_crash(self, node):
        container = node.run("crashed")
        node.crash_engine()
        assert node.docker("inspect", "--format", "{{.State.Running}}", container) == "false"
