"""Compare each service's environment, as the Docker CLI has converted it, with Docker Compose's.

The CLI keeps the quotes, comments and dollar signs in an `env_file`, fills empty values from the shell, and
lets the `env_file` of a later Compose file override `environment`.
"""

from __future__ import annotations

import re
from collections import ChainMap
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace

from yaml import Node, ScalarNode

from quorate.deploy.findings import Finding
from quorate.deploy.read.compose_document import ComposeDocument, entries, items, scalar
from quorate.deploy.read.variables.env_syntax import compose_assignments
from quorate.deploy.read.variables.expressions import unread_variable
from quorate.deploy.read.variables.interpolation import InvalidValue, docker_value
from quorate.deploy.read.variables.sources import VariableSources, env_file_entries
from quorate.deploy.stack_specs import container_of
from quorate.swarm.state.services import Raw

_REWRITE = (
    "The Docker CLI keeps quotes, comments, blanks and $ as text. Remove them, or pass the file with "
    "--env-file and list the name under `environment`"
)
_NUMBER = re.compile(r"[-+]?\.?[0-9][\w.+-]*")
"""Docker reads more plain scalars as numbers than PyYAML does, such as 1e3 and 089."""


@dataclass(frozen=True)
class _Definition:
    """A variable's expected `value`, which is None if it is unset.

    `is_inherited`: it has only a name. `is_text`: YAML does not read it as a number or a boolean.
    """

    value: str | None
    file: str
    line: int
    is_inherited: bool = False
    is_text: bool = True


def environment_findings(
    stack: str, documents: Sequence[ComposeDocument], sources: VariableSources, specs: Mapping[str, Raw]
) -> list[Finding]:
    """Return a finding for each variable that differs, unless `expression_findings` explains that."""
    if unparsed := next((document for document in documents if document.error), None):
        cause = f"variables are not compared with Docker Compose's: {unparsed.error:.200}"
        return [Finding("check-skipped", stack, cause, file=unparsed.name)]
    definitions: dict[str, list[tuple[str, Node]]] = {}
    for document in documents:
        for name, node in document.section("services").items():
            definitions.setdefault(f"{stack}_{name}", []).append((document.name, node))
    findings: dict[tuple[str, str, int], Finding] = {}
    for service in sorted(definitions.keys() & specs.keys()):
        assignments = (entry.partition("=") for entry in container_of(specs[service]).get("Env") or ())
        deployed = {name: value for name, separator, value in assignments if separator}
        for finding in _compare(service, definitions[service], deployed, sources):
            findings.setdefault((finding.cause, finding.file, finding.line), finding)
    return list(findings.values())


def _compare(
    service: str, nodes: Sequence[tuple[str, Node]], deployed: Mapping[str, str], sources: VariableSources
) -> Iterator[Finding]:
    inline: dict[str, _Definition] = {}
    for compose_file, node in nodes:
        inline.update(_environment(compose_file, node, sources))
    values = {name: definition.value for name, definition in inline.items() if definition.value is not None}
    in_files: dict[str, _Definition] = {}
    file_values: dict[str, str] = {}
    known = ChainMap(dict(sources.compose), values, file_values)
    paths = dict.fromkeys(entry for _, node in nodes for entry in env_file_entries(node))
    env_files = [sources.env_files[path] for path in paths if path in sources.env_files]
    for file in env_files:
        for statement, value in compose_assignments(file.text, known):
            if value is None:
                cause = "Docker Compose cannot read this line of an env_file, so its value may be wrong"
                yield Finding("env-file", service, cause, _REWRITE, file.name, statement.line)
                continue
            file_values[statement.key] = value
            in_files[statement.key] = _Definition(
                value, file.name, statement.line, is_inherited=not statement.separator
            )
    for name, definition in (in_files | inline).items():
        # The parsed Compose file has blanks instead of tabs, and not Docker's spelling of a number.
        actual = deployed.get(name)
        if name in inline and actual is not None and definition.value is not None:
            is_same = actual.replace("\t", " ") == definition.value.replace("\t", " ")
            is_comparable = definition.is_text or name in in_files
            if is_same or not is_comparable:
                continue
        if actual != definition.value:
            finding = _explain(service, name, definition, actual, sources, in_file=name not in inline)
            yield replace(finding, file=definition.file, line=definition.line)


def _explain(
    service: str,
    name: str,
    definition: _Definition,
    actual: str | None,
    sources: VariableSources,
    *,
    in_file: bool,
) -> Finding:
    if definition.is_inherited and name in sources.compose and name not in sources.docker:
        return unread_variable(name, service, sources)
    if definition.value == "" and actual and actual == sources.docker.get(name):
        cause = f"{name:.80} of {service} is empty, so the Docker CLI takes it from the shell or --env-file"
        return Finding("variable-misread", service, cause, "Unset it there, or give it a value")
    if in_file:
        cause = f"{name:.80} in an env_file gets another value than Docker Compose would give it"
        return Finding("env-file", service, cause, _REWRITE)
    cause = f"{name:.80} of {service} gets its value from another file than in Docker Compose"
    return Finding("variable-misread", service, cause, "Set it under `environment` in the last Compose file")


def _environment(file: str, service: Node, sources: VariableSources) -> Iterator[tuple[str, _Definition]]:
    """Yield the entries of `environment`. Their expressions are substituted as by the Docker CLI."""
    environment = entries(service).get("environment")

    def define(name: str, value: str | None, node: Node) -> tuple[str, _Definition]:
        line = node.start_mark.line + 1
        if value is None:
            return name, _Definition(sources.compose.get(name), file, line, is_inherited=True)
        is_unquoted = isinstance(node, ScalarNode) and not node.style
        is_number = is_unquoted and bool(_NUMBER.fullmatch(node.value))
        is_text = node.tag.endswith(":str") and not is_number
        return name, _Definition(value, file, line, is_text=is_text)

    for name, node in entries(environment).items():
        try:
            value = None if node.tag.endswith(":null") else docker_value(scalar(node), sources.docker)
        except InvalidValue:
            yield name, _Definition("", file, node.start_mark.line + 1, is_text=False)
        else:
            yield define(name, value, node)
    for node in items(environment):
        with suppress(InvalidValue):
            name, separator, text = docker_value(scalar(node), sources.docker).partition("=")
            yield define(name, text if separator else None, node)
