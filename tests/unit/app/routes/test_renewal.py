"""`cluster renew`, `deploy --renew-relays` and the warning that leads to them, on the in-memory swarm."""

import json
import re
import time
from dataclasses import replace
from types import SimpleNamespace
from unittest.mock import Mock

import boto3
import pytest
from botocore.exceptions import ClientError

from quorate.agent.steward.reporting.service_summary import summarize_services
from quorate.app.routes import proxy_image
from quorate.app.routes.ingress_specs import HEALTH, INGRESS_STACK, LABEL_DIGEST, PROXY, ROUTER
from quorate.app.routes.publishing import ensure_ingress
from quorate.cli.app.common import open_leader
from quorate.cluster.status.haproxy_ages import old_haproxy_warnings
from quorate.contract.items import PLAN_ITEM, REPORT_ITEM
from quorate.contract.node_list import NODE_LIST_ITEM, ListedNode, NodeList
from quorate.deploy.deploy_lock import DeployLock
from quorate.errors import Failed
from quorate.swarm.state.deployments import LABEL_LOCK_OF
from quorate.swarm.state.stacks import by_path

from ....memory_swarm.interruptions import run_until
from ....memory_swarm.site import HTTPS, routed
from ..database.managed_databases import _databases, services

__all__ = ["_databases"]

ECR = "123456789012.dkr.ecr.us-east-1.amazonaws.com"
INGRESS = (ROUTER, PROXY, HEALTH)
RELAY = "shop_db"
DAY = 86400


class RenewedCluster:
    """A site behind a load balancer with a healthy target in each of three zones, and Docker Hub."""

    def __init__(self, shop, patch):
        self.shop = shop
        self.patch = patch
        self.hub = Mock(**{"architecture.return_value": "amd64"})
        self.ecr = boto3.client("ecr", "us-east-1")
        self.balancer = Mock(**{"meta.method_to_api_mapping": {}})
        self.balancer.describe_load_balancers.return_value = {"LoadBalancers": [{"LoadBalancerArn": "arn"}]}
        self.set_cross_zone("true")
        self.set_targets(a="healthy", b="healthy", c="healthy")
        self.change_plan(ecr_registry=ECR, region="us-east-1")
        self.publish(1)
        clients, others = {"ecr": self.ecr, "elbv2": self.balancer}, shop.table.session.client
        shop.table.session.client = lambda name, **options: clients.get(name) or others(name, **options)
        patch.setattr(proxy_image, "ImageCopier", lambda *_: self.hub)
        patch.setattr(proxy_image, "new_session", lambda _: shop.table.session)
        patch.setattr(proxy_image, "read_login", lambda *_: SimpleNamespace(header="token"))
        patch.setattr(time, "gmtime", lambda at=None, real=time.gmtime: real(at or shop.swarm.now))

    def publish(self, build):
        self.hub.copy.return_value = (f"sha256:{build:064}", 500)

    def change_plan(self, **changes):
        self.shop.table.write(
            PLAN_ITEM, document=json.dumps(replace(self.shop.table.plan(), **changes).to_json())
        )

    def set_cross_zone(self, value):
        attributes = [{"Key": "load_balancing.cross_zone.enabled", "Value": value}]
        self.balancer.describe_load_balancer_attributes.return_value = {"Attributes": attributes}

    def set_targets(self, **states):
        """A node's zone is the first letter of its name."""
        nodes = tuple(ListedNode(name, name, instance=name, zone=name[0]) for name in states)
        self.shop.table.write(NODE_LIST_ITEM, document=NodeList(self.shop.swarm.now, nodes).to_document())
        self.balancer.describe_target_health.return_value = {
            "TargetHealthDescriptions": [
                {
                    "Target": {"Id": name},
                    "TargetHealth": {"State": "healthy" if state == "zonal_shift_active" else state},
                    "AdministrativeOverride": {"State": state},
                }
                for name, state in states.items()
            ]
        }

    def up(self):
        with open_leader(self.shop.table) as leader:
            return ensure_ingress(leader, self.shop.table.plan(), print)

    def renew(self, *options):
        """Return the state of each service, and keep the reasons."""
        results = self.shop.succeed("cluster", "renew", "--json", *options).document["services"]
        self.reasons = {result["service"]: result["reason"] for result in results}
        return [result["state"] for result in results]

    def images(self, *names):
        tasks = (task for task in self.shop.swarm.tasks if task.name in names and task.state == "running")
        return {task.container["Image"] for task in tasks}

    def written(self):
        return {name for _, kind, name in self.shop.swarm.writes if kind == "service"}

    def warnings(self, days):
        """Return the warnings that `status` would show after this many days."""
        demand = SimpleNamespace(services=self.shop.engine.services(), running={})
        table = self.shop.table
        report = replace(table.report(), services=summarize_services(demand, {}))
        table.write(REPORT_ITEM, document=report.to_json())
        return old_haproxy_warnings(table, table.report(), self.shop.swarm.now + days * DAY)

    def follow_remedies(self):
        """Run the commands that `status` recommends, which must end its warnings."""
        warnings = self.warnings(days=0)
        assert warnings
        for warning in warnings:
            (command,) = re.findall(r"`quorate (.*?)`", warning.message)
            self.shop.succeed(*command.split())
        assert not self.warnings(days=0)

    def reject_new_images(self, name):
        swarm, known = self.shop.swarm, self.images(name)

        def pull(task, real=swarm._pull):
            if task.name == name and task.container["Image"] not in known:
                swarm._set(task, "rejected", "bad image")
            else:
                real(task)

        self.patch.setattr(swarm, "_pull", pull)

    def slow_down_three_proxies(self):
        """Give each proxy 20 seconds to restart, and keep Swarm's delay of 60 between them."""
        swarm = self.shop.swarm
        while len(swarm.nodes) < 3:
            swarm.add_node("use1-az2")
        for service in swarm.services.values():
            service.needs_reconciling = True
        swarm.wake()
        self.shop.sleep(10)

        def continue_update(service, real=swarm._continue_update):
            last = service.replacements[-1] if service.name == PROXY and service.replacements else None
            if not (last and last.state == "running") or swarm._is_due(last.changed + 60):
                real(service)

        def step(task, real=swarm._step):
            is_starting = task.name == PROXY and task.state == "ready" and task.is_wanted
            if not is_starting or swarm._is_due(task.created + 20):
                real(task)

        self.patch.setattr(swarm, "_continue_update", continue_update)
        self.patch.setattr(swarm, "_step", step)

    def stall_a_router(self):
        swarm = self.shop.swarm
        stalled = next(task for task in swarm.tasks if task.name == ROUTER and task.state == "running")
        stalled.state = "starting"
        self.patch.setattr(swarm, "_step", lambda task, real=swarm._step: task is stalled or real(task))


@pytest.fixture
def cluster(shop, site, monkeypatch):
    cluster = RenewedCluster(shop, monkeypatch)
    shop.given({"web": routed(host="shop.example.com")})
    shop.sleep(5)
    cluster.publish(2)
    shop.swarm.writes.clear()
    return cluster


@pytest.fixture
def with_relay(cluster, shop):
    shop.given(services(web=routed(host="shop.example.com")))
    shop.swarm.writes.clear()


def test_the_ingress_gets_a_new_image_and_nothing_else(cluster, shop):
    def settings():
        found = by_path(shop.engine.stack(INGRESS_STACK).specs)
        configs = shop.engine.objects("config")
        for path in [path for path in found if path.endswith("Configs")]:
            found[path] = [configs[entry["ConfigName"]]["Spec"]["Data"] for entry in found[path]]
        return {path: value for path, value in found.items() if not path.endswith(("Image", LABEL_DIGEST))}

    old, before, routers = cluster.images(*INGRESS), settings(), set()
    shop.swarm.on_step.append(lambda *_: routers.add(len(list(shop.swarm.in_dns(ROUTER)))))

    assert cluster.renew("--interrupt") == ["renewed"] * 3

    assert len(cluster.images(*INGRESS) - old) == len(cluster.images(*INGRESS)) == 1
    assert (settings(), cluster.written(), min(routers)) == (before, set(INGRESS), 2)
    shop.swarm.writes.clear()
    assert cluster.renew() == ["current"] * 2
    assert not cluster.up() and not cluster.written()


def test_a_check_neither_copies_nor_writes(cluster, shop):
    cluster.hub.copy.reset_mock()
    assert cluster.renew("--check") == ["due"] * 2
    assert not shop.swarm.writes and not cluster.hub.copy.called


@pytest.mark.slow
@pytest.mark.parametrize(
    ("targets", "cross_zone", "reason"),
    [
        ({"a": "healthy"}, "true", "no second healthy target"),
        ({"a": "healthy", "b": "draining"}, "true", "no second healthy target"),
        ({"a": "healthy", "b": "healthy", "c": "unhealthy"}, "true", "does not use c"),
        ({"a": "healthy", "b": "zonal_shift_active"}, "true", "does not use b"),
        ({"a1": "healthy", "a2": "healthy", "b": "healthy"}, "false", "b has only one proxy"),
    ],
)
def test_a_proxy_that_cannot_be_spared_is_skipped(cluster, targets, cross_zone, reason):
    cluster.set_targets(**targets)
    cluster.set_cross_zone(cross_zone)

    assert cluster.renew() == ["renewed", "skipped"]

    assert reason in cluster.reasons[PROXY] and "renew --interrupt`" in cluster.reasons[PROXY]
    assert cluster.written() == {ROUTER}


@pytest.mark.slow
def test_a_release_accepts_a_router_that_is_newer_than_the_proxy(cluster, shop):
    cluster.set_targets(a="healthy")
    cluster.renew()
    shop.swarm.writes.clear()

    result = shop.given({"web": routed("2", host="shop.example.com")})

    assert "quorate up" not in result.output and cluster.written() == {"shop_web"}


def test_proxies_are_skipped_if_their_safety_cannot_be_seen(cluster):
    denial = ClientError({"Error": {"Code": "AccessDenied"}}, "DescribeLoadBalancerAttributes")
    cluster.balancer.describe_load_balancer_attributes.side_effect = denial
    assert cluster.renew("--check") == ["due", "skipped"]
    cluster.set_targets(a1="healthy", a2="healthy")
    assert cluster.renew("--check") == ["due"] * 2
    cluster.change_plan(listeners=(replace(HTTPS, own_health=True),))
    assert cluster.renew("--check") == ["due", "skipped"]


def test_the_health_service_and_the_relays_are_left_alone(cluster, with_relay):
    assert cluster.renew() == ["renewed"] * 2
    assert cluster.written() == {ROUTER, PROXY}


def test_nothing_restarts_while_a_router_is_down(cluster):
    cluster.stall_a_router()
    assert cluster.renew("--check") == cluster.renew() == ["skipped"] * 2
    assert "a router is down" in cluster.reasons[ROUTER] and not cluster.written()


def test_the_proxies_are_skipped_while_a_renewed_router_is_down(cluster):
    cluster.set_targets(a="healthy")
    cluster.renew()
    cluster.set_targets(a="healthy", b="healthy")
    cluster.stall_a_router()
    assert cluster.renew() == ["current", "skipped"] and PROXY not in cluster.written()


def test_up_does_not_wait_for_a_stalled_update_if_no_proxy_serves(cluster, shop):
    swarm = shop.swarm
    run_until(shop, lambda: PROXY in cluster.written(), "ctrl-c", "cluster", "renew")
    swarm.writes.clear()
    broken = []

    def step(task, real=swarm._step):
        if not (task.is_wanted and any(task is other for other in broken)):
            real(task)

    def continue_update(entry, real=swarm._continue_update):
        if entry.name != PROXY or PROXY in cluster.written():
            real(entry)

    cluster.patch.setattr(swarm, "_step", step)
    cluster.patch.setattr(swarm, "_continue_update", continue_update)
    shop.sleep(5)
    for task in swarm.tasks:
        if task.name == PROXY and task.state == "running":
            task.state = "starting"
            broken.append(task)
    cluster.change_plan(trusted_proxies=("203.0.113.0/24",))
    started = swarm.now

    cluster.up()

    assert swarm.in_dns(PROXY) and swarm.now - started < 60


def test_a_paused_update_is_left_alone_and_keeps_the_image_from_the_proxies(cluster, shop):
    next(entry for entry in shop.swarm.services.values() if entry.name == ROUTER).update = "rollback_paused"

    result = shop.run("cluster", "renew", "--interrupt")

    assert (result.code, result.stdout.count(" is skipped"), cluster.written()) == (1, 3, set())
    assert "paused" in result.stdout


def test_a_role_without_the_permission_is_told_the_key(cluster, shop):
    def deny(**_):
        raise ClientError({"Error": {"Code": "AccessDeniedException"}}, "GetAuthorizationToken")

    cluster.ecr.meta.events.register("provide-client-params.ecr.GetAuthorizationToken", deny)
    result = shop.run("cluster", "renew")
    assert result.code == 1 and "renewHaproxy" in result.stderr


def test_changed_settings_are_left_to_up_and_fail_an_interrupt(cluster, shop):
    cluster.change_plan(trusted_proxies=("203.0.113.0/24",))
    assert cluster.renew() == ["renewed", "skipped"]
    assert "`quorate up`" in cluster.reasons[PROXY]
    result = shop.run("cluster", "renew", "--interrupt", "--json")
    assert (result.code, result.document["services"][1]["state"]) == (1, "skipped")


def test_the_users_own_image_stays(cluster, monkeypatch):
    monkeypatch.setenv("QUORATE_INGRESS_IMAGE", "registry.example.com/proxy:1")
    cluster.up()
    monkeypatch.delenv("QUORATE_INGRESS_IMAGE")
    assert cluster.renew() == ["skipped"] * 2


def test_a_failed_copy_fails_the_command(cluster, shop):
    cluster.hub.copy.side_effect = Failed("toomanyrequests")
    result = shop.run("cluster", "renew")
    assert (result.code, result.stdout, cluster.written()) == (1, "", set())
    assert "nothing was renewed: toomanyrequests" in result.stderr


def test_an_image_that_does_not_start_fails_before_a_proxy_stops(cluster, shop, site):
    failures = site.watch()
    shop.swarm.registry.missing.add(f"{ECR}/memory/quorate-ingress/haproxy")
    result = shop.run("cluster", "renew")
    assert (result.code, result.stdout, cluster.written(), failures) == (1, "", {ROUTER}, set())


def test_an_update_that_swarm_rolls_back_fails_the_command(cluster, shop):
    cluster.reject_new_images(PROXY)
    result = shop.run("cluster", "renew")
    assert result.code == 1 and f"{PROXY} does not run the new image" in result.stderr


def test_up_names_the_way_out_of_a_bad_copy(cluster, shop):
    shop.swarm.now += 31 * DAY
    cluster.reject_new_images(ROUTER)
    assert shop.run("cluster", "renew").code == 1
    shop.sleep(60)
    cluster.publish(1)
    with pytest.raises(Failed, match="`quorate cluster renew`"):
        cluster.up()

    shop.sleep(60)
    cluster.renew()
    assert not cluster.up()


def test_an_interrupted_renewal_is_finished_by_the_next(cluster, shop):
    old = cluster.images(PROXY)
    run_until(shop, lambda: PROXY in cluster.written(), "ctrl-c", "cluster", "renew")
    assert cluster.images(PROXY) == old

    assert cluster.renew() == ["current"] * 2
    assert not cluster.images(PROXY) & old


def test_a_renewal_waits_for_a_change_of_routes(cluster, shop):
    lock = DeployLock(INGRESS_STACK)
    lock.take(shop.engine)
    shop.on_sleep.append(lambda: lock.renew(shop.engine))
    result = shop.run("cluster", "renew")
    assert result.code == 1 and "timed out" in result.stderr and not cluster.written()


def test_the_lock_is_free_while_the_proxies_restart(cluster, shop):
    locks = []
    shop.on_sleep.append(
        lambda: PROXY in cluster.written() and locks.append(shop.engine.configs(LABEL_LOCK_OF, INGRESS_STACK))
    )
    cluster.renew()
    assert locks and not any(locks)


def test_the_lock_is_held_until_the_router_has_settled(cluster, shop):
    router, locks = next(entry for entry in shop.swarm.services.values() if entry.name == ROUTER), []
    shop.on_sleep.append(
        lambda: (
            router.update == "updating" and locks.append(shop.engine.configs(LABEL_LOCK_OF, INGRESS_STACK))
        )
    )
    cluster.renew()
    assert locks and all(locks)


@pytest.mark.slow
def test_up_stops_no_second_proxy_during_a_renewal(cluster, shop):
    def started():
        return sum(task.name == PROXY for task in shop.swarm.history)

    cluster.slow_down_three_proxies()
    before, serving = started(), set()
    shop.swarm.on_step.append(lambda: serving.add(len(shop.swarm.in_dns(PROXY))))
    run_until(shop, lambda: started() == before + 2, "ctrl-c", "cluster", "renew")
    cluster.change_plan(trusted_proxies=("203.0.113.0/24",))

    assert cluster.up()

    assert serving == {2, 3}


@pytest.mark.slow
def test_up_replaces_an_update_of_the_proxies_that_has_stalled(cluster, shop, monkeypatch):
    def proceed(entry, real=shop.swarm._continue_update):
        if entry.name != PROXY or PROXY in cluster.written():
            real(entry)

    run_until(shop, lambda: PROXY in cluster.written(), "ctrl-c", "cluster", "renew")
    shop.swarm.writes.clear()
    monkeypatch.setattr(shop.swarm, "_continue_update", proceed)
    cluster.change_plan(trusted_proxies=("203.0.113.0/24",))

    assert cluster.up() and cluster.images(PROXY) == cluster.images(ROUTER)


@pytest.mark.slow
def test_up_keeps_a_renewal_that_had_the_lock_first(cluster, monkeypatch):
    old, take = cluster.images(ROUTER), DeployLock.take

    def renew_first(lock, engine):
        monkeypatch.setattr(DeployLock, "take", take)
        cluster.renew("--interrupt")
        return take(lock, engine)

    monkeypatch.setattr(DeployLock, "take", renew_first)
    assert not cluster.up() and not cluster.images(*INGRESS) & old


def test_up_keeps_the_lock_during_a_slow_copy(cluster, shop):
    def copy(*arguments):
        keep_locks = arguments[-1]
        for _ in range(10):
            shop.sleep(15)
            keep_locks()
            holders.append(rival.take(shop.engine))
        return cluster.hub.copy.return_value

    rival, holders = DeployLock(INGRESS_STACK, lambda: shop.swarm.now), []
    cluster.hub.copy.side_effect = copy
    shop.swarm.now += 31 * DAY
    assert cluster.up() and holders and all(holders)


def test_a_proxy_without_a_listener_is_not_left_to_up(cluster):
    cluster.change_plan(listeners=())
    assert cluster.renew()[1] == "skipped"
    assert "no tls listener" in cluster.reasons[PROXY] and "stack rm" in cluster.reasons[PROXY]


@pytest.mark.slow
def test_a_rollback_does_not_wait_for_the_proxies(cluster, shop, monkeypatch):
    shop.given({"web": routed("2", host="shop.example.com")})
    old, proceed = cluster.images(PROXY), shop.swarm._continue_update
    monkeypatch.setattr(shop.swarm, "_continue_update", lambda entry: entry.name == PROXY or proceed(entry))
    run_until(shop, lambda: PROXY in cluster.written(), "ctrl-c", "cluster", "renew")

    shop.succeed("rollback")

    assert "web 1" in shop.running() and cluster.images(PROXY) == old


@pytest.mark.slow
@pytest.mark.usefixtures("with_relay")
def test_the_remedies_renew_every_service_and_a_release_keeps_the_relays(cluster, shop):
    assert (len(cluster.warnings(days=46)), cluster.warnings(days=45)) == (2, [])
    old = cluster.images(RELAY)
    shop.swarm.now += 46 * DAY
    cluster.renew()

    cluster.follow_remedies()

    assert cluster.images(RELAY, *INGRESS) == cluster.images(ROUTER) != old
    relays = shop.runs(RELAY)
    shop.given(services(web=routed("2", host="shop.example.com")))
    shop.succeed("rollback")
    assert shop.runs(RELAY) == relays and "web 1" in shop.running()


@pytest.mark.usefixtures("with_relay")
@pytest.mark.parametrize("options", [(), pytest.param(("--allow=database-change",), marks=pytest.mark.slow)])
def test_a_renewal_of_the_relays_is_a_release_that_rollback_undoes(cluster, shop, options):
    old = cluster.images(RELAY)
    shop.write(services(web=routed("harmful", host="shop.example.com")))
    shop.succeed("deploy", "--renew-relays")
    assert cluster.images(RELAY) != old

    shop.succeed("rollback", *options)

    assert "web 1" in shop.running() and cluster.images(RELAY) == old


@pytest.mark.slow
@pytest.mark.usefixtures("with_relay")
def test_a_failed_renewal_of_the_relays_keeps_the_warning_and_blocks_no_release(cluster, shop):
    shop.swarm.now += 46 * DAY
    cluster.renew("--interrupt")
    cluster.reject_new_images(RELAY)

    assert [shop.run("deploy", "--renew-relays").code for _ in range(2)] == [1, 1]

    (warning,) = cluster.warnings(days=0)
    assert RELAY in warning.message
    shop.given(services(web=routed("2", host="shop.example.com")))


@pytest.mark.slow
@pytest.mark.usefixtures("with_relay")
def test_a_killed_renewal_of_the_relays_keeps_the_warning_and_blocks_no_release(cluster, shop):
    shop.swarm.now += 46 * DAY
    cluster.renew("--interrupt")
    cluster.reject_new_images(RELAY)
    run_until(shop, lambda: RELAY in cluster.written(), "kill", "deploy", "--renew-relays")
    shop.sleep(200)

    (warning,) = cluster.warnings(days=0)
    assert RELAY in warning.message
    shop.given(services(web=routed("2", host="shop.example.com")))


@pytest.mark.slow
@pytest.mark.usefixtures("with_relay")
def test_a_check_of_the_relays_copies_nothing_and_previews_no_image(cluster, shop):
    cluster.hub.copy.reset_mock()
    output = shop.succeed("deploy", "--renew-relays", "--check").output
    assert "if Docker Hub has a newer HAProxy" in output and "->" not in output
    assert not cluster.written() and not cluster.hub.copy.called


@pytest.mark.slow
@pytest.mark.usefixtures("with_relay")
@pytest.mark.parametrize("has_registry", [True, False])
def test_a_check_of_the_relays_reports_which_are_due(cluster, shop, has_registry):
    if not has_registry:
        cluster.change_plan(ecr_registry="")

    result = shop.succeed("deploy", "--renew-relays", "--check", "--json")

    actions = {change["service"]: change["action"] for change in result.document["changes"]}
    assert (actions[RELAY], actions["shop_web"]) == ("update", "unchanged")
    assert result.document["relays"] == [{"service": RELAY, "state": "due"}]
    text = shop.succeed("deploy", "--renew-relays", "--check").stdout
    assert [line.split()[0] for line in text.splitlines() if "due for renewal" in line] == [RELAY]
    assert shop.succeed("deploy", "--check", "--json").document["relays"] is None


@pytest.mark.slow
@pytest.mark.usefixtures("with_relay")
def test_a_renewal_of_the_relays_does_not_make_up_restart_the_ingress(cluster, shop):
    shop.sleep(5)
    shop.succeed("deploy", "--renew-relays")
    assert not cluster.up() and cluster.written() == {RELAY}


@pytest.mark.slow
@pytest.mark.usefixtures("with_relay")
def test_relays_that_are_current_are_reported(shop):
    outputs = [shop.succeed("deploy", "--renew-relays").output for _ in range(2)]
    assert ["already run the latest" in output for output in outputs] == [False, True]


@pytest.mark.slow
def test_an_application_without_relays_gets_a_warning_and_no_copy(cluster, shop):
    cluster.hub.copy.reset_mock()
    assert "nothing to renew" in shop.succeed("deploy", "--renew-relays").output
    assert not cluster.hub.copy.called


@pytest.mark.slow
@pytest.mark.usefixtures("site")
def test_relays_without_ecr_are_renewed_and_told_why_the_warning_stays(shop, monkeypatch):
    cluster = RenewedCluster(shop, monkeypatch)
    cluster.change_plan(ecr_registry="")
    shop.given(services())
    old = cluster.images(RELAY)
    shop.swarm.registry.push("haproxy:3.0")

    assert "`ecr: true`" in shop.succeed("deploy", "--renew-relays").output

    assert cluster.images(RELAY) != old


@pytest.mark.slow
@pytest.mark.usefixtures("with_relay")
def test_a_relay_is_renewed_although_the_router_runs_the_users_own_image(cluster, shop, monkeypatch):
    monkeypatch.setenv("QUORATE_INGRESS_IMAGE", "registry.example.com/proxy:1")
    cluster.up()
    monkeypatch.delenv("QUORATE_INGRESS_IMAGE")
    shop.swarm.now += 46 * DAY
    cluster.follow_remedies()


def test_a_relay_keeps_the_users_own_image(cluster, shop, monkeypatch):
    monkeypatch.setenv("QUORATE_INGRESS_IMAGE", "registry.example.com/proxy:1")
    shop.given(services(web=routed(host="shop.example.com")))
    monkeypatch.delenv("QUORATE_INGRESS_IMAGE")
    own = cluster.images(RELAY)
    check = shop.succeed("deploy", "--renew-relays", "--check", "--json")
    assert check.document["relays"] == [{"service": RELAY, "state": "skipped"}]
    assert "nothing to renew" in shop.succeed("deploy", "--renew-relays").output
    assert cluster.images(RELAY) == own


@pytest.mark.slow
@pytest.mark.usefixtures("site")
@pytest.mark.parametrize("files", [services(), {"web": routed(host="shop.example.com")}], ids=[RELAY, ROUTER])
def test_docker_hubs_image_gets_a_warning_and_its_remedy_works(shop, monkeypatch, files):
    cluster = RenewedCluster(shop, monkeypatch)
    cluster.hub.copy.side_effect = Failed("toomanyrequests")
    shop.given(files)
    cluster.hub.copy.side_effect = None
    assert not cluster.warnings(days=45)
    shop.swarm.now += 47 * DAY
    cluster.follow_remedies()


@pytest.mark.slow
def test_the_users_own_haproxy_service_gets_no_warning(cluster, shop):
    shop.given({"web": routed(host="shop.example.com"), "edge": {"image": "haproxy:3.0"}})
    assert not any("shop_edge" in warning.message for warning in cluster.warnings(days=46))


def test_a_copy_that_docker_hub_still_serves_is_not_old(cluster, shop):
    cluster.publish(1)
    shop.swarm.now += 46 * DAY
    assert cluster.warnings(days=0)
    assert cluster.renew() == ["current"] * 2
    assert not cluster.warnings(days=0)


def test_a_monthly_tag_of_an_older_version_gives_the_age_and_other_tags_do_not(cluster):
    name = {"repositoryName": "memory/quorate-ingress/haproxy"}
    (first,) = cluster.ecr.list_images(**name)["imageIds"]
    (image,) = cluster.ecr.batch_get_image(**name, imageIds=[first])["images"]
    for tag in ("3.0-2026-10", "3.0-2027-13", "latest"):
        cluster.ecr.put_image(**name, imageManifest=image["imageManifest"], imageTag=tag)
    cluster.ecr.batch_delete_image(**name, imageIds=[{"imageTag": first["imageTag"]}])

    # It is 15 January 2027, which is 106 days after 1 October.
    assert (len(cluster.warnings(days=-60)), cluster.warnings(days=-61)) == (1, [])
