"""Refuse the outside servers, secrets and IAM roles that an environment takes from the main one."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterator, Mapping, Sequence, Set
from functools import cached_property

from quorate.app.application import EXTENSION, OVERLAY_FILE, Application, find_application
from quorate.app.checks.outbound import outside_servers
from quorate.app.draft import Draft
from quorate.app.init.site import aliases_of
from quorate.app.translate.sources import Sources
from quorate.app.variables.dotenv import DOTENV, local_values
from quorate.app.variables.names import references
from quorate.app.variables.resolve import Resolved
from quorate.app.variables.store import VariableStore
from quorate.contract.service_roles import LABEL_AWS_ROLE
from quorate.deploy.findings import Finding
from quorate.deploy.read.compose_document import entries, items, scalar
from quorate.deploy.stack_specs import LABEL_SOURCE, container_of
from quorate.errors import QuorateError, UsageError
from quorate.suggestions import command_line
from quorate.swarm.state.stacks import LABEL_STACK

_CODE = "inherited-access"


def inherited_access(draft: Draft, resolved: Resolved) -> Iterator[Finding]:
    """Run this before the steps that add Quorate's own services. It never quotes a variable's value."""
    application = draft.application
    if not application.env:
        return
    sources = Sources(application)
    main = _MainEnvironment(draft, resolved)
    shared = set(_server_variables(draft, resolved, sources, main))
    for path, value, access in _grants(draft):
        file, written = _last_definition(sources, path) or ("", value)
        if file and file not in main.files:
            continue
        if value in written or not references(written):
            yield _inherited_setting(application, sources, path, value, access)
        elif all(map(main.has_same_value, references(written))):
            shared.update(references(written))
    if names := shared - set(application.shares):
        yield _inherited_variables(application, sources, names)
    yield from main.skipped


class _MainEnvironment:
    """The main environment's files, variables and running services. AWS is asked only when needed."""

    def __init__(self, draft: Draft, resolved: Resolved) -> None:
        self._draft = draft
        self._resolved = resolved
        self.skipped: list[Finding] = []
        root = draft.application.root
        try:
            self._application = find_application(start=root)
        except UsageError:  # The checkout has only the environment's own `files`.
            own = draft.application
            self._application = Application(root, (root / OVERLAY_FILE,), own.name, own.project)
        self._sources = Sources(self._application)
        self.files = {document.name for document in self._sources.documents}

    def has_same_value(self, name: str) -> bool:
        resolved = self._resolved
        # Until it has stored variables, an environment reads the same .env as the main one.
        if not resolved.stored.in_use and name not in os.environ:
            return True
        return resolved.values.get(name) == self._variables.get(name)

    def uses_server(self, host: str) -> bool:
        if host in self._hosts:
            return True
        literal = rf"(?i)(^|[=@/(']|:-|tcp:){re.escape(host)}($|[:/,;?&')}}\s])"
        services = self._draft.services
        return any(self._sources.search(literal, "services", name, "environment") for name in services)

    @cached_property
    def _variables(self) -> Mapping[str, str]:
        main = self._application
        try:
            store = VariableStore(self._draft.table, main, cluster=main.cluster, region=main.region)
            stored = store.read(any_owner=True)
        except QuorateError as error:  # An environment's deploy role may be denied the main one's variables.
            cause = f"the main environment's variables were not checked: {error}"
            self.skipped.append(Finding("check-skipped", self._draft.application.stack, cause))
            return local_values(main.dotenv_files)
        return stored.values if stored.in_use else local_values(main.dotenv_files)

    @cached_property
    def _hosts(self) -> set[str]:
        environments = [self._variables]
        for file in {file for usage in self._resolved.usage.values() for file in usage.env_files}:
            if file.name != DOTENV and self._sources.search(rf"(^|/){re.escape(file.name)}$", "services"):
                environments.append(local_values([file]))
        for spec in self._draft.live.values():
            if (spec.get("Labels") or {}).get(LABEL_STACK) == self._application.stack:
                assignments = (entry.partition("=") for entry in container_of(spec).get("Env") or ())
                environments.append({name: value for name, _, value in assignments})
        return {host for environment in environments for host in outside_servers(environment).values()}


def _server_variables(
    draft: Draft, resolved: Resolved, sources: Sources, main: _MainEnvironment
) -> Iterator[str]:
    """Yield the variables that name one of the main environment's outside servers."""
    services = draft.model.get("services") or {}
    inside = {alias.lower() for name in services for alias in aliases_of(name, services[name])}
    variables = outside_servers({name: resolved.values[name] for name in resolved.used(resolved.values)})
    servers = list(variables.items())
    for service in draft.services:
        environment = (services.get(service) or {}).get("environment") or {}
        for name, host in outside_servers(environment).items():
            file, written = _last_definition(sources, ("services", service, "environment", name)) or ("", "")
            is_confirmed = file not in main.files and host in written.lower()
            is_from_variable = any(variables.get(variable) == host for variable in references(written))
            if not is_confirmed and not is_from_variable:
                servers.append((name, host))
    return (name for name, host in servers if host not in inside and main.uses_server(host))


def _grants(draft: Draft) -> Iterator[tuple[tuple[str, ...], str, str]]:
    """Yield the key, value and description of each role, and of each secret from outside the stack."""
    for name in draft.services:
        if role := draft.labels(name).get(LABEL_AWS_ROLE):
            path = ("services", name, "deploy", "labels", LABEL_AWS_ROLE)
            yield path, role, f"the IAM role {role} of {name}"
    for name, secret in draft.document["secrets"].items():
        if source := secret.get("labels", {}).get(LABEL_SOURCE):
            yield ("secrets", name, "labels", LABEL_SOURCE), source, f"{source} as secret {name}"
        elif secret.get("external"):
            yield ("secrets", name, "name"), secret.get("name", name), f"the external secret {name}"


def _inherited_setting(
    application: Application, sources: Sources, path: tuple[str, ...], value: str, access: str
) -> Finding:
    setting = f"{path[-1]}: {json.dumps(value)}"
    for key in reversed(path[:-1]):
        setting = f"{key}: {{{setting}}}"
    cause = f"{application.env} inherits {access} from the main environment"
    remedy = f"Give it its own, or confirm this one, in {application.overlay_name}: `{setting}`"
    return sources.finding(_CODE, path, cause, remedy)


def _inherited_variables(application: Application, sources: Sources, names: Set[str]) -> Finding:
    line = f"shares: [{', '.join(sorted({*names, *application.shares}))}]"
    place = application.overlay_name
    if any(overlay.section(EXTENSION) for overlay in sources.overlays if overlay.name.endswith(place)):
        place = f"{EXTENSION} of {place}"
    else:
        line = f"{EXTENSION}: {{{line}}}"
    cause = (
        f"{application.env} would use a server, secret or role of the main environment through "
        f"{', '.join(sorted(names))}"
    )
    remedy = (
        f"Give it its own value, with {command_line('variables set NAME')} or in its file. "
        f"To share on purpose, write in {place}: `{line}`"
    )
    return Finding(_CODE, application.stack, cause, remedy)


def _last_definition(sources: Sources, path: Sequence[str]) -> tuple[str, str] | None:
    """Return the file that sets a label, variable or name, and the value before interpolation."""
    *parents, label = path
    for document in reversed(sources.documents):
        node = document.root
        for key in parents:
            node = entries(node).get(key)
        labels = {key: scalar(value) for key, value in entries(node).items()}
        assignments = (scalar(item).partition("=") for item in items(node))
        labels |= {key: value for key, _, value in assignments}
        if label in labels:
            return document.name, labels[label]
    return None
