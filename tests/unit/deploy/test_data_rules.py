"""A deployment never loses or misses a service's data in silence."""

import json
from contextlib import contextmanager

import pytest

from quorate.client.access import node_engine
from quorate.contract.durable_volumes import VOLUMES_ITEM, DurableVolume, DurableVolumesConfig, VolumeRegistry
from quorate.contract.inventory import LocalMount, MountKind
from quorate.contract.items import INVENTORY_ITEM, PLAN_ITEM
from quorate.contract.plan import Plan, PoolVolumes
from quorate.contract.volume_options import parse_options
from quorate.errors import Unknown
from quorate.swarm.cloud.inventory_store import encode
from quorate.swarm.state.followed_pins import at_current_home
from quorate.swarm.state.inventories import NodeInventory
from quorate.swarm.state.pins import Pin, with_pin
from quorate.swarm.state.services import SwarmService, constraints_of
from quorate.swarm.state.stacks import as_written

from ...memory_swarm.cluster import IMAGE, service

STOP_FIRST = {"update_config": {"order": "stop-first"}}
PINNED = {"labels": {"quorate.volumes.pinned": "true"}}
MIGRATED = {"migrate": {"condition": "service_completed_successfully"}}
DURABLE = {"driver": "quorate-ebs", "driver_opts": {"size": 1}}
NFS = {"driver_opts": {"type": "nfs", "device": ":/", "o": "addr=files"}}


def codes(result, *wanted):
    return [found["code"] for found in result.document["findings"] if found["code"].startswith(wanted)]


def write_table(cluster, mounts=(), **settings):
    names = dict.fromkeys(["cluster", "survive", "launch_hook", "termination_hook", "token_parameter"], "a")
    plan = Plan(**names, zones=("use1-az1",), slots=(), pools=(), token_key=None, **settings)
    instances = [node["Spec"]["Labels"]["quorate.instance"] for node in cluster.swarm.nodes.values()]
    cluster.table.write(PLAN_ITEM, document=json.dumps(plan.to_json()))
    cluster.table.write(
        INVENTORY_ITEM, document=encode(dict.fromkeys(instances, NodeInventory(tuple(mounts))))
    )


def database(cluster, version, mount="data:/srv/db", volume=None, **deploy):
    db = service(version, volumes=[mount] if mount else [], deploy=STOP_FIRST | PINNED | deploy)
    return cluster.file({"db": db}, volumes={"data": volume or {}, "other": volume or {}})


def node_of(cluster, name):
    return [task.node for task in cluster.swarm.history if task.name == name][-1]


@pytest.fixture
def bypassed(cluster):
    """A running database whose image declares a volume inside the named one."""
    cluster.swarm.registry.push(IMAGE, volumes=("/srv/db/data",))
    return cluster.deploy(database(cluster, "1"), "--json")


@pytest.fixture
def unreachable_nodes(monkeypatch):
    @contextmanager
    def refuse(*_):
        raise Unknown("the node does not respond")
        yield

    return lambda: monkeypatch.setattr(node_engine, "engine_tunnel", refuse)


def test_a_task_whose_data_bypasses_its_volume_is_replaced_only_with_consent(cluster, bypassed):
    assert (bypassed.code, codes(bypassed, "anonymous")) == (0, ["anonymous-volume"])
    assert "VOLUME /srv/db/data" in bypassed.stderr
    update = database(cluster, "2")

    refused = cluster.deploy(update, "--json", "--force", "--delete-volumes", "shop_db:/other")
    assert (refused.code, codes(refused, "volume-"), cluster.running()) == (1, ["volume-bypassed"], ["db 1"])
    assert "`--delete-volumes shop_db:/srv/db/data`" in refused.stderr

    accepted = cluster.deploy(update, "--delete-volumes", "shop_db:/srv/db/data")
    assert (accepted.code, cluster.running()) == (0, ["db 2"])
    assert cluster.deploy("--revision", 1).code == 1
    assert cluster.deploy("--revision", 1, "--delete-volumes").code == 0


def test_every_way_of_stopping_such_a_task_is_refused_and_nothing_else_is(cluster, bypassed):
    elsewhere = {"constraints": [f"node.id != {node_of(cluster, 'shop_db')}"]}
    attempts = {
        "unchanged": [database(cluster, "1")],
        "marked": [
            database(cluster, "2", labels=PINNED["labels"] | {"quorate.volumes.disposable": "/srv/db/data"})
        ],
        "scaled in": [database(cluster, "1", replicas=0)],
        "moved": [database(cluster, "1", placement=elsewhere)],
        "pruned": [cluster.file({"web": service()}), "--prune"],
    }
    refused = [name for name, arguments in attempts.items() if cluster.deploy(*arguments, "--check").code]
    assert refused == ["scaled in", "moved", "pruned"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("mount", "volume", "expected"),
    [
        ("data:/srv/db/data/17", DURABLE, ["volume-bypassed"]),
        ("/host/db:/srv/db", None, ["volume-bypassed"]),
        ("data:/srv/db/data/uploads", NFS, ["anonymous-volume"]),
        ("data:/srv/db/dat", None, ["anonymous-volume"]),
        (None, None, ["anonymous-volume"]),
        ("data:/srv/db/data/", None, []),
    ],
)
def test_an_anonymous_volume_is_a_problem_only_if_a_mount_was_meant_for_it(cluster, mount, volume, expected):
    cluster.swarm.registry.push(IMAGE, volumes=("/srv/db/data",))
    cluster.deploy(database(cluster, "1", mount, volume))
    result = cluster.deploy(database(cluster, "2", mount, volume), "--check", "--json")
    assert codes(result, "volume-bypassed", "anonymous") == expected


def test_the_replicated_mark_is_not_consent_to_delete_every_copy(cluster):
    cluster.swarm.registry.push(IMAGE, volumes=("/srv/db/data",))
    cluster.deploy(database(cluster, "1", replicas=2, labels={"quorate.volumes.replicated": "true"}))
    result = cluster.deploy(cluster.file({"web": service()}), "--prune", "--json")
    assert (result.code, codes(result, "volume-")) == (1, ["volume-bypassed"])


def test_postgres_is_not_refused_if_pgdata_is_in_its_named_volume(cluster):
    home = "/var/lib/postgresql"
    cases = {  # The image's VOLUME, the mount point and PGDATA
        "inside": (home, f"{home}/data", f"{home}/data"),
        "beside": (f"{home}/data", home, f"{home}/main"),
        "missed": (home, f"{home}/data", f"{home}/18/docker"),
        "hidden": (f"{home}/data", home, f"{home}/data/main"),
    }

    def file(version):
        services = {
            name: service(
                image=name,
                volumes=[f"{name}:{target}"],
                environment={"PGDATA": data, "V": version},
                deploy=PINNED,
            )
            for name, (_, target, data) in cases.items()
        }
        return cluster.file(services, volumes={name: {} for name in cases})

    for name, (declared, *_) in cases.items():
        cluster.swarm.registry.push(name, volumes=(declared,))
    cluster.deploy(file("1"))
    problems = cluster.deploy(file("2"), "--check", "--json").document["problems"]
    assert sorted(problem["subject"] for problem in problems) == ["shop_hidden", "shop_missed"]


def test_a_deployment_that_resumes_a_paused_update_is_not_unchanged_and_needs_consent(cluster, bypassed):
    db = service(
        "2",
        "exit 1",
        volumes=["data:/srv/db/data"],
        deploy={"update_config": {"order": "start-first"}, **PINNED},
    )
    update = cluster.file({"db": db}, volumes={"data": {}})
    assert (cluster.deploy(update, "--delete-volumes").code, "db 1" in cluster.running()) == (1, True)

    again = cluster.deploy(update, "--check", "--json")

    assert [change["action"] for change in again.document["changes"]] == ["update"]
    assert (again.code, codes(again, "volume-")) == (1, ["volume-bypassed"])


def test_a_file_after_delete_volumes_is_not_taken_for_a_volume(cluster):
    base, production = (cluster.file({"web": service(version)}) for version in "12")
    result = cluster.deploy(base, "--delete-volumes", production)
    assert (result.code, cluster.running()) == (2, [])
    assert "expected SERVICE:/PATH" in result.stderr


def test_a_pools_disposable_pattern_is_consent(cluster, bypassed):
    write_table(cluster, pin_volumes=True, pool_volumes=(PoolVolumes("general", ("shop_db:*",)),))
    assert cluster.deploy(database(cluster, "2"), "--check").code == 0


def test_a_pattern_of_only_one_of_its_pools_is_not_consent(cluster, bypassed):
    cluster.swarm.add_node("use1-az1", labels={"quorate.pool": "other"})
    write_table(cluster, pool_volumes=(PoolVolumes("other", ("shop_db:*",)),))
    assert codes(cluster.deploy(database(cluster, "2"), "--check", "--json"), "volume") == ["volume-bypassed"]


def test_the_inventory_stands_in_for_an_unreachable_node(cluster, bypassed, unreachable_nodes):
    unreachable_nodes()
    update = [database(cluster, "2"), "--check", "--json"]
    write_table(cluster, [LocalMount(MountKind.ANONYMOUS, "shop_db:/srv/db/data", ("shop_db",))])
    assert codes(cluster.deploy(*update), "volume") == ["volumes-unchecked"]
    cluster.sleep(600)
    assert codes(cluster.deploy(*update), "volume") == ["volume-bypassed"]


def test_the_preview_names_each_volume_that_will_be_created_empty(cluster):
    web = service(volumes=["data:/a", "kept:/b", "disk:/c", "files:/d"], deploy=PINNED)
    file = cluster.file({"web": web}, volumes={"data": {}, "kept": {}, "disk": DURABLE, "files": NFS})

    def created():
        return [line for line in cluster.deploy(file, "--check").stdout.splitlines() if "empty" in line]

    assert created() == [
        f"shop_web creates the empty {kind} volume shop_{name}, unless it already exists"
        for kind, name in [("durable", "disk"), ("local", "data"), ("local", "kept")]
    ]
    cluster.deploy(file)
    assert created() == []


def test_the_table_tells_which_volumes_are_new(cluster):
    write_table(
        cluster, [LocalMount(MountKind.VOLUME, "shop_kept")], durable_volumes=DurableVolumesConfig("key")
    )
    saved = DurableVolume("vol-1", "shop_saved", "use1-az1", parse_options({"size": "1"}), volume_id="vol-1")
    cluster.table.write(VOLUMES_ITEM, document=VolumeRegistry(0).with_volume(saved).to_json())
    db = service(volumes=["data:/a", "kept:/b", "disk:/c", "saved:/d"])
    file = cluster.file({"db": db}, volumes={"data": {}, "kept": {}, "disk": DURABLE, "saved": DURABLE})
    found = cluster.deploy(file, "--check", "--json").document["new_volumes"]
    assert [(new["name"], new["certain"]) for new in found] == [("shop_disk", True), ("shop_data", True)]


def test_leaving_a_volume_behind_is_a_hazard_that_names_both_volumes(cluster):
    cluster.deploy(database(cluster, "1", volume=DURABLE))

    def hazards(mount):
        found = cluster.deploy(database(cluster, "1", mount, DURABLE), "--check", "--json").document[
            "findings"
        ]
        return [finding["cause"] for finding in found if finding["code"] == "volume-replaced"]

    assert hazards("other:/srv/db") == [
        "shop_db will mount shop_other at /srv/db instead of shop_data, which has its data"
    ]
    assert hazards(None) == ["shop_db will no longer mount shop_data, which has its data from /srv/db"]
    assert hazards("data:/srv/moved") == []


def test_replacing_a_bind_mount_or_a_local_volume_is_a_hazard_too(cluster):
    files = [
        cluster.file(
            {"db": service(volumes=mounts, deploy=PINNED)}, volumes={"old": {}, "rows": {}, "new": {}}
        )
        for mounts in (["/srv/rows:/rows", "old:/files"], ["rows:/rows", "new:/files"])
    ]
    cluster.deploy(files[0])
    document = cluster.deploy(files[1], "--check", "--json").document
    assert sorted(found["cause"] for found in document["findings"] if found["code"] == "volume-replaced") == [
        "shop_db will mount shop_new at /files instead of shop_old, which has its data",
        "shop_db will mount shop_rows at /rows instead of /srv/rows, which has its data",
    ]
    assert sorted(new["name"] for new in document["new_volumes"]) == ["shop_new", "shop_rows"]


def test_a_volume_is_listed_as_new_when_its_service_is_first_scaled_up(cluster):
    stopped = cluster.deploy(database(cluster, "1", replicas=0), "--json")
    started = cluster.deploy(database(cluster, "1"), "--check", "--json")
    assert [len(result.document["new_volumes"]) for result in (stopped, started)] == [0, 1]


def release(cluster, version, **others):
    mounts = {"volumes": ["data:/data"]}
    services = {
        "migrate": service(version, "true", **mounts),
        "app": service(version, depends_on=MIGRATED, deploy=STOP_FIRST | PINNED, **mounts),
    }
    return cluster.file(services | others, volumes={"data": {}, "other": {}})


def test_migrations_and_jobs_run_on_the_home_of_the_volume_that_they_mount(cluster):
    write_table(cluster, pin_volumes=True)
    backup = service("1", "true", volumes=["data:/data:ro"], deploy={"mode": "replicated-job"})
    for version in "12":
        result = cluster.deploy(file := release(cluster, version, backup=backup), "--json")
        assert (result.code, codes(result, "not-pinned", "volume-split")) == (0, [])
        assert {node_of(cluster, name) for name in ("shop_migrate", "shop_backup")} == {
            node_of(cluster, "shop_app")
        }

    again = cluster.deploy(file, "--json").document
    assert again["migrations"] == {"shop_migrate": "skip"}
    assert cluster.runs("shop_migrate") == ["1 complete", "2 complete"]


def test_a_scheduled_run_follows_its_service_to_a_new_home(cluster):
    write_table(cluster, pin_volumes=True)
    scheduled = {"mode": "replicated-job", "labels": {"quorate.job.schedule": "0 3 * * *"}}
    cluster.deploy(release(cluster, "1", backup=service(volumes=["data:/data"], deploy=scheduled)))
    job, app = (cluster.swarm.service(name).spec for name in ("shop_backup", "shop_app"))
    assert constraints_of(job) == constraints_of(app) != constraints_of(as_written(job)) == []

    moved = SwarmService("app", 1, with_pin(app, new_home := Pin("quorate.instance", "i-new")))
    assert constraints_of(at_current_home(SwarmService("job", 1, job), [moved]).spec) == [new_home.constraint]


def test_a_job_follows_the_pinned_service_of_another_stack(cluster):
    write_table(cluster, pin_volumes=True)
    cluster.deploy(database(cluster, "1"))
    job = service("1", "true", volumes=["data:/data"], deploy={"mode": "replicated-job"})
    cluster.deploy(cluster.file({"job": job}, volumes={"data": {"name": "shop_data"}}), stack="tools")
    job, db = (cluster.swarm.service(name).spec for name in ("tools_job", "shop_db"))
    assert constraints_of(job) == constraints_of(db) != []


def test_a_job_that_needs_the_data_of_two_homes_is_refused(cluster):
    write_table(cluster, pin_volumes=True)
    job = service(volumes=["data:/a", "other:/b"], deploy={"mode": "replicated-job"})
    result = cluster.deploy(release(cluster, "1", db=service(volumes=["other:/b"]), job=job), "--json")
    assert (result.code, codes(result, "pin-")) == (1, ["pin-split"])


def test_without_pins_a_migration_that_shares_a_local_volume_is_a_hazard(cluster):
    assert codes(cluster.deploy(release(cluster, "1"), "--check", "--json"), "volume-") == ["volume-split"]
