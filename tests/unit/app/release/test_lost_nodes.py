"""Releases and rollbacks during which a node dies, with both deploy commands."""

from dataclasses import dataclass, replace

import pytest

from quorate.app.routes.ingress_specs import ROUTER
from quorate.contract.labels import LABEL_MOVING
from quorate.deploy import deploy_stack
from quorate.deploy.revisions.store import read_revisions
from quorate.deploy.write import resumption
from quorate.swarm.state.resumed_updates import LABEL_RESUMED, failure_action, with_new_updater

from ....memory_swarm.cluster import IMAGE, service
from ....memory_swarm.interruptions import ENDINGS, run_until
from ....memory_swarm.site import routed
from ....sampling import sampled
from ...deploy.release_steps import MIGRATED, PINNED
from ..asset_site import RUN, AssetSite

SLOW = "sleep 10; serve 200"
THREE = {"replicas": 3}
FATES = ("stays down", "is removed", "returns")
ROLLS_BACK = {"update_config": {"failure_action": "rollback"}}
ONE_NODE = {"placement": {"constraints": ["node.hostname==ip-10-0-0-2"]}}
ANOTHER_NODE = {"placement": {"constraints": ["node.hostname==ip-10-0-0-4"]}}


@pytest.fixture(autouse=True)
def _few_polls(monkeypatch):
    monkeypatch.setattr(deploy_stack, "POLLS", replace(deploy_stack.POLLS, first=2, most=2))


@dataclass
class Death:
    hostname: str = ""
    at: float = 0.0


def kill_node(shop, version, *, name="shop_web", state="preparing", fate="stays down", nth=1):
    """Kill the node of the `nth` future task of this version, once that task is in this state."""
    swarm, death, earlier = shop.swarm, Death(), len(shop.swarm.history)

    def step():
        tasks = [t for t in swarm.history[earlier:] if (t.name, t.env.get("VERSION")) == (name, version)]
        if len(tasks) < nth:
            return
        task = tasks[nth - 1]
        if not death.at and task.state == state:
            death.hostname, death.at = swarm.nodes[task.node]["Description"]["Hostname"], swarm.now
            swarm.kill_node(task.node)
        elif death.at and swarm.now >= death.at + 19 and task.node in swarm.dead.keys() & swarm.nodes.keys():
            if fate == "is removed":
                swarm.remove_node(task.node)
            elif fate == "returns":
                swarm.revive_node(task.node)

    swarm.on_step.append(step)
    return death


def remove_nodes_once_down(shop):
    def step():
        for key in list(filter(shop.swarm.is_down, shop.swarm.nodes)):
            shop.swarm.remove_node(key)

    shop.swarm.on_step.append(step)


def stack_file(shop, version, script="exec sleep 100000", *, deploy=THREE, **update):
    return shop.file({"web": service(version, script, deploy={**deploy, "update_config": update})})


def serving(shop, name="shop_web"):
    return sorted(task.env["VERSION"] for task in shop.swarm.in_dns(name))


def assert_finished(shop, result, death, versions):
    web = shop.swarm.service("shop_web")
    assert result.code == 0, result.output
    assert f"node {death.hostname} went down" in result.output
    assert shop.swarm.now - death.at < 90
    assert serving(shop) == versions
    assert web.update in {"", "completed"} and LABEL_RESUMED not in web.spec["Labels"]


@pytest.mark.parametrize("fate", FATES)
@pytest.mark.parametrize("state", ["preparing", pytest.param("starting", marks=pytest.mark.slow)])
def test_a_release_continues_without_a_failed_request_or_a_second_restart(shop, site, state, fate):
    shop.given({"web": routed("1", deploy=THREE)})
    failures = site.watch()
    death = kill_node(shop, "2", state=state, fate=fate, nth=2)

    result = shop.release({"web": routed("2", SLOW, deploy=THREE)})

    assert_finished(shop, result, death, ["2"] * 3)
    assert not failures
    stopped = [t for t in shop.swarm.history if t.env.get("VERSION") == "2" and not t.is_wanted]
    assert len({task.node for task in stopped}) == 1


def test_the_only_old_task_serves_until_the_replacement_is_ready(shop, site):
    shop.given({"web": routed("1")})
    failures = site.watch()
    death = kill_node(shop, "2")

    result = shop.release({"web": routed("2", "sleep 30; serve 200")})

    assert_finished(shop, result, death, ["2"])
    assert not failures


@pytest.mark.slow
def test_a_rollback_continues_and_a_resumed_release_can_be_rolled_back(shop, site):
    shop.swarm.add_node("use1-az1")
    shop.given({"web": routed("1", deploy=THREE)})
    kill_node(shop, "2")
    shop.given({"web": routed("2", deploy=THREE)})
    death = kill_node(shop, "1")

    assert_finished(shop, shop.run("rollback"), death, ["1"] * 3)
    assert "as found" not in shop.succeed("history").output


def test_the_restore_after_a_failed_release_continues(shop):
    shop.given({"web": service("1", deploy=THREE)})
    death = kill_node(shop, "1")

    result = shop.release({"web": service("2", "exit 1", deploy=THREE)}, "--json")

    assert (result.code, result.document["outcome"]) == (1, "restored"), result.output
    assert f"stalled when node {death.hostname} went down" in result.output
    assert serving(shop) == ["1"] * 3


@pytest.mark.parametrize("fate", sampled(FATES, every=3))
def test_a_change_of_routes_continues(shop, site, fate):
    shop.given({"web": routed("1")})
    death = kill_node(shop, None, name=ROUTER, fate=fate)

    result = shop.release({"web": routed("1", host="new.example.com")})

    assert result.code == 0, result.output
    assert f"node {death.hostname} went down" in result.output
    assert site.responses("new.example.com") == {(200, "1")}
    assert LABEL_RESUMED not in shop.swarm.service(ROUTER).spec["Labels"]


@pytest.mark.parametrize(
    ("order", "action", "fate"),
    [
        ("stop-first", "pause", "stays down"),
        pytest.param("stop-first", "pause", "is removed", marks=pytest.mark.slow),
        pytest.param("start-first", "rollback", "stays down", marks=pytest.mark.slow),
        ("start-first", "rollback", "is removed"),
        pytest.param("stop-first", "rollback", "returns", marks=pytest.mark.slow),
        pytest.param("start-first", "continue", "is removed", marks=pytest.mark.slow),
    ],
)
def test_cluster_deploy_continues_whatever_the_failure_action(shop, order, action, fate):
    assert shop.deploy(stack_file(shop, "1", order=order, failure_action=action)).code == 0
    death = kill_node(shop, "2", fate=fate)

    result = shop.deploy(stack_file(shop, "2", order=order, failure_action=action))

    assert_finished(shop, result, death, ["2"] * 3)
    assert shop.swarm.service("shop_web").spec["UpdateConfig"]["FailureAction"] == action


@pytest.mark.slow
@pytest.mark.parametrize("order", ["start-first", "stop-first"])
def test_a_global_service_does_without_a_node_that_dies_before_its_turn(shop, order):
    def file(version):
        web = service(version, deploy={"mode": "global", "update_config": {"order": order}})
        return shop.file({"web": web | {"healthcheck": {"test": "true", "interval": "10s"}}})

    assert shop.deploy(file("1")).code == 0
    *_, last = shop.swarm.nodes.values()
    shop.swarm.kill_node(last["ID"])
    death = Death(last["Description"]["Hostname"], shop.swarm.now)

    assert_finished(shop, shop.deploy(file("2")), death, ["2"] * 2)


@pytest.mark.slow
@pytest.mark.parametrize("fails", ["before the resumption", "after it"])
def test_a_bad_release_is_still_rolled_back_as_its_file_specifies(shop, fails):
    update = {"order": "start-first", "failure_action": "rollback"}
    assert shop.deploy(stack_file(shop, "1", **update)).code == 0
    web = shop.swarm.service("shop_web")
    first = web.spec
    kill_node(shop, "2")

    def crash():
        if fails == "before the resumption" or LABEL_RESUMED in web.spec["Labels"]:
            for task in shop.swarm.tasks:
                if task.env["VERSION"] == "2" and task.state == "ready":
                    task.program = replace(task.program, seconds=0, exit_code=1)

    shop.swarm.on_step.append(crash)

    result = shop.deploy(stack_file(shop, "2", **update))
    shop.sleep(60)

    assert result.code == 1 and "rolled back, as the Compose file specifies" in result.output, result.output
    assert (web.spec, serving(shop)) == (first, ["1"] * 3)


@pytest.mark.parametrize("ending", sampled(ENDINGS, every=4))
@pytest.mark.parametrize("moment", ["stalled", "resumed"])
def test_a_command_that_ends_early_can_be_repeated(shop, moment, ending):
    assert shop.deploy(stack_file(shop, "1", failure_action="rollback")).code == 0
    web, file = shop.swarm.service("shop_web"), stack_file(shop, "2", failure_action="rollback")
    death = kill_node(shop, "2")

    def is_due():
        if moment == "resumed":
            return LABEL_RESUMED in web.spec["Labels"]
        return death.at and shop.swarm.now > death.at + 16

    run_until(shop, is_due, ending, "cluster", "deploy", "shop", file)
    result = shop.deploy(file)

    assert result.code == 0, result.output
    assert serving(shop) == ["2"] * 3
    assert LABEL_RESUMED not in web.spec["Labels"]
    assert web.spec["UpdateConfig"]["FailureAction"] == "rollback"


def test_a_completed_migration_and_a_job_do_not_run_again(shop):
    def file(version):
        job = service(version, "true", deploy={"mode": "replicated-job"})
        web = service(version, deploy=THREE, depends_on=MIGRATED)
        return shop.file({"migrate": service(version, "true"), "job": job, "web": web})

    assert shop.deploy(file("1")).code == 0
    death = kill_node(shop, "2")

    assert_finished(shop, shop.deploy(file("2")), death, ["2"] * 3)
    assert shop.runs("shop_migrate") == shop.runs("shop_job") == ["1 complete", "2 complete"]


@pytest.mark.slow
@pytest.mark.parametrize("name", ["migrate", "once"])
def test_a_lost_task_that_may_not_restart_fails_and_names_its_node(shop, name):
    def file(version):
        once = service(version, "sleep 3", deploy={"restart_policy": {"condition": "none"}})
        web = service(version, depends_on=MIGRATED)
        return shop.file({"migrate": service(version, "sleep 3"), "once": once, "web": web})

    assert shop.deploy(file("1")).code == 0
    death = kill_node(shop, "2", name=f"shop_{name}")

    result = shop.deploy(file("2"))

    assert result.code == 1, result.output
    assert f"node {death.hostname} went down" in result.stderr.splitlines()[-1]
    assert shop.swarm.now - death.at < 90
    assert shop.runs(f"shop_{name}") == ["1 complete", "2 preparing"]


def test_a_service_whose_data_is_on_the_dead_node_starts_nowhere_else(shop):
    def file(version):
        home = {"placement": {"constraints": ["node.hostname==ip-10-0-0-2"]}}
        db = service(version, volumes=["data:/data"], deploy=PINNED | home)
        return shop.file({"db": db}, volumes={"data": {}})

    assert shop.deploy(file("1")).code == 0
    death = kill_node(shop, "2", name="shop_db")

    result = shop.deploy(file("2"))

    assert result.code == 1, result.output
    assert f"node {death.hostname} went down" in result.stderr.splitlines()[-1]
    assert {task.node for task in shop.swarm.history} == {*shop.swarm.dead, ""}


def test_the_copy_of_the_assets_is_repeated_on_another_node(shop, tmp_path, monkeypatch):
    assets = AssetSite(shop, tmp_path, monkeypatch)
    death = kill_node(shop, None, name=RUN)

    assert_finished(shop, assets.release("a"), death, ["a"] * 2)
    assert assets.served() == {"a.js": "a"}


def test_a_failed_pull_for_the_assets_names_the_node(shop, tmp_path, monkeypatch):
    shop.swarm.full_disks.update(shop.swarm.nodes)

    result = shop.release({"web": AssetSite(shop, tmp_path, monkeypatch).web("a")})

    assert result.code == 1 and "node ip-10-0-0-2 could not pull web:a" in result.output, result.output


def test_a_release_continues_through_the_next_leader(shop):
    shop.given({"web": service("1", deploy=THREE)})
    death = kill_node(shop, "2")
    shop.write({"web": service("2", deploy=THREE)})

    def elect():
        if death.at:
            shop.swarm.elect_leader()
        return death.at

    result = run_until(shop, elect, "lost-response", "deploy")

    assert result.code == 0 and "trying again" in result.output, result.output
    assert serving(shop) == ["2"] * 3
    assert "resuming" not in result.output


@pytest.mark.parametrize("is_everywhere", [False, True])
def test_a_failed_pull_names_the_node_and_its_likely_causes(shop, is_everywhere):
    workers = [node for node in shop.swarm.nodes.values() if node["Spec"]["Role"] == "worker"]
    full = workers if is_everywhere else workers[-1:]
    shop.swarm.full_disks.update(node["ID"] for node in full)

    result = shop.deploy(shop.file({"web": service(deploy={"mode": "global"})}))

    error = result.stderr.splitlines()[-1]
    hostnames = (node["Description"]["Hostname"] for node in full)
    assert result.code == 1 and "No such image" not in result.output, result.output
    assert any(f"on {hostname}: the node could not pull {IMAGE}" in error for hostname in hostnames)
    assert "free disk space" in error and "access to the registry" in error
    assert ("that the image exists" in error) == is_everywhere


def test_a_bad_release_is_repeated_only_once_after_a_rollback_for_a_lost_task(shop):
    assert shop.deploy(stack_file(shop, "1", failure_action="rollback")).code == 0
    kill_node(shop, "2")
    remove_nodes_once_down(shop)

    result = shop.deploy(stack_file(shop, "2", "exit 1", failure_action="rollback"), "--timeout", "2m")

    assert result.output.count("repeating the update") == 1, result.output
    assert result.code == 1 and "rolling back the update" in result.stderr.splitlines()[-1]


def test_a_dependent_service_waits_for_the_repeated_update(shop):
    def file(version):
        web = service(version, deploy=THREE | ROLLS_BACK)
        client = service(version, depends_on={"web": {"condition": "service_started"}})
        return shop.file({"web": web, "client": client})

    assert shop.deploy(file("1")).code == 0
    death = kill_node(shop, "2")
    remove_nodes_once_down(shop)

    assert_finished(shop, shop.deploy(file("2")), death, ["2"] * 3)
    started = [task for task in shop.swarm.history if task.env["VERSION"] == "2" and task.started]
    assert min(started, key=lambda task: task.started).name == "shop_web"


def test_the_revision_has_the_repeated_update_and_not_the_rolled_back_spec(shop):
    def file(version):
        migrate = service(version, "sleep 17", deploy=ANOTHER_NODE)  # It ends during Swarm's rollback.
        web = service(version, deploy=THREE | ROLLS_BACK)
        return shop.file({"web": web, "migrate": migrate, "client": service(version, depends_on=MIGRATED)})

    assert shop.deploy(file("1")).code == 0
    death = kill_node(shop, "2")
    remove_nodes_once_down(shop)

    assert_finished(shop, shop.deploy(file("2")), death, ["2"] * 3)
    stored = read_revisions(shop.engine, "shop")[-1].specs["shop_web"]
    assert stored["TaskTemplate"]["ContainerSpec"]["Env"] == ["VERSION=2"]


@pytest.mark.slow
@pytest.mark.parametrize("command", ["cluster deploy", "deploy"])
def test_a_global_service_fails_if_it_loses_its_only_node(shop, command):
    def deploy(version):
        services = {"web": service(version, deploy={"mode": "global", **ONE_NODE})}
        return shop.release(services) if command == "deploy" else shop.deploy(shop.file(services))

    assert deploy("1").code == 0
    death = kill_node(shop, "2")

    result = deploy("2")

    assert result.code == 1, result.output
    assert f"no other node can run it; node {death.hostname} went down" in result.output


@pytest.mark.slow
@pytest.mark.parametrize("command", ["cluster deploy", "deploy"])
def test_a_global_service_fails_if_it_loses_its_only_node_before_its_turn(shop, command):
    def deploy(version):
        web = service(version, deploy={"mode": "global", **ONE_NODE}, depends_on=MIGRATED)
        services = {"migrate": service(version, "sleep 30", deploy=ANOTHER_NODE), "web": web}
        return shop.release(services) if command == "deploy" else shop.deploy(shop.file(services))

    assert deploy("1").code == 0
    [task] = shop.swarm.in_dns("shop_web")

    def kill_during_the_migration():
        if len(shop.runs("shop_migrate")) > 1 and task.node not in shop.swarm.dead:
            shop.swarm.kill_node(task.node)

    shop.swarm.on_step.append(kill_during_the_migration)

    result = deploy("2")

    assert result.code == 1, result.output
    assert "no other node can run it; node ip-10-0-0-2 went down" in result.output


@pytest.mark.slow
def test_the_command_does_not_wait_for_a_rollback_that_needs_the_lost_node(shop):
    def file(version):
        db = service(version, volumes=["data:/data"], deploy=PINNED | ONE_NODE | ROLLS_BACK)
        return shop.file({"db": db}, volumes={"data": {}})

    assert shop.deploy(file("1")).code == 0
    death = kill_node(shop, "2", name="shop_db")
    remove_nodes_once_down(shop)

    result = shop.deploy(file("2"), "--timeout", "2m")

    assert result.code == 1 and f"node {death.hostname} went down" in result.stderr.splitlines()[-1]
    assert shop.swarm.now - death.at < 90, result.output


@pytest.mark.slow
@pytest.mark.parametrize("pulls_fail", ["in the resumed update", "in the rollback too"])
def test_a_resumed_release_that_cannot_be_pulled_is_rolled_back_for_good(shop, pulls_fail):
    assert shop.deploy(stack_file(shop, "1", failure_action="rollback")).code == 0
    web = shop.swarm.service("shop_web")
    first = web.spec
    kill_node(shop, "2")

    def fill_disks():
        if LABEL_RESUMED in web.spec["Labels"]:
            shop.swarm.full_disks.update(shop.swarm.nodes)
        elif pulls_fail == "in the resumed update":
            shop.swarm.full_disks.clear()

    shop.swarm.on_step.append(fill_disks)

    result = shop.deploy(stack_file(shop, "2", failure_action="rollback"))
    shop.sleep(60)

    error = result.stderr.splitlines()[-1]
    assert web.spec == first
    assert result.code == 1 and "could not pull" in error and "being rolled back" in error, result.output


def test_a_resumption_keeps_a_change_that_another_client_made_since_the_poll(shop, monkeypatch):
    assert shop.deploy(stack_file(shop, "1")).code == 0
    web = shop.swarm.service("shop_web")
    death = kill_node(shop, "2")

    def after_another_write(live):
        if "team" not in web.spec["Labels"]:
            shop.swarm.write(web, {**web.spec, "Labels": {**web.spec["Labels"], "team": "a"}}, web.login)
        return with_new_updater(live)

    monkeypatch.setattr(resumption, "with_new_updater", after_another_write)

    assert_finished(shop, shop.deploy(stack_file(shop, "2")), death, ["2"] * 3)
    assert web.spec["Labels"].get("team") == "a"


def test_the_failing_update_of_another_client_is_not_rolled_back(shop):
    assert shop.deploy(stack_file(shop, "1", failure_action="rollback")).code == 0
    web = shop.swarm.service("shop_web")
    kill_node(shop, "2")

    def update():
        template = web.spec["TaskTemplate"]
        if LABEL_RESUMED in web.spec["Labels"] and template["ContainerSpec"]["Env"] == ["VERSION=2"]:
            container = {**template["ContainerSpec"], "Env": ["VERSION=3"]}
            spec = {**web.spec, "TaskTemplate": {**template, "ContainerSpec": container}}
            shop.swarm.write(web, spec, web.login)
            shop.swarm.full_disks.update(shop.swarm.nodes)

    shop.swarm.on_step.append(update)

    result = shop.deploy(stack_file(shop, "2", failure_action="rollback"))

    assert result.code == 1 and "another client changed the service" in result.output, result.output
    assert web.spec["TaskTemplate"]["ContainerSpec"]["Env"] == ["VERSION=3"]


def test_a_resumption_keeps_the_constraints(shop):
    deploy = THREE | {"placement": {"constraints": ["node.labels.quorate.pool==general"]}}
    assert shop.deploy(stack_file(shop, "1", deploy=deploy)).code == 0
    web = shop.swarm.service("shop_web")
    placement = web.spec["TaskTemplate"]["Placement"]
    death = kill_node(shop, "2")

    assert_finished(shop, shop.deploy(stack_file(shop, "2", deploy=deploy)), death, ["2"] * 3)
    assert web.spec["TaskTemplate"]["Placement"] == placement


def test_an_update_that_the_steward_has_taken_over_is_not_resumed(shop):
    assert shop.deploy(stack_file(shop, "1")).code == 0
    web = shop.swarm.service("shop_web")
    death = kill_node(shop, "2")

    def mark():
        if death.at:
            web.spec["Labels"][LABEL_MOVING] = "{}"

    shop.swarm.on_step.append(mark)

    result = shop.deploy(stack_file(shop, "2"), "--timeout", "1m")

    assert result.code == 1 and "resuming" not in result.output, result.output


def crash_once_resumed(shop):
    """Make the tasks of the second version of `web` exit, except those that the first updater started."""
    web = shop.swarm.service("shop_web")

    def crash():
        if LABEL_RESUMED in web.spec["Labels"]:
            for task in shop.swarm.tasks:
                if (task.name, task.env["VERSION"], task.state) == ("shop_web", "2", "ready"):
                    task.program = replace(task.program, seconds=0, exit_code=1)

    shop.swarm.on_step.append(crash)


def test_a_rollback_is_written_again_if_another_write_came_first(shop, monkeypatch):
    assert shop.deploy(stack_file(shop, "1", failure_action="rollback")).code == 0
    web = shop.swarm.service("shop_web")
    first = web.spec
    kill_node(shop, "2")
    crash_once_resumed(shop)

    def after_a_new_login(spec):
        monkeypatch.setattr(resumption, "failure_action", failure_action)
        shop.swarm.write(web, web.spec, web.login)
        return failure_action(spec)

    monkeypatch.setattr(resumption, "failure_action", after_a_new_login)

    result = shop.deploy(stack_file(shop, "2", failure_action="rollback"))
    shop.sleep(60)

    assert result.code == 1 and "being rolled back" in result.output, result.output
    assert (web.spec, serving(shop)) == (first, ["1"] * 3)


@pytest.mark.slow
def test_the_next_preview_names_the_change_that_the_command_rolled_back(shop):
    def file(version):
        migrate = service(version, "sleep 40", deploy=ANOTHER_NODE)  # It ends after the rollback.
        web = service(version, deploy=THREE | ROLLS_BACK)
        return shop.file({"web": web, "migrate": migrate, "client": service(version, depends_on=MIGRATED)})

    assert shop.deploy(file("1")).code == 0
    kill_node(shop, "2")
    crash_once_resumed(shop)
    assert "being rolled back" in shop.deploy(file("2")).output

    assert "shop_web will be updated: environment.VERSION" in shop.deploy(file("2"), "--check").output


def test_a_rollback_whose_task_is_briefly_unschedulable_is_followed_by_the_update(shop, monkeypatch):
    assert shop.deploy(stack_file(shop, "1", failure_action="rollback")).code == 0
    death = kill_node(shop, "2")
    remove_nodes_once_down(shop)
    eligible = shop.swarm._eligible

    def none_for_a_while(template):
        return [] if death.at and not shop.swarm._is_due(death.at + 30) else eligible(template)

    monkeypatch.setattr(shop.swarm, "_eligible", none_for_a_while)

    result = shop.deploy(stack_file(shop, "2", failure_action="rollback"))

    assert_finished(shop, result, death, ["2"] * 3)
    assert "no suitable node" in result.output and "repeating the update" in result.output, result.output
