"""A deploy preview lists the changes, the unschedulable tasks, and the effect of losing a zone."""

from __future__ import annotations

from dataclasses import replace

import pytest

from quorate.deploy.plan.preview import change_by_file, change_by_spec, preview
from quorate.deploy.read.stack_file import FileService, read_stack_file
from quorate.deploy.revisions.store import Revision
from quorate.placement.inputs import NodeInfo, Occupancy, Service, Task

PRINTED = """\
version: "3.9"
services:
  web:
    deploy:
      replicas: 2
      resources:
        reservations:
          cpus: "0.5"
          memory: "1073741824"
      placement:
        constraints:
          - node.role==worker
        preferences:
          - spread: node.labels.quorate.zone
        max_replicas_per_node: 1
    environment:
      PASSWORD: hunter2
      SIGN: =
      SHIFT: <<
    image: web:1
    ports:
      - mode: ingress
        target: 80
        published: 80
        protocol: tcp
      - mode: host
        target: 1
        published: 2
    secrets:
      - source: key
secrets:
  key:
    name: key-1
    file: /builds/1/key
"""
"""In the output format of `docker stack config`."""


def spec(image: str = "web:1", replicas: int = 2, user: str = "") -> dict:
    return {
        "Name": "shop_web",
        "Labels": {"com.docker.stack.image": image},
        "Mode": {"Replicated": {"Replicas": replicas}},
        "TaskTemplate": {"ContainerSpec": {"Image": f"{image}@sha256:aa", "User": user}},
    }


def web(old: str = "", new: str = "") -> FileService:
    return read_stack_file("shop", PRINTED.replace(old, new))["shop_web"]


LAST = Revision(4, {"shop_web": spec()}, {"shop_web": web().fingerprints})


def test_resource_and_placement_requirements_are_read_from_the_stack_file() -> None:
    assert web().demands == Service(
        *(
            "shop_web",
            "shop_web",
            2,
            500_000_000,
            2**30,
            ("node.role==worker",),
            ("node.labels.quorate.zone",),
        ),
        host_ports=frozenset({("tcp", 2)}),
        max_per_node=1,
    )


@pytest.mark.parametrize(
    ("old", "new", "details"),
    [
        ("/builds/1", "/builds/2", ()),
        ("web:1", "web:2", ("image web:1 -> web:2",)),
        ("replicas: 2", "replicas: 0", ("replicas 2 -> 0",)),
        ("hunter2", "hunter3", ("environment.PASSWORD",)),
        ("      SIGN: =\n", "", ("environment.SIGN",)),
        ("key-1", "key-2", ("secrets",)),
    ],
)
def test_a_deploy_preview_lists_a_stack_file_change_without_its_secret_values(
    old: str, new: str, details: tuple
) -> None:
    change = change_by_file(web(old, new), spec(), LAST, "sha256:aa")
    assert (change.action, change.details) == ("update" if details else "unchanged", details)


def test_deploying_an_unchanged_file_reverts_manual_edits_and_follows_a_moved_tag() -> None:
    assert change_by_file(web(), spec(replicas=5, user="root"), LAST, "sha256:bb").details == (
        "image web:1 is now sha256:bb",
        "replicas 5 -> 2",
        "TaskTemplate.ContainerSpec.User, which was changed after revision 4",
    )


@pytest.mark.parametrize("last", [None, replace(LAST, fingerprints={})])
def test_a_service_deployed_by_other_tools_is_never_reported_as_unchanged(last: Revision | None) -> None:
    assert change_by_file(web(), spec(), last, None).action == "update"


def test_a_rollback_preview_compares_the_revision_with_the_running_spec() -> None:
    assert [change_by_spec(spec(), running).action for running in (None, spec())] == ["create", "unchanged"]
    assert change_by_spec(spec(), spec(replicas=3, user="root")).details == (
        "replicas 3 -> 2",
        "TaskTemplate.ContainerSpec.User",
    )


def test_a_deploy_preview_lists_the_services_that_each_zone_outage_would_leave_short() -> None:
    nodes = tuple(NodeInfo(name, zone=name, memory=100) for name in "ab")
    pinned = Service("pinned", "pinned", 1, constraints=("node.id==a",))
    now = Occupancy(
        nodes, (Service("db", "db", 1, memory=60), pinned), (Task("db", "a"), Task("pinned", "a"))
    )

    found = preview(now, [Service("web", "web", 1, memory=60)], [], prune=False, stack=[])

    assert found.unplaced == ()
    assert {zone: [outcome.service for outcome in short] for zone, short in found.zone_loss.items()} == {
        "a": ["db"],
        "b": ["web"],
    }


@pytest.mark.parametrize(("prune", "action", "unplaced"), [(False, "leave", 1), (True, "remove", 0)])
def test_a_service_removed_from_the_stack_file_still_uses_capacity_unless_pruned(
    prune: bool, action: str, unplaced: int
) -> None:
    now = Occupancy((NodeInfo("a", memory=100),), (Service("1", "old", 1, memory=60),), (Task("1", "a"),))
    found = preview(now, [Service("web", "web", 1, memory=60)], [], prune=prune, stack=["old"])
    assert ([change.action for change in found.changes], len(found.unplaced)) == ([action], unplaced)
