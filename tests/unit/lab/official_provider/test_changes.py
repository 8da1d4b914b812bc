"""The official provider applies and reverts every mutable key. `compare` checks each step."""

from typing import get_args, get_origin

import pytest
from pydantic import BaseModel

from quorate.settings import Settings
from quorate_lab.pulumi_engine import Action

from .configurations import CHANGES, IMMUTABLE, SMALL


@pytest.mark.part("components")
@pytest.mark.parametrize("row", CHANGES)
def test_the_official_aws_provider_applies_and_reverts_each_setting(account, row):
    change = CHANGES[row]
    if account.applied != change.before:
        account.run("up", change.before)

    applied, reverted = account.run("up", change.after), account.run("up", change.before)

    assert (not applied, not reverted) == (change.inert, change.inert)
    replaced = {
        changed.type.rpartition(":")[2] for changed in applied + reverted if changed.action is Action.REPLACE
    }
    assert replaced == set(change.replaces)


@pytest.mark.part("components")
def test_the_official_aws_provider_creates_public_nodes_and_moves_them_behind_nat(account):
    keys = SMALL | {"cluster": "public", "egress": "public"}
    account.run("up", keys)
    assert account.run("refresh", keys) == account.run("preview", keys) == []

    changes = account.run("up", keys | {"egress": "per-zone"})

    assert {change.action for change in changes} == {Action.CREATE, Action.UPDATE}


def test_every_changeable_setting_is_tested_with_the_official_aws_provider():
    untested = {
        ".".join(path)
        for path in key_paths(Settings)
        if all(values_at(change.before, path) == values_at(change.after, path) for change in CHANGES.values())
    }

    assert untested == IMMUTABLE, "add a row to CHANGES in configurations.py"


def key_paths(annotation):
    """Return the paths of all keys in a type. A map counts as one key."""
    if isinstance(annotation, type) and issubclass(annotation, BaseModel):
        return [
            (field.alias, *path)
            for field in annotation.model_fields.values()
            for path in key_paths(field.annotation) or [()]
        ]
    if hasattr(get_origin(annotation), "items"):
        return []
    return [path for argument in get_args(annotation) for path in key_paths(argument)]


def values_at(value, path):
    if not path:
        return [value]
    if isinstance(value, list):
        return [found for item in value for found in values_at(item, path)]
    return values_at(value[path[0]], path[1:]) if isinstance(value, dict) and path[0] in value else []
