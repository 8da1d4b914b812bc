"""Keeps the import paths and names of earlier releases working.

modules.py     the table of moved modules
names.py       the table of moved and deprecated names
aliases.py     resolves an old path or name through those tables
deprecated.py  functions that Quorate no longer uses
application.py  the same, for the application's commands
constants.py   constants that Quorate no longer uses
table.py       the earlier readers of table items
documents.py   the operator's earlier client for single documents
signed_polls.py  the earlier client for repeated reads
*_cli.py       the earlier ways to register and run subcommands
pause_command.py  the earlier session of `stop` and `start`
deploy.py      the earlier checks and planner of deployments
release.py     the earlier callbacks and routing steps of releases
data.py        the earlier inference of a stack's data
database_images.py  the earlier recognition of databases
node_changes.py  the earlier comparison of node lists
merged_fields.py  lets a dataclass accept and serve its earlier fields too
signatures.py  lets a function accept its earlier parameters too

Every command loads this file, so it holds only the import hook. The tables are loaded the first time that
a module or an attribute is not found. Type checkers do not see the aliases, which keeps Quorate's own code
on the current names.
"""

from __future__ import annotations

import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Sequence
    from importlib.machinery import ModuleSpec
    from types import ModuleType


def install(package: str) -> None:
    """Serve the old paths and names in a top-level package. Call this from the package's `__init__`."""
    sys.meta_path.insert(0, _Finder(package))
    _add_fallback(sys.modules[package])


def missing_attribute(module: str, name: str) -> object:
    """Return what `module.name` was in an earlier release, or raise AttributeError.

    The hook makes this every module's `__getattr__`. A module that defines its own calls this last.
    """
    path = vars(sys.modules[module]).get("__path__") if module in sys.modules else None
    # `from package import submodule` tries the attribute first, which is no reason to load the tables.
    if name.startswith("_") or (path and _find_on_disk(f"{module}.{name}", path)):
        raise AttributeError(f"module {module!r} has no attribute {name!r}")
    from quorate.compat.aliases import find_attribute  # noqa: PLC0415

    return find_attribute(module, name)


class _Finder:
    def __init__(self, package: str) -> None:
        self._prefix = f"{package}."

    def find_spec(
        self, name: str, path: Sequence[str] | None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        if not name.startswith(self._prefix) or name.startswith(f"{__name__}."):
            return None
        parent = name.rpartition(".")[0]
        # Below an alias of a package, Python would find the real files and load a second copy of each.
        below_alias = getattr(sys.modules.get(parent), "__name__", parent) != parent
        if not below_alias and (spec := _find_on_disk(name, path)):
            spec.loader.create_module = _create_module  # type: ignore[union-attr, method-assign]
            return spec
        from quorate.compat.aliases import find_alias  # noqa: PLC0415

        return find_alias(name)


def _find_on_disk(name: str, path: Sequence[str] | None) -> ModuleSpec | None:
    for finder in sys.meta_path:
        if not isinstance(finder, _Finder) and (spec := finder.find_spec(name, path)):
            # A directory that a move left behind with only `__pycache__` in it has no loader.
            return spec if spec.loader else None
    return None


def _create_module(spec: ModuleSpec) -> ModuleType:
    return _add_fallback(type(sys)(spec.name))


def _add_fallback(module: ModuleType) -> ModuleType:
    vars(module)["__getattr__"] = lambda name: missing_attribute(module.__name__, name)
    return module
