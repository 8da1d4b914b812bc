"""Resolves old import paths and names through the tables in `modules` and `names`."""

from __future__ import annotations

import sys
from importlib import import_module
from importlib.abc import Loader
from importlib.machinery import ModuleSpec
from importlib.util import find_spec
from operator import attrgetter
from types import CodeType, ModuleType

from quorate.compat.modules import MOVED_MODULES
from quorate.compat.names import MOVED_NAMES


def successors(module: str) -> tuple[str, ...]:
    """Return the modules that a row of the module table points to."""
    row = MOVED_MODULES[module]
    return (row,) if isinstance(row, str) else row


def current_path(module: str) -> str:
    """Return a module's current import path, following every move of the module and of its packages."""
    prefix = module
    while prefix and prefix not in MOVED_MODULES:
        prefix = prefix.rpartition(".")[0]
    if not prefix:
        return module
    moved = successors(prefix)[0] + module.removeprefix(prefix)
    return module if moved == module else current_path(moved)


def find_alias(module: str) -> ModuleSpec | None:
    """Return a spec that imports a moved module under its old path, or None if no such module moved."""
    path = current_path(module)
    if path == module or (target := find_spec(path)) is None:
        return None
    is_package = target.submodule_search_locations is not None
    return ModuleSpec(module, _AliasLoader(target), origin=target.origin, is_package=is_package)


def find_attribute(module: str, name: str) -> object:
    """Return the moved name or submodule that was `module.name`, or raise AttributeError."""
    for old, names in MOVED_NAMES.items():
        if name in names and current_path(old) == module:
            home, _, new_name = names[name].partition(":")
            return attrgetter(new_name or name)(import_module(home or module))
    for old in MOVED_MODULES:
        parent, _, child = old.rpartition(".")
        if child == name and current_path(parent) == module:
            return import_module(current_path(old))
    for part in _split_from(module):
        if name in (found := vars(import_module(part))):
            return found[name]
    raise AttributeError(f"module {module!r} has no attribute {name!r}")


def _split_from(module: str) -> list[str]:
    """List the modules that were split off from this one, and those split off from them in turn."""
    found = [module]
    for whole in found:
        for old, row in MOVED_MODULES.items():
            if isinstance(row, tuple) and current_path(old) == whole:
                found.extend(part for part in map(current_path, row) if part not in found)
    return found[1:]


class _AliasLoader(Loader):
    def __init__(self, target: ModuleSpec) -> None:
        self._target = target

    def exec_module(self, module: ModuleType) -> None:
        # An import returns the entry in sys.modules, so both paths give the same object.
        sys.modules[module.__name__] = import_module(self._target.name)

    def get_code(self, name: str) -> CodeType:
        """Return the code that `python -m old.path` runs."""
        code: CodeType = self._target.loader.get_code(self._target.name)  # type: ignore[union-attr]
        return code
