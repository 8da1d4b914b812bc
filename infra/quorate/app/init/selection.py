"""Choose the Compose files and profiles that `init` records."""

from __future__ import annotations

import os
import re
import shlex
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

import yaml

from quorate.app.application import (
    OVERLAY_FILE,
    Application,
    dotenv_files,
    find_application,
    find_compose_file,
)
from quorate.app.init.image_contents import declarations, dockerfile_of
from quorate.app.variables.dotenv import local_values
from quorate.errors import UsageError

ChooseFiles = Callable[[Sequence[Sequence[str]]], Sequence[str] | None]
"""Takes the possible lists of files, and returns one of them, or None if the user cannot be asked."""
_PRODUCTION = re.compile(
    r"(?<![a-z])"  # not after a letter
    r"(prod(uction)?|deploy(ment)?|release)"
    r"(?![a-z])",  # and not before one
    re.IGNORECASE,
)


@dataclass(frozen=True)
class Selection:
    """The Compose files and profiles to deploy.

    `names` are relative to `root`. `generated` has the text of a file that `init` has yet to write.
    """

    root: Path
    names: Sequence[str]
    profiles: Sequence[str] = ()
    generated: Mapping[str, str] = field(default_factory=dict)
    warning: str = ""

    @property
    def files(self) -> list[Path]:
        return [Path(os.path.normpath(self.root / name)) for name in self.names]


def select_files(
    root: Path,
    given: Sequence[str] = (),
    public: tuple[str, int] | None = None,
    choose: ChooseFiles = lambda _: None,
) -> Selection:
    """Return the `given` files, or else the ones that the repository suggests. Raises UsageError."""
    if not given and (root / OVERLAY_FILE).is_file():
        existing = find_application(start=root)
        *own_files, _overlay = existing.files
        return Selection(root, [os.path.relpath(file, root) for file in own_files], existing.profiles or ())
    if names := given or compose_file_setting(root):
        origin = "-f" if given else "COMPOSE_FILE"
        selection = Selection(root, [_checked(root, name, origin) for name in names])
    else:
        selection = _suggested(root, public, choose)
    return _with_local_profiles(selection)


def deployed_selection(application: Application) -> Selection:
    """Return the application's files, including its overlays, and the profiles that it deploys."""
    selection = Selection(application.root, list(map(str, application.files)), application.profiles or ())
    return _with_local_profiles(selection) if application.profiles is None else selection


def compose_file_setting(root: Path) -> list[str]:
    """Return the files that COMPOSE_FILE names in the shell or in `.env`."""
    values = _settings([root / ".env"])
    names = values.get("COMPOSE_FILE", "").split(values.get("COMPOSE_PATH_SEPARATOR") or os.pathsep)
    return [name for name in names if name and not Path(name).name.startswith("compose.quorate.")]


def compose_files_in(root: Path) -> list[str]:
    """Return the names of the files that look like a project's own Compose files."""
    # For example, compose.yaml or docker-compose.prod.yml.
    names = (file.name for file in root.glob("*compose*.y*ml") if file.is_file())
    return sorted(name for name in names if ".quorate." not in name)


def nested_file_options(root: Path) -> str:
    """Return `-f` for a few Compose files up to two directories below `root`, or an empty string."""
    found = (path for pattern in ("[!.]*", ".docker", "[!.]*/[!.]*") for path in sorted(root.glob(pattern)))
    folders = (path.relative_to(root) for path in filter(os.path.isdir, found))
    own = (folder for folder in folders if folder.parts[0] not in {"node_modules", "vendor"})
    names = [f"{folder}/{name}" for folder in own for name in compose_files_in(root / folder)]
    return " or ".join(f"`-f {shlex.quote(name)}`" for name in names[:5])


def production_files(root: Path) -> list[str]:
    return list(filter(_PRODUCTION.search, compose_files_in(root)))


def _with_local_profiles(selection: Selection) -> Selection:
    profiles = _settings(dotenv_files(selection.root, selection.files)).get("COMPOSE_PROFILES", "")
    return replace(selection, profiles=profiles.replace(",", " ").split())


def _settings(files: Sequence[Path]) -> dict[str, str]:
    """After a carriage return alone, Compose's value continues with the next lines, which may be secret."""
    values = {**local_values(files), **os.environ}
    return {name: value.partition("\r")[0] for name, value in values.items()}


def _checked(root: Path, name: str, origin: str) -> str:
    file = next(filter(os.path.isfile, (root / name, Path(name).absolute())), None)
    if file is None or file.name.startswith("compose.quorate."):
        known = ", ".join(compose_files_in(root)) or "none"
        raise UsageError(
            f"invalid {origin} {name!r:.200}: expected one of the project's Compose files. {root} has {known}"
        )
    return os.path.relpath(file.parent.resolve() / file.name, root)


def _suggested(root: Path, public: tuple[str, int] | None, choose: ChooseFiles) -> Selection:
    if default := find_compose_file(root):
        production = production_files(root)
        if not production:
            return Selection(root, [default.name])
        choices = []
        for name in production:
            choices.append([name])
            choices.append([default.name, name])
        choices.append([default.name])
        if chosen := choose(choices):
            return Selection(root, chosen)
        base = default.name
        other = shlex.quote(production[0])
        warning = (
            f"init has read {base}, and not {' or '.join(production)}. To deploy that instead, run init with "
            f"`-f {other}`, or with `-f {base} -f {other}` if it only overrides settings"
        )
        return Selection(root, [base], warning=warning)
    return _without_default(root, public, choose)


def _without_default(root: Path, public: tuple[str, int] | None, choose: ChooseFiles) -> Selection:
    production = production_files(root)
    others = compose_files_in(root)
    if len(production) == 1:
        return Selection(root, production)
    if others:
        if chosen := choose([[name] for name in others]):
            return Selection(root, chosen)
        raise UsageError(f"{root} has no compose.yaml. Choose from {', '.join(others)} with -f FILE")
    options = nested_file_options(root)
    if dockerfile_of({"context": str(root)}).is_file():
        selection = _for_dockerfile(root, public)
        unread = "init has read only the Dockerfile. To deploy a Compose file instead, run init with"
        warnings = [options and f"{unread} {options}", selection.warning]
        return replace(selection, warning=". Otherwise, ".join(filter(None, warnings)))
    if options:
        raise UsageError(f"{root} has Compose files only in subdirectories. Choose one, as with {options}")
    raise UsageError(
        f"{root} has no compose.yaml or Dockerfile. Name the application's directory, or pass -f FILE"
    )


def _for_dockerfile(root: Path, public: tuple[str, int] | None) -> Selection:
    ports, volumes = declarations({"context": str(root)})
    name = "web"
    if public:
        name, port = public
        ports = [port]
    service: dict[str, object] = {"build": ".", "env_file": [{"path": ".env", "required": False}]}
    if ports:
        service["ports"] = [f"{port}:{port}" for port in ports]
    if volumes:
        service["volumes"] = volumes
    text = yaml.safe_dump({"services": {name: service}})
    warning = ""
    if not ports:
        warning = "the Dockerfile has no EXPOSE. For a web server, run init with `--public web:PORT`"
    return Selection(root, ["compose.yaml"], generated={"compose.yaml": text}, warning=warning)
