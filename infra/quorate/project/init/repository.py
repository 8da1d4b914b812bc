"""Fit a Pulumi project into an application's repository."""

from __future__ import annotations

import os
import re
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from quorate.app.application import OVERLAY_FILE, find_compose_file
from quorate.app.compose.cli import read_model
from quorate.app.init.image_contents import dockerfile_of
from quorate.app.init.selection import (
    Selection,
    compose_file_setting,
    compose_files_in,
    nested_file_options,
    select_files,
)
from quorate.app.init.structure import read_structure
from quorate.client.programs import output_of
from quorate.deploy.read.compose_document import entries, read_document
from quorate.errors import Failed, UsageError
from quorate.project.github.workflows import Workflow, workflow_files
from quorate.project.init.blueprint import Blueprint
from quorate.pulumi_project import PROJECT_FILES, PROJECT_FOLDER
from quorate.settings.schema.github import REPOSITORY
from quorate.yaml_limits import read_text

_PATTERN = f"**/{PROJECT_FOLDER}"


def why_no_application(
    root: Path, *, implied: bool, serves: bool = False, files: Sequence[str] = ()
) -> str | None:
    """Return None for an application, else the reason, which is empty if nothing suggests an application.

    `implied` means that an option asks for an application, and `serves` that --lab or --domain was given.
    Without either, a script may expect a plain project, so the evidence must be complete.
    """
    root = root.resolve()
    if any(os.path.lexists(root / name) for name in PROJECT_FILES):
        return ""
    has_files = compose_files_in(root) or any(
        os.path.lexists(root / name) for name in compose_file_setting(root)
    )
    if files or any(
        os.path.lexists(root / name) for name in (OVERLAY_FILE, f"{PROJECT_FOLDER}/{PROJECT_FILES[0]}")
    ):
        return None
    if not has_files and not os.path.lexists(dockerfile_of({"context": str(root)})):
        options = nested_file_options(root)
        return options and f"it has Compose files only in subdirectories. To deploy one, pass {options}"
    return None if implied else _why_not_evident(root, serves=serves)


def _why_not_evident(root: Path, *, serves: bool) -> str | None:
    if not (serves or find_compose_file(root)):
        return "it has no compose.yaml. To deploy what it has, pass --domain or -f FILE"
    try:
        selection = select_files(root)
        if serves and selection.warning:
            return None
        model = read_structure(selection) if serves else read_model(root, selection.files)
    except (UsageError, Failed) as error:
        if serves and isinstance(error, UsageError) and _may_build(root):
            return None  # The error is reported when the application is read.
        return f"{error}. To deploy an application, pass -f FILE"
    if any(service.get("build") for service in model.get("services", {}).values()):
        return None
    name = selection.names[0]
    return f"{name} builds no image, so it may be a stack file. To deploy it, pass -f {name}"


def incomplete_ignore_files(root: Path, selection: Selection | None = None) -> list[str]:
    """Return the ignore files, relative to `root`, that would let the project into an image."""
    root, files = root.resolve(), {root.resolve() / ".dockerignore"}
    for build in _builds(selection or select_files(root)):
        context = (root / build.get("context", ".")).resolve()
        if root.is_relative_to(context):
            own = context / f"{build.get('dockerfile', 'Dockerfile')}.dockerignore"  # It takes precedence.
            files.add(own if own.is_file() else context / ".dockerignore")
    return sorted(
        os.path.relpath(file, root)
        for file in files
        if not file.exists() or _PATTERN not in read_text(file).split()
    )


def ignore_project(root: Path, names: Sequence[str]) -> None:
    """Append the project's folder to these ignore files."""
    for name in names:
        try:
            with (root / name).open("a", encoding="utf-8") as file:
                separator = "\n" if file.tell() else ""
                file.write(f"{separator}{_PATTERN}\n")
        except OSError as error:
            raise Failed(f"cannot write to {root / name}: {error.strerror}. Make it writable") from error


def check_name(repository: str) -> None:
    if not re.fullmatch(REPOSITORY, repository):
        raise UsageError(f"invalid --github {repository!r:.80}: expected OWNER/REPO, without a URL")


def default_branch(root: Path) -> str:
    """Return the remote's default branch as the clone knows it, or else the current one."""
    remote = _git(root, "symbolic-ref", "--short", "refs/remotes/origin/HEAD").removeprefix("origin/")
    return remote or _git(root, "symbolic-ref", "--short", "HEAD") or "main"


def git_root(folder: Path) -> Path:
    """Return the top of the working tree, or `folder` if it is not in one."""
    return Path(_git(folder, "rev-parse", "--show-toplevel") or folder).resolve()


def workflows(root: Path, blueprint: Blueprint) -> dict[str, str]:
    """Return the workflow files by path from `root`. GitHub reads them only at the top of the repository."""
    root, top = root.resolve(), git_root(root)
    directory = root.relative_to(top)
    workflow = Workflow(
        cluster=blueprint.cluster,
        region=blueprint.region,
        account=None,
        requirements=str(directory / PROJECT_FOLDER / "requirements.txt"),
        branch=blueprint.branch,
        stack=blueprint.stack,
        directory=str(directory),
        project=str(directory / PROJECT_FOLDER),
    )
    return {os.path.relpath(top / name, root): text for name, text in workflow_files(workflow).items()}


def _may_build(root: Path) -> bool:
    file = find_compose_file(root)
    return file is not None and any(
        "build" in entries(service) for service in read_document(str(file)).section("services").values()
    )


def _builds(selection: Selection) -> list[dict[str, str]]:
    with suppress(UsageError):
        services = read_structure(selection).get("services", {})
        return [service["build"] for service in services.values() if service.get("build")]
    return []


def _git(folder: Path, *arguments: str) -> str:
    with suppress(Failed):
        return output_of(["git", "-C", folder, *arguments]).strip()
    return ""
