"""Which migrations run, when they count as completed, and which services may be written next."""

from copy import deepcopy

import pytest

from quorate.deploy.check.ports import waiting_cycles
from quorate.deploy.check.prepare import Prepared
from quorate.deploy.follow.convergence import LOGIN_SECONDS, Convergence, ServiceProgress
from quorate.deploy.plan.migrations import plan_migrations, running_migrations, unstarted_migrations
from quorate.deploy.read.dependencies import Condition, Dependency
from quorate.deploy.stack_specs import StackSpecs
from quorate.deploy.write.rollout_order import RolloutOrder
from quorate.swarm.state.stacks import StackState, read_stack

from .engine_objects import NODES, crashes, service, task

ONCE = {"Condition": "none"}
MIGRATE = service("migrate", RestartPolicy=ONCE)
JOB = {**MIGRATE, "Spec": {**MIGRATE["Spec"], "Mode": {"ReplicatedJob": {}}}}


MIGRATE["Spec"]["Labels"] = {"quorate.drain": "hold"}


def stack(services, *tasks):
    return read_stack(services, tasks, NODES)


def plan(wanted, before=None):
    return plan_migrations(StackSpecs({"migrate": wanted["Spec"]}), ["migrate"], before or StackState(), {})


@pytest.mark.parametrize(
    ("policy", "condition"),
    [(None, "none"), ({"MaxAttempts": 2}, "on-failure"), ({"Condition": "on-failure"}, "on-failure")],
)
def test_a_migration_never_restarts_after_success_and_never_rolls_back(policy, condition):
    wanted = service("migrate", RestartPolicy=policy)
    wanted["Spec"]["UpdateConfig"] = {"FailureAction": "rollback"}
    result = plan(wanted)
    spec = result.specs.services["migrate"]
    assert spec["TaskTemplate"]["RestartPolicy"]["Condition"] == condition
    assert (spec["UpdateConfig"], list(result.findings)) == ({"FailureAction": "continue"}, [])


def test_a_migration_that_could_never_complete_in_a_deployment_is_refused():
    scheduled = {"Spec": {**JOB["Spec"], "Labels": {"quorate.job.schedule": "0 3 * * *"}}}
    endless = service("migrate", RestartPolicy={"Condition": "any"})
    codes = [problem.code for wanted in (scheduled, endless) for problem in plan(wanted).findings]
    assert codes == ["migration-scheduled", "migration-restarts"]


@pytest.mark.parametrize(
    ("tasks", "completed"),
    [
        ([task("t", MIGRATE, "complete")], True),
        ([task("t", MIGRATE, "failed")], False),
        ([task("t", MIGRATE, "rejected")], False),
        ([task("t", MIGRATE, "shutdown", DesiredState="shutdown")], False),
        ([task("t", service("migrate", image="old", RestartPolicy=ONCE), "complete")], False),
        ([], False),
    ],
)
def test_an_unchanged_migration_runs_again_unless_its_spec_has_succeeded(tasks, completed):
    result = plan(MIGRATE, stack([MIGRATE], *tasks))
    forced = result.specs.services["migrate"]["TaskTemplate"].get("ForceUpdate")
    assert (bool(result.completed), bool(result.repeated), forced) == (
        completed,
        not completed,
        None if completed else 1,
    )


def test_a_changed_migration_and_a_job_run_even_after_a_success():
    labelled = {"Spec": {**MIGRATE["Spec"], "Labels": {"release": "2"}}}
    for wanted, live in ((service("migrate", image="next"), MIGRATE), (labelled, MIGRATE), (JOB, JOB)):
        assert not plan(wanted, stack([live], task("t", live, "complete"))).completed


def test_deploy_waits_for_a_running_migration_but_not_between_endless_retries():
    retrying, server = service("migrate", RestartPolicy={"Condition": "on-failure"}), service("migrate")
    states = [
        stack([MIGRATE], task("t", MIGRATE)),
        stack([JOB], task("t", JOB, DesiredState="complete")),
        stack([retrying], *crashes(retrying, 1), task("t", retrying)),
        stack([retrying], *crashes(retrying, 3), task("t", retrying)),
        stack([retrying], *crashes(retrying, 3), task("t", retrying, "ready", DesiredState="ready")),
        stack([MIGRATE], task("on a down node", MIGRATE, DesiredState="shutdown")),
        stack([server], task("t", server)),
    ]
    assert [bool(running_migrations(["migrate"], state)) for state in states] == [True] * 4 + [False] * 3


def test_deploy_waits_for_a_migration_whose_task_swarm_has_not_scheduled_yet():
    updated = service("migrate", RestartPolicy=ONCE, ForceUpdate=1)
    states = [stack([MIGRATE]), stack([updated], task("t", MIGRATE)), stack([updated], task("t", updated))]
    states.append(stack([updated], task("t", updated) | {"Status": {"State": "pending"}}))
    assert [bool(unstarted_migrations(["migrate"], state)) for state in states] == [True, True, False, True]


def follow(*polls):
    """Return the migration's state at each poll, which is a time and the tasks."""
    convergence = Convergence(["migrate"], StackState(), stack([MIGRATE]), migrations=["migrate"])
    return [convergence.look(stack([MIGRATE], *tasks), now)[0].state for now, *tasks in polls]


def test_a_migration_converges_only_when_its_task_has_completed():
    running, complete = task("t", MIGRATE), task("t", MIGRATE, "complete")
    assert follow((0, running), (60, running), (61, complete)) == ["converging", "converging", "converged"]


@pytest.mark.parametrize("state", ["running", "shutdown", "orphaned"])
def test_a_migration_fails_when_its_node_is_drained_or_lost(state):
    assert follow((0, task("t", MIGRATE, state, DesiredState="shutdown"))) == ["failed"]


def test_a_rejected_migration_gets_time_for_its_registry_credentials():
    rejected, late = task("a", MIGRATE, "rejected"), LOGIN_SECONDS + 1
    assert follow((0, rejected), (late, rejected)) == ["converging", "failed"]
    polls = (
        (0, rejected),
        (late, rejected, task("b", MIGRATE)),
        (60, rejected, task("b", MIGRATE, "complete")),
    )
    assert follow(*polls) == ["converging", "converging", "converged"]


DB, WEB, OLD = service("db"), service("web"), service("old")
CHAIN = {"migrate": {"db": Dependency()}, "web": {"migrate": Dependency(Condition.COMPLETED)}}


def prepared(services=(DB, MIGRATE, WEB), removed=(), **port_holders):
    specs = StackSpecs({raw["ID"]: raw["Spec"] for raw in services})
    return Prepared(specs, None, list(specs.services), removed, set(), port_holders)


def progress(**states):
    return [ServiceProgress(name, state, 0, 1) for name, state in states.items()]


def batches(order, *polls, state=None):
    """Return the services that are removed and written after each poll."""
    result = []
    for poll in polls:
        batch = order.next_services(state or stack([DB], task("t", DB)), poll)
        result.append([*order.take_removals(batch, poll), *batch])
        order.waiting = [name for name in order.waiting if name not in batch]
    return result


def test_a_migration_follows_its_database_and_precedes_its_dependents_and_pruning():
    order = RolloutOrder(prepared(removed=["old"]), CHAIN, stack([OLD]))
    polls = [progress(), progress(db="converging"), progress(db="converged")]
    polls += [progress(db="converged", migrate=state) for state in ("converging", "failed", "converged")]
    assert batches(order, *polls) == [["db"], [], ["migrate"], [], [], ["old", "web"]]


def test_a_pruned_service_is_removed_before_another_one_takes_its_volume():
    db, old = deepcopy(DB), deepcopy(OLD)
    for raw in (db, old):
        raw["Spec"]["TaskTemplate"]["ContainerSpec"]["Mounts"] = [{"Source": "data"}]
    order = RolloutOrder(prepared((db, MIGRATE, WEB), ["old"]), CHAIN, stack([old]))
    assert batches(order, []) == [["old", "db"]]


@pytest.mark.parametrize(
    ("dependency", "task_state", "state", "written"),
    [
        (Dependency(), "preparing", "converging", False),
        (Dependency(), "starting", "converging", True),
        (Dependency(), "starting", "failed", False),
        (Dependency(Condition.HEALTHY), "running", "converging", False),
        (Dependency(Condition.HEALTHY), "running", "converged", True),
        (Dependency(Condition.HEALTHY, required=False), "failed", "failed", True),
    ],
)
def test_a_service_is_written_when_its_dependency_meets_the_condition(dependency, task_state, state, written):
    order = RolloutOrder(prepared((DB, WEB)), {"web": {"db": dependency}}, StackState())
    found = batches(order, [], progress(db=state), state=stack([DB], task("t", DB, task_state)))
    assert found == [["db"], ["web"] * written]


def test_a_waiting_service_is_not_written_while_a_drain_moves_it():
    moving = deepcopy(WEB)
    moving["Spec"]["Labels"] = {"quorate.moving": "{}"}
    assert batches(RolloutOrder(prepared((WEB,)), {}, StackState()), [], state=stack([moving])) == [[]]


def test_a_service_waits_for_the_port_that_a_waiting_service_holds():
    order = RolloutOrder(prepared((DB, MIGRATE, WEB, OLD), old=["web"]), CHAIN, StackState())
    polls = [], progress(db="converged"), progress(db="converged", migrate="converged")
    assert batches(order, *polls) == [["db"], ["migrate"], ["web", "old"]]
    assert [problem.code for problem in waiting_cycles({"db": ["web"], "migrate": [], "web": []}, CHAIN)] == [
        "port-in-use"
    ]
