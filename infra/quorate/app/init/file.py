"""Render compose.quorate.yaml, or keep the one that exists."""

from __future__ import annotations

import hashlib
import json
import os
import re
import socket
import subprocess
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import Any

import jinja2
import yaml

from quorate.app.application import OVERLAY_FILE, RULES, Application, find_application
from quorate.app.database.postgres import major_version
from quorate.app.init.decide import decide
from quorate.app.init.decisions import Decisions, Target
from quorate.app.init.offers import ChooseRemedy
from quorate.app.init.public_services import ChoosePublic
from quorate.app.init.selection import Selection, select_files
from quorate.app.init.structure import read_structure
from quorate.app.init.summary import describe, survival
from quorate.app.translate.mounted_files import repository_of
from quorate.app.translate.sources import Sources
from quorate.contract.labels import LABEL_PORT
from quorate.deploy.read.compose_document import entries, read_document, scalar
from quorate.deploy.stack_names import LONGEST_NAME
from quorate.domains import DOMAIN
from quorate.errors import Failed, UsageError


@dataclass(frozen=True)
class Overlay:
    """The file of an application. `decisions` is None if it already exists."""

    stack: str
    target: Target
    text: str
    decisions: Decisions | None
    selection: Selection | None = None
    unrouted: tuple[tuple[str, int], ...] = ()
    """The services and ports of `--public` that the file does not route."""

    @property
    def new_files(self) -> dict[str, str]:
        """The text of each file to write, by name."""
        generated = self.selection.generated if self.selection else {}
        return {} if self.exists else {**generated, OVERLAY_FILE: self.text}

    def databases(self) -> Mapping[str, int]:
        """Return the version of each RDS instance that the file names."""
        if self.decisions:
            return self.decisions.databases
        if not self.selection:
            return {}
        sources = Sources(find_application(start=self.selection.root))
        services = read_structure(self.selection, self.stack).get("services", {})
        versions = {}
        for name, service in services.items():
            if database := sources.database(name):
                versions[database] = major_version(service)
        return versions

    @property
    def exists(self) -> bool:
        return self.decisions is None

    @property
    def summary(self) -> list[str]:
        lines = list(describe(self.decisions, self.target)) if self.decisions else []
        if self.selection and self.selection.profiles:
            lines.insert(0, f"profiles: {', '.join(self.selection.profiles)}")
        if self.selection and list(self.selection.names) != ["compose.yaml"]:
            lines.insert(0, f"files: {', '.join(self.selection.names)}")
        return [
            f"Application {self.stack} on cluster {self.target.cluster}",
            *(f"  {line}" for line in lines),
        ]

    def to_json(self) -> dict[str, Any]:
        return {
            "stack": self.stack,
            "decisions": asdict(self.decisions) if self.decisions else None,
            "files": self.selection.names if self.selection else [],
            "profiles": self.selection.profiles if self.selection else [],
        }


def plan_overlay(
    root: Path,
    target: Target,
    name: str | None,
    choose_public: ChoosePublic,
    *,
    selection: Selection | None = None,
    public: tuple[str, int] | None = None,
    choose_remedy: ChooseRemedy = lambda _pin: False,
    also_public: Mapping[str, int] | None = None,
    choose_empty: Callable[[str], bool] = lambda _name: False,
) -> Overlay:
    """Return the file without writing it. Raises Failed if one exists for another cluster or stack."""
    selection = selection or select_files(root, public=public)
    others = (also_public or {}).items()
    if (root / OVERLAY_FILE).is_file():
        existing = find_application(start=root)
        wanted = {
            "cluster": target.cluster,
            "region": target.region,
            "stack": _stack_name(name) if name else "",
        }
        for key, value in wanted.items():
            if value and getattr(existing, key) not in {"", value}:
                raise Failed(
                    f"{OVERLAY_FILE} already names the {key} {getattr(existing, key):.80}, not {value}, and "
                    "init never overwrites a file. Edit it, or delete it and run init again"
                )
        _require_recorded(existing, selection, public)
        text = read_document(str(root / OVERLAY_FILE)).text
        unrouted = tuple(route for route in others if not _is_recorded(selection, *route))
        return Overlay(existing.stack, target, text, decisions=None, selection=selection, unrouted=unrouted)
    declared = _declared_name(selection)
    stack = _stack_name(name or declared or root.name)
    model = read_structure(selection, stack)
    if not model.get("services"):
        raise UsageError(
            f"{selection.files[0]} defines no services without a profile. Add one, or set COMPOSE_PROFILES"
        )
    routes = {other: (host, port) for other, port in others if (host := _own_host(other, stack, target))}
    unrouted = tuple((other, port) for other, port in others if other not in routes)
    decisions = decide(
        root,
        model,
        target,
        choose_public,
        public,
        choose_remedy=choose_remedy,
        other_routes=routes,
        choose_empty=choose_empty,
    )
    environment = jinja2.Environment(undefined=jinja2.StrictUndefined, trim_blocks=True)  # noqa: S701 - YAML
    environment.filters["yaml"] = _yaml_value
    template = Path(__file__).with_name(f"{OVERLAY_FILE}.j2").read_text(encoding="utf-8")
    text = environment.from_string(template).render(
        files=list(selection.names),
        profiles=list(selection.profiles),
        target=target,
        stack=stack,
        project=_project_id(root),
        rules=RULES,
        decisions=decisions,
        services={name: service for name, service in decisions.services.items() if service.has_settings},
        survival=survival(target),
    )
    return Overlay(stack, target, text, decisions, selection, unrouted)


def _own_host(service: str, stack: str, target: Target) -> str:
    """Return a name that the cluster's wildcard covers, or an empty string."""
    label = re.sub(r"[^a-z0-9]", "-", service.lower())
    host = f"{label}-{stack}.{target.domain.removeprefix('*.')}"
    return host if target.domain and DOMAIN.fullmatch(host) else ""


def _declared_name(selection: Selection) -> str:
    """Return the last top-level `name` of the files, unless it has a variable."""
    documents = (read_document(str(file)) for file in reversed(selection.files) if file.exists())
    for document in documents:
        if name := scalar(entries(document.root).get("name")):
            return "" if "$" in name else name
    return ""


def _require_recorded(existing: Application, selection: Selection, public: tuple[str, int] | None) -> None:
    """Raise Failed if an option would have no effect, because the file exists."""
    remedy = "and init never overwrites a file. Edit it, or delete it and run init again"
    *own_files, _overlay = existing.files
    if selection.files != own_files:
        raise Failed(f"{OVERLAY_FILE} was written for other Compose files, {remedy}")
    if public and not _is_recorded(selection, *public):
        name, port = public
        raise Failed(f"{OVERLAY_FILE} does not route to port {port} of {name}, {remedy}")


def _is_recorded(selection: Selection, name: str, port: int) -> bool:
    services = read_structure(replace(selection, names=[*selection.names, OVERLAY_FILE]))["services"]
    labels: Mapping[str, str] = services.get(name, {}).get("deploy", {}).get("labels", {})
    return labels.get(LABEL_PORT) == str(port)


def _stack_name(name: str) -> str:
    """The stack's name is also a label of its host name."""
    stack = re.sub(r"[^a-z0-9]+", "-", name.lower()).strip("-")
    if not 0 < len(stack) <= LONGEST_NAME:
        raise UsageError(
            f"invalid application name {name!r:.80}: expected 1 to {LONGEST_NAME} letters, digits and "
            "hyphens. Choose one with --name"
        )
    return stack


def _project_id(root: Path) -> str:
    """Return the same ID in every clone, so that a regenerated file still owns its stack."""
    identity = f"{socket.gethostname()}:{root}"
    with suppress(OSError, subprocess.SubprocessError):
        command = ["git", "config", "--local", "remote.origin.url"]
        result = subprocess.run(command, cwd=root, capture_output=True, timeout=10, check=True)
        url = os.fsdecode(result.stdout).strip().lower()
        # Drop the scheme, the user and .git, so that the SSH and HTTPS forms of a URL are equal.
        repository = re.sub(r"^(\w+://)?(.*@)?|(\.git)?/?$", "", url).replace(":", "/")
        identity = f"{repository}:{root.relative_to(repository_of(root))}"
    return f"app-{hashlib.sha256(os.fsencode(identity)).hexdigest()[:12]}"


def _yaml_value(value: str | list[str]) -> str:
    if isinstance(value, list):
        return f"[{', '.join(map(_yaml_value, value))}]"
    # A name or path needs no quotes, unless YAML reads it as another type, as it does `no`.
    is_plain = re.fullmatch(r"[a-z/][\w./:-]*\w", value) and yaml.safe_load(value) == value
    return value if is_plain else json.dumps(value, ensure_ascii=False)


def selection_warning(overlay: Overlay, *, check: bool, created: Sequence[str] = ()) -> str:
    """Return the advice to run `init` with other options, if any. `created` are its other new paths."""
    warning = overlay.selection.warning if overlay.selection else ""
    if not warning or check:
        return warning
    return f"{warning}. First delete {', '.join([*overlay.new_files, *created])}"
