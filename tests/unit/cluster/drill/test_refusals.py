"""A drill is refused unless the cluster will come back as it was."""

from dataclasses import replace

import pytest

from quorate.cli.cluster.drill import _describe
from quorate.client.follow_request import RequestFailed
from quorate.cluster.drill.prediction import predict
from quorate.cluster.drill.refusals import require_quorum, require_safe
from quorate.cluster.pools.group_states import GroupState
from quorate.contract.drills import Drill
from quorate.contract.inventory import LocalMount, MountKind, write_inventory
from quorate.contract.plan import PlannedSlot, PoolVolumes

from .surveys import NOW, PLAN, nodes_with, service, survey

VOLUME = {"Type": "volume", "Source": "rows", "Target": "/rows"}
DURABLE = {**VOLUME, "VolumeOptions": {"DriverConfig": {"Name": "quorate-ebs"}}}
PINNED, IN_ZONE = ["node.labels.quorate.instance==i-a1"], ["node.labels.quorate.zone==a"]
REPLICATED = {"quorate.volumes.replicated": "true"}


def refusal(found):
    try:
        require_safe(found, "own")
    except RequestFailed as error:
        return error.code
    return None


def with_inventory(found, **documents):
    return replace(found, inventories=found.inventories | documents)


def with_report(**changes):
    return survey(report=replace(survey().report, **changes))


def with_task(**changes):
    found, (task,) = service("web", "b1")
    return survey((found, [replace(task, **changes)]))


def updating():
    found, tasks = service("web", "b1")
    return survey((replace(found, update="updating"), tasks))


@pytest.mark.parametrize(("zones", "refused"), [("a", "a"), ("aab", "a"), ("ab", "ab"), ("aabbc", "")])
def test_a_drill_is_refused_for_a_zone_without_which_there_is_no_quorum(zones, refused):
    plan = replace(PLAN, slots=tuple(PlannedSlot(f"m{n}", zone, "g") for n, zone in enumerate(zones)))
    for zone in "abc":
        if zone in refused:
            with pytest.raises(RequestFailed, match=f"has {zones.count(zone)} of the {len(zones)} managers"):
                require_quorum(plan, zone)
        else:
            assert require_quorum(plan, zone).keeps_quorum


CASES = {
    "healthy": (survey(service("web", "a1 b1")), None),
    "down worker": (survey(nodes=nodes_with(c1={"state": "down"})), "unhealthy"),
    "unreachable manager": (survey(nodes=nodes_with(c0={"reachability": "unreachable"})), "unhealthy"),
    "promotion": (survey(nodes=nodes_with(c1={"role": "manager"})), "unhealthy"),
    "missing manager": (with_report(managers=survey().report.managers[1:]), "unhealthy"),
    "frozen swarm": (with_report(writable=False), "unhealthy"),
    "AWS errors": (with_report(troubles=("groups: throttled",)), "unhealthy"),
    "new target": (with_report(awaited={"i-b1": "not checked yet"}), "unhealthy"),
    "launch": (survey(groups=[GroupState("pool", 1, {"Pending:Wait": 1})]), "unhealthy"),
    "no node": (survey(groups=[GroupState("pool", 1, {"InService": 1}, ids=("i-new",))]), "unhealthy"),
    "pending task": (with_task(state="pending", error="no suitable node"), "unhealthy"),
    "request": (survey(operations=["drain by alice"]), "busy"),
    "scale-in": (
        survey(nodes=nodes_with(c1={"labels": {"quorate.unneeded": "true", "quorate.instance": "i-c1"}})),
        "busy",
    ),
    "update": (updating(), "busy"),
    "job in the zone": (survey(service("job", "a1", mode="ReplicatedJob")), "busy"),
    "job elsewhere": (survey(service("job", "b1", mode="ReplicatedJob")), None),
    "no restarts": (survey(service("once", "a1", restart={"Condition": "none"})), "busy"),
    "other drill": (survey(drill=Drill("other", "b", NOW + 1).to_json()), "busy"),
    "endless drill": (survey(drill=Drill("other", "b", 1e300).to_json()), "busy"),
    "unreadable drill": (survey(drill="{"), "busy"),
    "expired drill": (survey(drill=Drill("other", "b", NOW).to_json()), None),
    "own drill": (survey(drill=Drill("own", "a", NOW + 1).to_json()), None),
    "empty zone": (survey(zone="d"), "zone-size"),
    "silent follower": (with_inventory(survey(), c0=""), "old-agent"),
    "no inventory": (with_inventory(survey(), a1="[]"), "data-unknown"),
}


@pytest.mark.parametrize(("found", "code"), CASES.values(), ids=CASES)
def test_a_drill_needs_a_healthy_and_idle_cluster_with_current_managers(found, code):
    assert refusal(found) == code


def database(on="a1", mount=VOLUME, **options):
    return survey(service("db", on, mounts=[mount], **options))


def with_image_volume(found):
    return with_inventory(found, a1=write_inventory([LocalMount(MountKind.ANONYMOUS, "db:/tmp", ("db",))]))


def in_pool(**patterns):
    return replace(database(), plan=replace(PLAN, pool_volumes=(PoolVolumes("general", **patterns),)))


AT_RISK = {
    "unpinned": database(),
    "bind mount": database(mount={"Type": "bind", "Source": "/srv/db"}),
    "another node in the zone": database(Constraints=IN_ZONE),
    "pinned, with a volume of the image": with_image_volume(database(Constraints=PINNED)),
    "global, with an anonymous volume": database(mount={"Type": "volume", "Target": "/x"}, mode="Global"),
    "all replicas in the zone": database("a1 a2", labels=REPLICATED),
    "the only replica of a pool's pattern": in_pool(replicated=("rows",), disposable=("*",)),
    "slots that can swap": database(
        "a1 a2", {**VOLUME, "Source": "db-{{.Task.Slot}}"}, Constraints=IN_ZONE, MaxReplicas=1
    ),
}
SAFE = {
    "another zone": database("b1"),
    "pinned": database(Constraints=PINNED),
    "durable": database(mount=DURABLE, Constraints=IN_ZONE),
    "global": database("a1 b1", mode="Global"),
    "disposable": with_image_volume(database(labels={"quorate.volumes.disposable": "true"})),
    "disposable in its pool": in_pool(disposable=("rows",)),
    "a replica elsewhere": database("a1 b1", labels=REPLICATED),
    "one task on each eligible node": database("a1 a2", Constraints=IN_ZONE, MaxReplicas=1),
}


@pytest.mark.parametrize("found", AT_RISK.values(), ids=AT_RISK)
def test_a_drill_is_refused_if_a_task_would_restart_without_its_data(found):
    assert refusal(found) == "local-data"


@pytest.mark.parametrize("found", SAFE.values(), ids=SAFE)
def test_a_drill_is_allowed_if_each_task_returns_to_its_data_or_can_spare_it(found):
    assert refusal(found) is None


def test_the_prediction_names_services_whose_replacement_can_share_their_data():
    named = [
        case
        for case, found in SAFE.items()
        if any("db can run twice on the same local data" in line for line in _describe(predict(found), 180))
    ]
    assert named == ["pinned", "global", "one task on each eligible node"]
