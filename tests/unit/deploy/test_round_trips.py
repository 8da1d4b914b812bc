"""What a deployment costs on a slow link, and that its savings hide nothing."""

import base64
import json

import pytest

from ...memory_swarm.cluster import IMAGE, service
from ...sampling import sampled


def stack(size, version="1", **others):
    return {"web": service(version), **{f"app{n}": service() for n in range(size - 1)}, **others}


def deploy(cluster, services, *options):
    """Return the number of round trips."""
    cluster.round_trips = 0
    cluster.swarm.writes.clear()
    result = cluster.deploy(cluster.file(services), *options)
    assert result.code == 0, result.output
    return cluster.round_trips


def updated(cluster):
    return [name for *write, name in cluster.swarm.writes if write == ["update", "service"]]


@pytest.mark.slow
def test_round_trips_do_not_grow_with_the_stack(cluster):
    checks, releases = [], []
    for size in (11, 22):
        deploy(cluster, stack(size))
        checks.append(deploy(cluster, stack(size, "2"), "--check"))
        releases.append(deploy(cluster, stack(size, "2")))
        assert updated(cluster) == ["shop_web"]
    assert checks == [7, 7]
    assert releases[0] == releases[1]

    cluster.round_trips = 0
    assert "shop_app20" in cluster.run("cluster", "services").stdout
    assert cluster.round_trips == 2


@pytest.mark.parametrize(
    "settings",
    sampled([{"replicas": 2}, {"labels": {"a": ""}}, {"update_config": {"order": "start-first"}}], every=3),
)
def test_a_change_that_keeps_the_tasks_is_written_and_so_is_its_removal(cluster, settings):
    deploy(cluster, stack(2))
    for services in (stack(2, web=service(deploy=settings)), stack(2)):
        deploy(cluster, services)
        assert updated(cluster) == ["shop_web"]


def test_a_service_that_is_changed_after_the_checks_is_not_skipped(cluster):
    deploy(cluster, stack(2))

    def label(_method, path):
        if path.endswith("/services/create"):  # the validation
            cluster.swarm.service("shop_app0").spec["Labels"]["by-hand"] = "1"

    cluster.after_call.append(label)
    deploy(cluster, stack(2))
    assert "by-hand" not in cluster.swarm.service("shop_app0").spec["Labels"]


@pytest.mark.slow
def test_a_large_stack_is_read_less_often_than_its_changing_service(cluster):
    deploy(cluster, stack(12))
    paths = []
    cluster.on_sleep.append(lambda: paths.append("pause"))
    cluster.before_call.append(lambda _method, path: paths.append(path.rpartition("/")[2]))
    deploy(cluster, stack(12, web=service("2", deploy={"update_config": {"monitor": "60s"}})))
    assert paths[paths.index("pause") :].count("nodes") < 0.7 * paths.count("pause")


def test_a_large_stack_fails_if_an_unchanged_service_disappears_meanwhile(cluster):
    deploy(cluster, stack(12))
    cluster.on_sleep.append(lambda: cluster.engine.remove_service("shop_app3"))
    result = cluster.deploy(cluster.file(stack(12, "2")))
    assert result.code == 1 and "another client removed the service" in result.output


@pytest.mark.slow
def test_an_unchanged_service_that_keeps_crashing_is_monitored_again(cluster):
    policy = {"update_config": {"monitor": "60s", "failure_action": "continue"}}
    deploy(cluster, stack(1))
    file = cluster.file({"web": service("2", "sleep 40; exit 1", deploy=policy)})
    cluster.deploy(file, "--timeout", "10s")
    cluster.sleep(130)
    assert (cluster.swarm.service("shop_web").update, cluster.running()) == ("completed", ["web 2"])

    result = cluster.deploy(file)
    assert result.code == 1 and "exit (1)" in result.output


def test_an_unchanged_service_gets_new_registry_credentials(cluster):
    deploy(cluster, stack(1))
    (cluster.folder / ".docker").mkdir(exist_ok=True)
    auths = {IMAGE.partition("/")[0]: {"username": "user", "password": "renewed"}}
    (cluster.folder / ".docker/config.json").write_text(json.dumps({"auths": auths}))
    deploy(cluster, stack(1), "--with-registry-auth")
    assert b"renewed" in base64.urlsafe_b64decode(cluster.swarm.service("shop_web").login)


def test_an_unchanged_service_is_written_to_clear_its_rollback_status(cluster):
    deploy(cluster, stack(1))
    cluster.swarm.service("shop_web").update = "rollback_completed"
    deploy(cluster, stack(1))
    assert not cluster.swarm.service("shop_web").update


def test_a_service_that_changes_just_before_its_write_is_read_again(cluster):
    deploy(cluster, stack(1))

    def renew_credentials(_method, path):
        if "/services/" in path and path.endswith("/update"):
            cluster.before_call.clear()
            web = cluster.swarm.service("shop_web")
            cluster.swarm.write(web, web.spec, "token")

    cluster.before_call.append(renew_credentials)
    deploy(cluster, stack(1, "2"))
    assert (cluster.running(), cluster.before_call) == (["web 2"], [])


def test_a_large_stack_reports_a_late_failure_without_waiting_for_the_timeout(cluster):
    cluster.swarm.registry.missing.add(f"{IMAGE}.1")
    result = cluster.deploy(
        cluster.file(stack(11, web=service(image=f"{IMAGE}.1"))), "--force", "--allow", "image-missing"
    )
    assert result.code == 1 and "consecutive tasks have failed" in result.output


@pytest.mark.parametrize("login_seconds", [3, 60])
def test_new_tasks_are_inspected_once_while_they_prove_stable(cluster, login_seconds):
    logins, start = [], cluster.swarm.now

    def log_in(_method, path):
        if path.endswith("/containers/json"):
            logins.append(cluster.swarm.now - start)
            cluster.swarm.advance(login_seconds)

    cluster.before_call.append(log_in)
    deploy(cluster, stack(1), "--timeout", "30s")
    assert len(logins) == 1 and logins[0] < 5
