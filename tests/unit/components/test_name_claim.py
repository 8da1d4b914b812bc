"""Every resource of a cluster waits for the role and the table, whose creation AWS refuses a second time."""

from __future__ import annotations


def test_every_resource_depends_directly_on_the_managers_role_and_the_table(example):
    role = example.one("aws:iam/role:Role", "identity-manager")
    table = example.one("aws:dynamodb/table:Table", "rendezvous-table")
    others = [item for item in example.custom if item not in (role, table)]

    assert (role.dependencies, table.dependencies) == (set(), {role.urn})
    assert len(others) > 50
    assert [item.urn for item in others if not {role.urn, table.urn} <= item.dependencies] == []
