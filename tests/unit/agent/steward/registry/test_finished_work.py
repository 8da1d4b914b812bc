"""No update by the steward runs finished work again."""

from dataclasses import replace

import pytest

from quorate.agent.journal import Journal
from quorate.agent.steward import apply
from quorate.agent.steward.registry.renew_logins import LoginRenewal
from quorate.agent.steward.task_history import misleading_tasks
from quorate.errors import Failed
from quorate.swarm.state.migrations import LABEL_MIGRATION
from quorate.swarm.state.pins import Pin, with_pin
from quorate.swarm.state.reduced_count import counted_spec, reduced_spec, unreduced_spec
from quorate.swarm.state.registry_login import RegistryLogin
from quorate.swarm.state.service_state import EVICTED
from quorate.swarm.state.services import ServiceTask, SwarmService
from quorate.swarm.state.start_first import MoveMode, moved_spec, resized_spec, restored_spec, widened_spec

ECR = "123456789012.dkr.ecr.us-east-1.amazonaws.com"
HOUR = 3600.0
NOW = 100 * HOUR
NEVER = {"Condition": "none"}
ON_FAILURE = {"Condition": "on-failure"}
THREE_ATTEMPTS = {"Condition": "on-failure", "MaxAttempts": 3}
HOURLY = {"Condition": "any", "Delay": int(HOUR * 1e9)}


def service(policy, replicas=1, image="app:1", **fields):
    template = {"ContainerSpec": {"Image": f"{ECR}/{image}"}, "RestartPolicy": policy, "Placement": {}}
    spec = {"Name": "app", "Mode": {"Replicated": {"Replicas": replicas}}, "TaskTemplate": template}
    return SwarmService("app", 1, spec, **fields)


def task(owner, state, *, wanted=None, slot=1, age=60.0, **fields):
    wanted = wanted or ("running" if state in {"running", "preparing"} else "shutdown")
    fields = {"template": owner.template, "created": NOW - age, "changed": NOW - age} | fields
    return ServiceTask(f"{state}{slot}{age}", "app", "n1", slot, state, wanted, **fields)


def between_runs(owner, state="ready"):
    return [task(owner, "complete", age=61), task(owner, state, wanted="ready")]


class RenewalSwarm:
    """The engine, its events and ECR for one service. `after_read` has the tasks of the following reads."""

    def __init__(self, current, tasks, after_read=None):
        self.service, self.history, self.after_read = current, tasks, after_read
        self.now, self.writes = NOW, 0
        journal = Journal("test", quiet=True)
        self.renewal = LoginRenewal(self, self, self, journal, ECR, self.clock, wall_clock=self.clock)

    def clock(self):
        return self.now

    def renews(self, after=0.0):
        self.now += after
        before = self.writes
        self.renewal.renew()
        return self.writes > before

    @property
    def notes(self):
        return " ".join(note.text for note in self.renewal.notes)

    def wait(self, _seconds):
        return True

    def registry_login(self, registry):
        return RegistryLogin(registry, "AWS", "token", 12 * HOUR)

    def services(self):
        return [self.service]

    def tasks(self, services):
        tasks, self.history = self.history, self.after_read or self.history
        return tasks

    def update_service(self, current, spec, _login):
        self.writes += 1
        self.service = replace(current, spec=spec, update="")


@pytest.mark.parametrize(
    ("policy", "state", "error"),
    [
        (NEVER, "complete", ""),
        (NEVER, "failed", "exit 1"),
        (NEVER, "rejected", EVICTED),
        (ON_FAILURE, "complete", ""),
        (THREE_ATTEMPTS, "failed", "exit 1"),
    ],
)
def test_ecr_login_renewal_of_a_finished_service_is_postponed_and_reported(policy, state, error):
    app = service(policy)
    swarm = RenewalSwarm(app, [task(app, state, error=error)])
    assert not swarm.renews() and not swarm.renews(after=24 * HOUR)
    assert "service app: it has finished" in swarm.notes


def test_ecr_renewal_skips_a_service_with_a_finished_replica_to_avoid_rerunning_it():
    app = service(ON_FAILURE, replicas=2)
    assert not RenewalSwarm(app, [task(app, "complete"), task(app, "running", slot=2, age=9 * HOUR)]).renews()


def test_an_ecr_login_is_renewed_although_one_replica_has_used_up_its_restarts():
    app = service(THREE_ATTEMPTS, replicas=2)
    assert RenewalSwarm(app, [task(app, "failed"), task(app, "running", slot=2, age=9 * HOUR)]).renews()


def test_the_ecr_login_of_a_running_task_that_may_finish_is_renewed_after_an_hour():
    app = service(ON_FAILURE)
    swarm = RenewalSwarm(app, [task(app, "running")])
    assert not swarm.renews() and "could run again" in swarm.notes
    assert swarm.renews(after=HOUR)


@pytest.mark.parametrize(("policy", "earlier"), [(NEVER, []), (ON_FAILURE, ["complete"])])
def test_the_ecr_login_of_a_run_once_service_is_not_renewed_during_a_long_run(policy, earlier):
    app = service(policy)
    history = [task(app, state, age=48 * HOUR) for state in earlier]
    assert not RenewalSwarm(app, [*history, task(app, "running", age=9 * HOUR)]).renews()


@pytest.mark.parametrize(("policy", "earlier"), [(NEVER, []), (ON_FAILURE, ["complete"])])
def test_a_run_once_service_gets_one_ecr_login_renewal_after_a_failed_image_pull(policy, earlier):
    app = service(policy)
    history = [task(app, state, age=48 * HOUR) for state in earlier]
    swarm = RenewalSwarm(app, [*history, task(app, "running", age=13 * HOUR)])
    assert not swarm.renews()

    swarm.history.append(task(app, "rejected", age=1, error="No such image"))

    assert swarm.renews(after=5)
    assert not swarm.renews(after=7 * HOUR)


def test_new_credentials_do_not_start_a_run_once_service_long_after_its_rejection():
    app = service(NEVER)
    swarm = RenewalSwarm(app, [task(app, "rejected", age=1, error="No such image")])
    assert swarm.renews()
    swarm.history.append(task(app, "rejected", age=0, error="No such image"))

    assert [swarm.renews(after=7 * HOUR) for _ in range(3)] == [False] * 3
    assert "unattended" in swarm.notes


def test_a_failed_ecr_pull_beside_a_finished_replica_is_reported_with_a_manual_fix():
    app = service(ON_FAILURE, replicas=2)
    swarm = RenewalSwarm(app, [task(app, "complete"), task(app, "rejected", slot=2, error="No such image")])
    assert not swarm.renews()
    assert "--with-registry-auth" in swarm.notes


def test_ecr_renewal_of_an_externally_started_service_never_repeats_a_finished_run():
    swarm = RenewalSwarm(service(NEVER, replicas=0), [])
    assert swarm.renews()
    app = swarm.service = service(NEVER)
    swarm.history = [task(app, "complete")]
    assert not swarm.renews(after=13 * HOUR)

    swarm.history.append(task(app, "rejected", age=1 - 13 * HOUR, error="No such image"))
    swarm.service = replace(app, update="paused", former_image=app.image)

    assert swarm.renews(after=5)
    assert not swarm.renews(after=5)


def test_an_update_paused_by_a_postponed_ecr_login_renewal_is_resumed_only_once():
    old = service(ON_FAILURE, replicas=2, image="app:0")
    swarm = RenewalSwarm(old, [task(old, "running"), task(old, "running", slot=2)])
    assert not swarm.renews()
    paused = swarm.service = service(ON_FAILURE, replicas=2, update="paused", former_image=old.image)
    swarm.history = [task(old, "running"), task(paused, "rejected", slot=2)]

    assert swarm.renews(after=5)
    swarm.service = paused
    assert not swarm.renews(after=7 * HOUR) and not swarm.renews(after=5)


def test_a_periodic_services_ecr_login_is_renewed_once_its_next_task_has_the_image():
    app = service(HOURLY)
    swarm = RenewalSwarm(app, [task(app, "running")])
    assert not swarm.renews()
    swarm.history = between_runs(app, "preparing")
    assert not swarm.renews(after=5) and "start early" in swarm.notes
    swarm.history = between_runs(app)
    assert swarm.renews(after=5)


def test_an_update_paused_by_a_finished_periodic_run_does_not_delay_ecr_renewal():
    old = service(HOURLY, image="app:0")
    swarm = RenewalSwarm(old, between_runs(old))
    assert swarm.renews()
    swarm.service = service(HOURLY, update="paused", former_image=old.image)
    swarm.history = between_runs(swarm.service)
    assert swarm.renews(after=5) and not swarm.notes


def test_a_periodic_task_whose_pull_failed_gets_a_new_ecr_login_when_its_run_is_due():
    app = service(HOURLY)
    swarm = RenewalSwarm(app, between_runs(app, "rejected"))
    assert not swarm.renews()
    assert swarm.renews(after=HOUR)


def test_a_waiting_periodic_task_with_outdated_constraints_postpones_ecr_renewal():
    app = service(HOURLY)
    pinned = replace(app, spec=with_pin(app.spec, Pin("quorate.instance", "i-1")))
    assert not RenewalSwarm(pinned, between_runs(app)).renews()


def test_ecr_login_renewal_is_skipped_if_a_task_finishes_just_before_the_update():
    app = service(ON_FAILURE)
    swarm = RenewalSwarm(app, [task(app, "running", age=2 * HOUR)], after_read=[task(app, "complete")])
    assert not swarm.renews() and "it has finished" in swarm.notes


def test_ecr_login_renewal_is_skipped_if_a_periodic_task_has_just_started_to_pull():
    app = service(HOURLY)
    swarm = RenewalSwarm(app, between_runs(app), after_read=between_runs(app, "preparing"))
    assert not swarm.renews() and "start early" in swarm.notes


UPDATES = {
    "move": lambda app: moved_spec(app, ["n1"], 1),
    "rebalance": widened_spec,
    "pin": lambda app: with_pin(app.spec, Pin("quorate.instance", "i-1")),
    "scale": lambda app: counted_spec(app, 3),
    "resize": lambda app: resized_spec(app, {"Limits": {"NanoCPUs": 1}}),
    "rewrite": lambda app: app.spec,
}


@pytest.mark.parametrize("update", UPDATES)
def test_the_steward_refuses_to_update_a_service_that_has_a_finished_task(update):
    app = service(ON_FAILURE, replicas=2)
    swarm = RenewalSwarm(app, [task(app, "complete"), task(app, "running", slot=2)])
    with pytest.raises(Failed, match="would rerun it"):
        apply.update_service(swarm, app, UPDATES[update](app))
    assert swarm.writes == 0


def test_the_steward_does_not_reduce_a_count_whose_restore_would_rerun_a_task():
    app = service(ON_FAILURE, replicas=2)
    swarm = RenewalSwarm(app, [task(app, "complete"), task(app, "running", slot=2)])
    with pytest.raises(Failed, match="would rerun it"):
        apply.reduce_count(swarm, app)
    assert swarm.writes == 0


@pytest.mark.parametrize(
    ("newest", "updated", "removed"),
    [("complete", [9, 1, 5], 2), ("complete", [1, 2, 5], 0), ("running", [9, 1, 5], 0)],
    ids=["reported out of order", "in order", "not finished"],
)
def test_a_finished_replicas_older_tasks_are_removed_only_if_swarm_would_rerun_it(newest, updated, removed):
    app = service(ON_FAILURE, replicas=2)
    tasks = [task(app, "rejected", age=90), task(app, "failed", age=80), task(app, newest)]
    other_slot = task(app, "failed", slot=2, age=99)
    times = {other_slot.id: 99} | dict(zip((task.id for task in tasks), updated, strict=True))
    assert list(misleading_tasks(app, [other_slot, *tasks], times)) == tasks[:removed]


def test_the_steward_refuses_to_update_a_swarm_job():
    job = SwarmService("app", 1, {**service(NEVER).spec, "Mode": {"ReplicatedJob": {}}})
    with pytest.raises(Failed, match="it is a job"):
        apply.update_service(RenewalSwarm(job, []), job, job.spec)


@pytest.mark.parametrize(
    ("update", "allowed"), [("move", False), ("resize", False), ("pin", True), ("scale", True)]
)
def test_the_steward_updates_a_periodic_service_only_if_its_waiting_task_is_kept(update, allowed):
    app = service(HOURLY)
    swarm = RenewalSwarm(app, between_runs(app))
    if allowed:
        apply.update_service(swarm, app, UPDATES[update](app))
    else:
        with pytest.raises(Failed, match="start early"):
            apply.update_service(swarm, app, UPDATES[update](app))
    assert swarm.writes == allowed


@pytest.mark.parametrize(
    ("change", "undo"),
    [
        (UPDATES["move"], restored_spec),
        (UPDATES["move"], lambda app: moved_spec(app, ["n1"], 1, mode=MoveMode.ABORT)),
        (lambda app: reduced_spec(app, 1), unreduced_spec),
    ],
    ids=["restore settings", "abort a move", "restore the count"],
)
def test_the_steward_reverts_its_temporary_service_change_even_if_a_task_finished(change, undo):
    app = service(ON_FAILURE, replicas=2)
    changed = replace(app, spec=change(app))
    swarm = RenewalSwarm(changed, [task(app, "complete")])
    apply.update_service(swarm, changed, undo(changed))
    assert swarm.service.spec == undo(changed) != changed.spec


def migrating(*histories):
    """Return a swarm with a migration. Each history has the states of one replica's tasks, oldest first."""
    migration = service(NEVER, replicas=len(histories))
    migration = replace(migration, spec=migration.spec | {"Labels": {LABEL_MIGRATION: "true"}})
    tasks = [
        task(
            migration, state, slot=slot, age=120 - index, error="No such image" if state == "rejected" else ""
        )
        for slot, history in enumerate(histories, 1)
        for index, state in enumerate(history.split())
    ]
    return RenewalSwarm(migration, tasks)


@pytest.mark.parametrize(
    "histories",
    [
        ["running"],
        ["complete"],
        ["rejected running"],
        ["rejected complete"],
        ["rejected failed"],
        ["rejected running", "preparing"],
    ],
    ids=", ".join,
)
def test_a_migration_that_can_pull_is_neither_renewed_nor_reported(histories):
    swarm = migrating(*histories)

    assert not swarm.renews() and not swarm.notes


@pytest.mark.parametrize(
    ("other", "advice"), [("complete", "--with-registry-auth"), ("running running", "when a task needs them")]
)
def test_a_migration_is_reported_while_one_of_its_replicas_cannot_pull(other, advice):
    swarm = migrating(other, "rejected")

    assert not swarm.renews() and advice in swarm.notes
