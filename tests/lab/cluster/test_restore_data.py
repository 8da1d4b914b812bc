"""A restore keeps tasks with their data, and works in a new stack while a zone is down."""

import time
from dataclasses import replace

import pytest

from quorate_lab.lab import Lab

from ..engine_api import ask
from ..waiting import eventually
from .conftest import folder
from .restoring import RestoreWitness

pytestmark = pytest.mark.part("data")

# Like many applications, it exits if its dependency is not there.
APP = r"printf 'GET /ok HTTP/1.0\r\n\r\n' | nc -w 2 cache 80 | grep -q ok || exit 1; exec sleep 86400"
# It starts at once before the backup, and takes 50 seconds after the time in DELAY_FROM.
CACHE = '[ "$(date +%s)" -lt "$DELAY_FROM" ] || sleep 50; mkdir /www; echo ok >/www/ok; exec httpd -f -h /www'
# Its first run lasts until the restore, and each later run completes.
MIGRATE = 'echo run >>/data/runs; [ "$(wc -l </data/runs)" -gt 1 ] || exec sleep 86400; sleep 3'


@pytest.fixture
def site():
    with folder() as directory:
        site = RestoreWitness(Lab(directory))
        site.lab.start()
        yield site


def start(site, workers, **keys):
    site.provision(1, workers, **keys)
    site.lab.wait_healthy()
    site.image = site.push_image()
    site.docker(site.manager(), "network", "create", "--driver=overlay", "inside")


def test_after_a_restore_tasks_that_wait_for_a_dependency_keep_their_volumes(site):
    start(site, 2)
    delay_from = int(time.time()) + 20
    site.create_service("cache", f"--env=DELAY_FROM={delay_from}", command=CACHE)
    eventually(lambda: site.run_in(site.tasks("cache", 1)[1], "cat /www/ok"))
    site.create_service("app", "--mount=src=uploads,dst=/data", command=APP)
    site.create_service("shards", "--replicas=2", "--mount=src=shard{{.Task.Slot}},dst=/data", command=APP)
    once = ("--restart-condition=on-failure", "--mount=src=migrations,dst=/data")
    site.create_service("migrate", *once, command=MIGRATE)
    services = {"app": 1, "shards": 2}
    for service, count in services.items():
        for slot, task in site.tasks(service, count).items():
            site.run_in(task, f"echo {service} {slot} >/data/file")
    migrations, objects = site.host_of(site.tasks("migrate", 1)[1]), site.objects()
    site.back_up()
    site.lose_managers()
    eventually(lambda: time.time() > delay_from)

    warnings = site.restore("latest", "--yes")["warnings"]

    history = ask(site.manager(), "/tasks", service=["app"])
    assert any(task["Status"]["State"] == "failed" for task in history)
    assert len({task["NodeID"] for task in history}) == 1
    for service, count in services.items():
        for slot, task in site.tasks(service, count).items():
            assert site.run_in(task, "cat /data/file") == f"{service} {slot}"
    assert (warnings, site.objects()) == ([], objects)
    read_runs = (
        "run",
        "--rm",
        "--network=none",
        "--volume=migrations:/data",
        site.image,
        "cat",
        "/data/runs",
    )
    assert site.docker(migrations.docker_host, *read_runs).split() == ["run", "run"]


def test_an_anonymous_volume_kept_by_a_restore_is_protected_as_data_until_removed(site):
    start(site, 1)
    site.back_up()
    site.create_service("late", "--mount=dst=/data")  # as from an image's VOLUME line
    host = site.host_of(site.tasks("late", 1)[1])
    check = ("replace", host.instance_id, "--check", "--interrupt")
    site.lose_managers()

    site.restore("latest", "--yes")

    refused = site.operator.cluster(*check)
    assert refused.returncode == 1
    assert "holds anonymous volume late:/data" in refused.stderr
    (volume,) = ask(host.docker_host, "/volumes")["Volumes"]
    site.docker(host.docker_host, "volume", "rm", volume["Name"])
    eventually(lambda: site.operator.cluster(*check).returncode == 0)


def test_in_a_zone_outage_a_single_manager_is_restored_only_into_a_new_stack(site):
    start(site, 1)
    site.create_service("web")
    site.tasks("web", 1)
    objects, manifest, bucket = site.objects(), site.back_up(), site.store.bucket
    (manager,) = site.hosts("manager")
    site.lab.switches.zone_down(manager.zone)

    reason = site.restore("latest", "--yes", code="zone-outage")["reason"]

    assert manager.instance_id in reason
    assert f"--from {bucket} --source-is-down" in reason

    # A lab has one stack at a time, so an instance without a stack stands in for the old manager.
    site.lab.switches.zone_up(manager.zone)
    site.lab.destroy()
    ec2 = site.aws("ec2")
    names = {
        zone["ZoneId"]: zone["ZoneName"] for zone in ec2.describe_availability_zones()["AvailabilityZones"]
    }
    (old,) = ec2.run_instances(
        ImageId="ami-785db401", MinCount=1, MaxCount=1, Placement={"AvailabilityZone": names[manager.zone]}
    )["Instances"]
    nodes = tuple(
        replace(node, instance=old["InstanceId"]) if node.role == "manager" else node
        for node in manifest.nodes
    )
    backup = site.store_variant(manifest, cluster="old-stack", nodes=nodes)
    site.lab.switches.zone_down(manager.zone)
    site.provision(1, 1, zones=["use1-az5", "use1-az6"], backup={"restoreFrom": bucket})
    eventually(lambda: site.hosts("manager"))
    arguments = (backup, "--from", bucket)

    assert old["InstanceId"] in site.restore(*arguments, "--yes", code="source-unknown")["reason"]
    (warning,) = site.restore(*arguments, "--source-is-down", code="not-confirmed")["warnings"]
    assert "run twice" in warning
    site.restore(*arguments, "--source-is-down", "--yes")

    assert site.objects() == objects
    site.tasks("web", 1)
