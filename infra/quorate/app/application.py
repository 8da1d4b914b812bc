"""Find the application around the working directory, and read where it is deployed."""

from __future__ import annotations

import os
import re
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from yaml import SequenceNode

from quorate.deploy.read.compose_document import items, read_document, scalar
from quorate.deploy.stack_names import LONGEST_NAME, STACK_NAME
from quorate.errors import UsageError
from quorate.suggestions import Target, suggest

COMPOSE_FILES = ("compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml")
"""In Docker Compose's order of preference."""
OVERLAY_FILE = "compose.quorate.yaml"
EXTENSION = "x-quorate"
RULES = 2
"""The value of `x-quorate.rules` that a release needs. Version 0.4.0 wrote no such key."""
_LISTS = ("files", "profiles", "shares")
_COMMON_KEYS = ("cluster", "region", "confirm_older", "files", "profiles")
_ENV_KEYS = (*_COMMON_KEYS, "shares")
_KEYS = (*_COMMON_KEYS, "stack", "project", "rules")
_ENV_NAME = re.compile(r"[a-z0-9]+(?:-[a-z0-9]+)*")


class NoApplication(UsageError):
    """The working directory is not in an application's repository."""


@dataclass(frozen=True)
class Application:
    """One environment of an application. `env` is empty for the default one, whose stack is `name`.

    `files` are the Compose files in the order of merging. `project` identifies the owner of the stack.
    """

    root: Path
    files: tuple[Path, ...]
    name: str
    project: str
    cluster: str = ""
    region: str = ""
    env: str = ""
    has_rules: bool = True
    """Whether the project has adopted `RULES`."""
    profiles: tuple[str, ...] | None = None
    """The active profiles, or None if COMPOSE_PROFILES selects them."""
    shares: tuple[str, ...] = ()
    """The variables with which an environment may use the main one's servers, secrets and roles."""

    @property
    def overlays(self) -> tuple[Path, ...]:
        """compose.quorate.yaml and the environment's file, which follow the project's own files."""
        return tuple(file for file in self.files if file.name.startswith("compose.quorate."))

    @property
    def overlay_name(self) -> str:
        """The file for this environment's own settings, which need not exist."""
        return overlay_name(self.root, self.env)

    @property
    def profile_setting(self) -> dict[str, str]:
        """The environment variable that makes Compose use the recorded profiles, and no others."""
        return {} if self.profiles is None else {"COMPOSE_PROFILES": ",".join(self.profiles)}

    @property
    def dotenv_files(self) -> tuple[Path, ...]:
        return dotenv_files(self.root, self.files)

    @property
    def stack(self) -> str:
        return f"{self.name}-{self.env}" if self.env else self.name

    @property
    def owner(self) -> str:
        """Identifies the project and the environment, because two of those can have the same stack name."""
        return f"{self.project}/{self.env}" if self.env else self.project

    def command(self, *words: str) -> str:
        """Return a command for this environment, quoted for a shell."""
        return Target(env=self.env).command_line(*words)

    def service(self, name: str) -> str:
        """Return the swarm's name for a service of the Compose file."""
        return f"{self.stack}_{name}"

    def short_name(self, service: str) -> str:
        """Return the Compose file's name for a service of the swarm."""
        return service.removeprefix(f"{self.stack}_")


def dotenv_files(root: Path, files: Sequence[Path]) -> tuple[Path, ...]:
    """Return the places of `.env`: beside the first Compose file, and in `root`, which takes precedence."""
    return tuple(dict.fromkeys((files[0].parent / ".env", root / ".env")))


def overlay_name(root: Path, env: str) -> str:
    """Return the name of an environment's own file, which need not exist. A .yaml file hides a .yml one."""
    if not env:
        return OVERLAY_FILE
    names = [f"compose.quorate.{env}.{suffix}" for suffix in ("yaml", "yml")]
    return next((name for name in names if os.path.isfile(root / name)), names[0])  # noqa: PTH113 - it never raises


def find_compose_file(root: Path) -> Path | None:
    """Return the file that Docker Compose would read in a directory."""
    for name in COMPOSE_FILES:
        if os.path.isfile(root / name):  # noqa: PTH113 - it never raises
            return root / name
    return None


def find_root(start: Path | None = None) -> Path | None:
    """Return the nearest directory with compose.quorate.yaml, from `start` or the working directory."""
    try:
        start = (start or Path.cwd()).resolve()
        return next((folder for folder in (start, *start.parents) if (folder / OVERLAY_FILE).is_file()), None)
    except OSError:  # The working directory was deleted or is not accessible.
        return None


def find_application(env: str | None = None, start: Path | None = None) -> Application:
    """Raises UsageError if there is no application, or its settings are invalid."""
    if env is not None and (len(env) >= LONGEST_NAME or not _ENV_NAME.fullmatch(env)):
        raise UsageError(
            f"invalid --env {env!r:.80}: expected a short name of lowercase letters, digits and hyphens, "
            "such as staging. Omit the option for the default environment"
        )
    if (root := find_root(start)) is None:
        directory = start or Path()
        if os.path.lexists(directory / "compose.quorate.yml"):
            raise UsageError(f"compose.quorate.yml is not read. Rename it to {OVERLAY_FILE}")
        raise NoApplication(
            f"no {OVERLAY_FILE} was found in this directory or above it. In the application's repository, "
            "run `quorate init .`, with --cluster NAME if the cluster already exists"
        )
    overlays = [root / OVERLAY_FILE]
    settings = _settings(root / OVERLAY_FILE, _KEYS)
    has_rules = settings.pop("rules", "") == str(RULES)
    if env_overlay := _env_overlay(root, env, has_rules=has_rules):
        overlays.append(env_overlay)
        settings |= _settings(env_overlay, _ENV_KEYS)
    files = (*_own_files(root, settings.pop("files", ())), *overlays)
    if missing := [key for key in ("stack", "project") if key not in settings]:
        raise UsageError(
            f"{root / OVERLAY_FILE} does not set {EXTENSION}.{missing[0]}. Restore the key, or delete the "
            "file and run `quorate init .` again"
        )
    application = Application(
        root, files, name=settings.pop("stack"), env=env or "", has_rules=has_rules, **settings
    )
    if len(application.stack) > LONGEST_NAME or not STACK_NAME.fullmatch(application.stack):
        raise UsageError(
            f"invalid stack name {application.stack!r:.80}: expected at most {LONGEST_NAME} letters and "
            f"digits, optionally separated by - or _. Change {EXTENSION}.stack in {OVERLAY_FILE}"
        )
    return application


def describe_missing_rules(root: Path) -> str:
    """Return the refusal of a release without `rules: 2`, with the steps that adopt the key."""
    message = (
        f"a release needs `rules: 2` under {EXTENSION} in {OVERLAY_FILE}, because the older, weaker checks "
        f"were removed. To adopt the rules: 1. Run {suggest('deploy --check')}, and correct what it warns "
        "about. 2. Give `restart: always` to a worker that exits between rounds, or a new one runs only "
        "once. 3. Set `rules: 2`"
    )
    files = sorted(root.glob("compose.quorate.*.yml"))
    if ignored := [file.name for file in files if not file.with_suffix(".yaml").exists()]:
        message += (
            f". The key also makes {', '.join(ignored)} count, which could move an environment to another "
            "cluster, so review or delete that first"
        )
    return message


def _env_overlay(root: Path, env: str | None, *, has_rules: bool) -> Path | None:
    if not env or not (file := root / overlay_name(root, env)).is_file():
        return None
    if file.suffix == ".yml" and not has_rules:
        raise UsageError(
            f"{file.name} was ignored until now, and reading it could move {env} to another cluster. "
            "To keep the environment as it is, delete the file or move it away. To use the file, rename it "
            f"to {file.stem}.yaml, or set `rules: 2` under {EXTENSION} in {OVERLAY_FILE}"
        )
    return file


def _own_files(root: Path, names: Sequence[str]) -> list[Path]:
    for name in names:
        if not os.path.isfile(root / name):  # noqa: PTH113 - it never raises
            raise UsageError(
                f"{EXTENSION}.files names {name!r:.200}, which is not a file in {root}. Correct the list"
            )
    if names:
        return [Path(os.path.normpath(root / name)) for name in names]
    if (compose_file := find_compose_file(root)) is None:
        raise UsageError(
            f"{root} has {OVERLAY_FILE} but no compose.yaml. Keep both in one directory, or list your "
            f"Compose files in {EXTENSION}.files"
        )
    return [compose_file]


def _settings(file: Path, keys: tuple[str, ...]) -> dict[str, Any]:
    document = read_document(str(file))
    if document.error:
        raise UsageError(f"{file} is not valid YAML: {document.error}")
    section = document.section(EXTENSION)
    known_rules = [str(number) for number in range(1, RULES + 1)]
    settings: dict[str, Any] = {}
    for key, node in section.items():
        if key not in keys:
            raise document.error_at(node, f"unknown key {key!r:.80} in {EXTENSION}: use {', '.join(keys)}")
        if key == "rules" and scalar(node) not in known_rules:
            raise document.error_at(
                node,
                f"invalid {EXTENSION}.rules {scalar(node)!r:.80}: expected {RULES}. "
                "Later rules need a newer Quorate",
            )
        if key == "confirm_older":
            continue  # Earlier versions of `init` wrote it. A terminal now always asks.
        if key in _LISTS:
            values = tuple(scalar(item) for item in items(node))
            if not isinstance(node, SequenceNode) or not all(map(_is_literal, values)):
                raise document.error_at(
                    node, f"{EXTENSION}.{key} must be a list without variables, such as [a, b]"
                )
            settings[key] = values
        elif _is_literal(scalar(node)):
            settings[key] = scalar(node)
        else:
            raise document.error_at(node, f"{EXTENSION}.{key} must be a name without variables")
    return settings


def _is_literal(text: str) -> bool:
    return bool(text) and "$" not in text
