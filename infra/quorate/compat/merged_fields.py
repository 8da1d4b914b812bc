"""Lets a dataclass accept and serve the released fields that have since been merged into one."""

from __future__ import annotations

from collections.abc import Callable
from importlib import import_module
from typing import Any, TypeVar

T = TypeVar("T")


def merged_fields(into: str, released: str) -> Callable[[type[T]], type[T]]:
    """`released` lists the class's earlier parameters in order. Those that it has lost are part of `into`.

    Declare `into`, and any field after a lost one, as keyword-only. `compat.deploy` has the conversions.
    """
    names = released.split()

    def decorate(cls: Any) -> Any:
        fields = list(cls.__dataclass_fields__)
        initialize = cls.__init__
        lost = [name for name in names if name not in fields]

        def accept_released(self: Any, *args: Any, **kwargs: Any) -> None:
            if len(args) > len(names):
                raise TypeError(f"{cls.__name__} takes at most {len(names)} positional arguments")
            given = dict(**dict(zip(names, args, strict=False)), **kwargs)
            if earlier := {name: given.pop(name) for name in lost if name in given}:
                given[into] = _conversion("merge", into)(given.get(into), earlier)
            initialize(self, **given)

        cls.__init__ = accept_released
        for name in lost:
            setattr(cls, name, _LostField(name, into, lost))
        return cls

    return decorate


class _LostField:
    """Reads and writes a part of the merged field. On the class, it gives the default."""

    def __init__(self, name: str, into: str, lost: list[str]) -> None:
        self._name = name
        self._into = into
        self._lost = lost

    def __get__(self, instance: Any, owner: Any = None) -> Any:
        return _conversion("split", self._into)(getattr(instance, self._into, None), self._lost)[self._name]

    def __set__(self, instance: Any, value: Any) -> None:
        merged = _conversion("merge", self._into)(getattr(instance, self._into), {self._name: value})
        setattr(instance, self._into, merged)


def _conversion(direction: str, field: str) -> Any:
    return getattr(import_module("quorate.compat.deploy"), f"{direction}_{field}")
