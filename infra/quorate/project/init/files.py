"""Render a project's files and write them without overwriting anything."""

from __future__ import annotations

import os
from collections.abc import Mapping
from pathlib import Path
from typing import TypeVar

import jinja2
import yaml

from quorate.errors import Failed
from quorate.project.init.blueprint import Blueprint
from quorate.project.init.ingress_stack import ingress_files
from quorate.pulumi_project import PROJECT_FOLDER
from quorate.settings import Settings
from quorate.settings.parsing import parse
from quorate.yaml_limits import LimitedLoader

_Content = TypeVar("_Content", str, bytes)
OPTIONAL = (".gitignore", "compose.yaml")
"""The project works without these, so the user's own file is kept and is not a conflict."""


def render(blueprint: Blueprint, requirement: str) -> dict[str, str]:
    """Return the contents of each file by name."""
    environment = jinja2.Environment(
        loader=jinja2.PackageLoader("quorate.project.init"),
        undefined=jinja2.StrictUndefined,
        autoescape=False,  # noqa: S701 - the output is not HTML
        keep_trailing_newline=True,
        trim_blocks=True,
    )
    templates = {
        "Pulumi.yaml": "project.yaml.j2",
        blueprint.stack_file: f"stack-{blueprint.size.name}.yaml.j2",
        "__main__.py": "main.py.j2",
        "requirements.txt": "requirements.txt.j2",
        "image.pkrvars.hcl": "image.pkrvars.hcl.j2",
        "compose.yaml": "compose.yaml.j2",
        ".gitignore": "gitignore.j2",
    }
    files = {
        name: environment.get_template(template).render(project=blueprint, requirement=requirement)
        for name, template in templates.items()
    }
    if blueprint.for_application:
        return {f"{PROJECT_FOLDER}/{name}": text for name, text in files.items() if name != "compose.yaml"}
    return files | ingress_files(blueprint) if blueprint.domain else files


def stack_settings(blueprint: Blueprint, files: Mapping[str, str]) -> Settings:
    """Parse the rendered stack file with the Pulumi program's rules."""
    folder = f"{PROJECT_FOLDER}/" if blueprint.for_application else ""
    config = yaml.load(files[folder + blueprint.stack_file], LimitedLoader)["config"]  # noqa: S506 - safe
    return parse(config | {"quorate:cluster": blueprint.cluster}, project="quorate", stack=blueprint.stack)


def missing_files(directory: Path, files: Mapping[str, _Content]) -> dict[str, _Content]:
    """Return the files that `directory` lacks. Raise Failed if a required one exists with other contents."""
    if os.path.lexists(directory) and not directory.is_dir():
        raise Failed(f"{directory} exists and is not a directory. Choose another directory")
    existing = [name for name in (*files, "Pulumi.yml") if os.path.lexists(directory / name)]
    conflicts = [
        name
        for name in existing
        if Path(name).name not in OPTIONAL and not _holds(directory / name, files.get(name, ""))
    ]
    if conflicts:
        raise Failed(
            f"{directory} already has {', '.join(conflicts)}, and init never overwrites files. "
            "Nothing was written. Edit the existing files instead, or choose another directory"
        )
    return {name: text for name, text in files.items() if name not in existing}


def write_files(directory: Path, files: Mapping[str, str | bytes]) -> None:
    """Create all of the files, or none if there is an error or an interrupt."""
    created: list[Path] = []
    try:
        directory.mkdir(parents=True, exist_ok=True)
        for name, text in files.items():
            (directory / name).parent.mkdir(parents=True, exist_ok=True)
            with (directory / name).open("xb") as file:
                created.append(directory / name)
                file.write(_encoded(text))
    except BaseException as error:
        for path in created:
            path.unlink(missing_ok=True)
        if isinstance(error, OSError):
            raise Failed(
                f"cannot write to {directory}: {error.strerror}. Choose another directory"
            ) from error
        raise


def _encoded(content: str | bytes) -> bytes:
    return content.encode() if isinstance(content, str) else content


def _holds(path: Path, text: str | bytes) -> bool:
    try:
        return path.is_file() and path.read_bytes() == _encoded(text)
    except OSError:
        return False


def first_new_part(root: Path, name: str) -> str:
    """Return the outermost folder that writing a file creates, or else the file."""
    return min((str(path) for path in Path(name).parents if not (root / path).exists()), default=name)
