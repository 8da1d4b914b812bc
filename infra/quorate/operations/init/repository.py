"""Fit a Pulumi project into an application's repository."""

from __future__ import annotations

import os
import re
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from quorate.errors import Failed, UsageError
from quorate.operations.app.application import find_compose_file
from quorate.operations.app.compose_cli import read_model
from quorate.operations.deploy.read.compose_document import entries, read_document
from quorate.operations.github.workflows import Workflow, workflow_files
from quorate.operations.init.blueprint import Blueprint
from quorate.operations.programs import output_of
from quorate.project import PROJECT_FILES, PROJECT_FOLDER
from quorate.settings.schema.github import REPOSITORY
from quorate.yaml_limits import read_limited

_PATTERN = f"**/{PROJECT_FOLDER}".encode()


def is_application(root: Path, *, implied: bool) -> bool:
    """Return whether `root` is an application's repository. With `implied`, any Compose file makes it one."""
    if any(os.path.lexists(root / name) for name in PROJECT_FILES):
        return False
    if (file := find_compose_file(root)) is None:
        if implied and os.path.lexists(root / "Dockerfile"):
            raise UsageError(
                f"{root} has a Dockerfile but no compose.yaml. Create one, such as "
                '`services: {web: {build: ., ports: ["8000:8000"]}}`, with the port of your application'
            )
        return False
    if implied or os.path.lexists(root / PROJECT_FOLDER / PROJECT_FILES[0]):
        return True
    with suppress(UsageError, Failed):
        # Only Compose sees a `build` behind `include` or `extends`, but a stack file does not need Compose.
        services = read_document(str(file)).section("services").values()
        return any("build" in entries(service) for service in services) or bool(_builds(root))
    return False


def incomplete_ignore_files(root: Path) -> list[str]:
    """Return the ignore files, relative to `root`, that would let the project into an image."""
    root, files = root.resolve(), {root.resolve() / ".dockerignore"}
    for build in _builds(root):
        context = (root / build.get("context", ".")).resolve()
        if root.is_relative_to(context):
            own = context / f"{build.get('dockerfile', 'Dockerfile')}.dockerignore"  # It takes precedence.
            files.add(own if own.is_file() else context / ".dockerignore")
    return sorted(
        os.path.relpath(file, root)
        for file in files
        if not file.exists() or _PATTERN not in read_limited(file).split()
    )


def ignore_project(root: Path, names: Sequence[str]) -> None:
    """Append the project's folder to these ignore files."""
    for name in names:
        try:
            with (root / name).open("ab") as file:
                file.write(b"\n" * bool(file.tell()) + _PATTERN + b"\n")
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
        directory=str(directory),
        project=str(directory / PROJECT_FOLDER),
    )
    return {os.path.relpath(top / name, root): text for name, text in workflow_files(workflow).items()}


def _builds(root: Path) -> list[dict[str, str]]:
    with suppress(UsageError):  # A required variable may be unset.
        file = find_compose_file(root.resolve())
        services = read_model(file.parent, [file]).get("services", {}) if file else {}
        return [service["build"] for service in services.values() if service.get("build")]
    return []


def _git(folder: Path, *arguments: str) -> str:
    with suppress(Failed):
        return output_of(["git", "-C", folder, *arguments]).strip()
    return ""
