"""Read an application's structure in a clone that has no variables yet. `init` needs no values."""

from __future__ import annotations

import os
import re
from dataclasses import dataclass, field, replace
from pathlib import Path
from tempfile import TemporaryDirectory

from quorate.app.compose.cli import ComposeOutput, InvalidModel, Model, run_config
from quorate.app.compose.view import View
from quorate.app.init.selection import Selection
from quorate.errors import UsageError

_PLACEHOLDER = "65533"
"""It is valid as a port, a count, a tag and a name."""
_REQUIRED = re.compile(r"required variable (\w+)")
_ENV_FILE = re.compile(r"env file (.+?) not found")


@dataclass(frozen=True)
class Structure:
    """Compose's model, and the variables and env files that it has been read without."""

    model: Model = field(repr=False)
    unset: frozenset[str]
    missing_files: frozenset[Path]


def read_structure(selection: Selection, stack: str = "app") -> Model:
    """Return Compose's model, with stand-ins for missing variables and env files. Raises UsageError."""
    return read_with_gaps(selection, stack).model


def read_with_gaps(selection: Selection, stack: str) -> Structure:
    """Like `read_structure`, but also name what is missing."""
    root = selection.root
    placeholders = dict[str, str]()
    added = {root / name: text for name, text in selection.generated.items()}
    while True:
        try:
            output = _read(selection, stack, placeholders, added)
            missing = frozenset(added).difference(selection.files)
            return Structure(_without_unknowns(output.model), output.unset.union(placeholders), missing)
        except InvalidModel as error:
            files = {Path(os.path.normpath(root / name)) for name in _ENV_FILE.findall(str(error))}
            names = set(_REQUIRED.findall(str(error))) or error.unset
            if files - added.keys():
                added |= dict.fromkeys(files, "")
            elif names - placeholders.keys():
                placeholders |= dict.fromkeys(names, _PLACEHOLDER)
            else:
                message = str(error)
                if _PLACEHOLDER in message:
                    message += f". These variables are not set: {', '.join(sorted(placeholders))}"
                if selection.warning:
                    message += f". {selection.warning}"
                raise UsageError(message) from None


def _read(
    selection: Selection, stack: str, placeholders: dict[str, str], added: dict[Path, str]
) -> ComposeOutput:
    environment = {**os.environ, **placeholders, "COMPOSE_PROFILES": ",".join(selection.profiles)}
    flags = ["--no-consistency"] if placeholders else []
    if not added:
        return run_config(selection.root, selection.files, stack, environment, flags)
    with TemporaryDirectory(prefix="quorate-") as folder:
        view = View(Path(folder).resolve())
        view.create(added)
        try:
            output = run_config(
                view.path(selection.root), list(map(view.path, selection.files)), stack, environment, flags
            )
        except InvalidModel as error:
            raise InvalidModel(str(error).replace(str(view.folder), ""), error.unset) from None
        return replace(output, model=view.with_real_paths(output.model))


def _without_unknowns(model: Model) -> Model:
    """Base no decision on a placeholder, such as a route's port or the data path of a database's version."""
    for service in model.get("services", {}).values():
        for key in service.keys() & {"ports", "volumes"}:
            service[key] = [entry for entry in service[key] if _PLACEHOLDER not in str(entry["target"])]
        if _PLACEHOLDER in service.get("image", ""):
            service["image"] = f"unknown/{service['image']}"
    return model
