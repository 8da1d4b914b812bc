"""Deletes follow the dependency order, and independent operations run in parallel."""

from __future__ import annotations

import threading
from collections.abc import Callable
from typing import Any

from quorate_lab.pulumi_engine.order import delete_all, dependents
from quorate_lab.pulumi_engine.state import Resource


def resource(name: str, *needs: str, parent: str = "") -> Resource:
    return Resource(urn=name, type="t", id=name, parent=parent, dependencies=needs)


def test_the_lab_deletes_a_pulumi_resource_after_its_dependents() -> None:
    vpc = resource("vpc")
    chain = [vpc, resource("subnet", "vpc"), resource("group", "subnet"), resource("rule", "vpc")]
    deleted: list[str] = []
    lock = threading.Lock()

    def delete(item: Resource) -> bool:
        with lock:
            dependent_urns = {other.urn for other in chain if item.urn in other.needs}
            assert dependent_urns <= set(deleted)
            deleted.append(item.urn)
        return True

    delete_all(chain, delete, lambda: False)
    assert sorted(deleted) == ["group", "rule", "subnet", "vpc"]


def test_the_lab_deletes_a_child_pulumi_resource_before_its_parent() -> None:
    deleted: list[str] = []
    parts = [resource("component"), resource("child", parent="component")]
    delete_all(parts, lambda item: deleted.append(item.urn) is None, lambda: False)
    assert deleted == ["child", "component"]


def test_the_lab_deletes_independent_pulumi_resources_in_parallel() -> None:
    # Each delete waits for all the others, so sequential deletes would deadlock.
    together = threading.Barrier(7)

    def delete(item: Resource) -> bool:
        together.wait(timeout=60)
        return True

    delete_all([resource(f"slot-{n}") for n in range(7)], delete, lambda: False)


def test_a_failed_resource_deletion_blocks_only_the_deletion_of_its_dependencies() -> None:
    deleted: list[str] = []

    def delete(item: Resource) -> bool:
        deleted.append(item.urn)
        return item.urn != "stuck"

    delete_all([resource("vpc"), resource("stuck", "vpc"), resource("key")], delete, lambda: False)
    assert sorted(deleted) == ["key", "stuck"]


def test_no_resource_deletion_starts_after_a_lab_deploy_is_halted() -> None:
    deleted: list[str] = []
    delete_all(
        [resource("vpc"), resource("subnet", "vpc")],
        lambda item: deleted.append(item.urn) is None,
        lambda: bool(deleted),
    )
    assert deleted == ["subnet"]


def test_the_lab_deletes_a_subnet_before_the_vpc_that_it_depends_on() -> None:
    old_vpc, old_subnet = resource("vpc"), resource("subnet", "vpc")
    deleted: list[str] = []
    delete_all([old_vpc, old_subnet], lambda item: deleted.append(item.urn) is None, lambda: False)
    assert deleted == ["subnet", "vpc"]


def test_the_lab_finds_the_indirect_dependents_of_a_pulumi_resource() -> None:
    parts = [resource("a"), resource("b", "a"), resource("c", "b"), resource("d")]
    assert [item.urn for item in dependents(parts, "a")] == ["b", "c"]


def test_the_lab_creates_independent_pulumi_resources_in_parallel(
    written: Callable[[str], Any], boto: Callable[[str], Any]
) -> None:
    stack = written("\n".join(f'aws.ec2.Eip("ip-{n}", domain="vpc")' for n in range(8)))
    stack.up()
    stages = [event.stage.value for event in stack.events if event.custom]
    # Sequential creates would each finish before the next one starts.
    assert stages != ["begun", "done"] * 8
    assert len(boto("ec2").describe_addresses()["Addresses"]) == 8
