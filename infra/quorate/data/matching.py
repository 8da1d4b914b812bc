"""Pair the stores of an export or another stack with those of this stack. This module performs no I/O."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from quorate.app.application import Application
from quorate.data.stores import Kind, Store, kind_of


@dataclass(frozen=True)
class Role:
    """What a store is to its application, in any stack. Each of `mounts` is a SERVICE:/PATH."""

    kind: Kind
    name: str
    mounts: tuple[str, ...]


def role_of(store: Store, application: Application) -> Role:
    users = (user for user in store.data.users if user.path)
    mounts = sorted(f"{application.short_name(user.service)}:{user.path}" for user in users)
    return Role(kind_of(store.data), store.name, tuple(mounts))


def counterpart(role: Role, offered: Sequence[Role], own: Sequence[Role]) -> Role | None:
    """Return the entry of `own` for an entry of `offered`, if each is the other's only candidate."""
    candidates = _candidates(role, own)
    if len(candidates) == 1 and _candidates(candidates[0], offered) == [role]:
        return candidates[0]
    return None


def _candidates(role: Role, others: Sequence[Role]) -> list[Role]:
    alike = [other for other in others if other.kind == role.kind]
    if namesakes := [other for other in alike if other.name == role.name]:
        return namesakes
    if role.kind == "database":
        return alike
    # A volume gets another name when it moves to other storage.
    return [other for other in alike if set(other.mounts) & set(role.mounts)]
