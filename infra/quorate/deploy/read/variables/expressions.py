"""Find the values in Compose files whose variables are unset, or are not substituted as in Docker Compose."""

from __future__ import annotations

import re
import shlex
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from yaml import Node, ScalarNode

from quorate.deploy.findings import Finding
from quorate.deploy.read.compose import ENGINE_VARIABLES
from quorate.deploy.read.compose_document import ComposeDocument, entries, items
from quorate.deploy.read.variables.env_syntax import NAME
from quorate.deploy.read.variables.interpolation import (
    IDENTIFIER,
    InvalidValue,
    MissingVariable,
    compose_value,
    docker_value,
)
from quorate.deploy.read.variables.sources import VariableSources

_SECTIONS = ("networks", "volumes", "configs", "secrets")
_NOT_CONVERTED = ("build", "depends_on", "develop", "x-")
_SET_IT = "Export it, or pass --env-file. Write ${NAME:-} if it may be empty, and $$ for a dollar sign"
_REWRITES = (
    # $NAME-suffix
    (rf"\${IDENTIFIER}:?[-?]", "Write ${NAME} instead of $NAME"),
    # ${NAME:?must-be-set}
    (rf"\$\{{{IDENTIFIER}:?\?[^}}$-]*+-", "Remove the hyphens from the message of ${NAME:?message}"),
    (
        # ${NAME:-${OTHER}}
        rf"\$\{{{IDENTIFIER}:?[-?][^}}${{]*+[${{]",
        "Set the value in an --env-file, because the Docker CLI does not nest variables or braces",
    ),
    # The empty pattern matches everything else.
    ("", "Write $$ for a dollar sign, or set the value in an --env-file"),
)


@dataclass(frozen=True)
class _Expression:
    """A scalar with a dollar sign. `setting` says where it is, such as `environment.URL of shop_web`."""

    text: str
    setting: str
    subject: str
    file: str
    line: int

    def finding(self, code: str, cause: str, remedy: str) -> Finding:
        return Finding(code, self.subject, cause, remedy, self.file, self.line)


def expression_findings(
    stack: str, documents: Sequence[ComposeDocument], sources: VariableSources
) -> list[Finding]:
    """Return the findings of all files. An unset variable is reported at its first use."""
    findings: dict[object, Finding] = {}
    for document in documents:
        for expression in _expressions(stack, document):
            for finding in _compare(expression, sources):
                # A misread value is reported at each place, and any other cause only once.
                key = finding if finding.code == "variable-misread" else finding.cause
                findings.setdefault(key, finding)
    return list(findings.values())


def unread_variable(name: str, subject: str, sources: VariableSources) -> Finding:
    """Report a variable that Docker Compose would see, but the Docker CLI does not."""
    if name in ENGINE_VARIABLES:
        cause = f"variable {name} is hidden from the Compose files, because it selects an engine"
        return Finding("variable-unread", subject, cause, "Use another name")
    if name == "COMPOSE_PROJECT_NAME":
        return Finding("variable-unread", subject, f"only Docker Compose defines {name}", "Export it")
    cause = f"variable {name:.80} is set only in {sources.dotenv:.200}, which is not read"
    remedy = f"To use it, pass --env-file {shlex.quote(sources.dotenv)}"
    return Finding("variable-unread", subject, cause, remedy)


def _compare(expression: _Expression, sources: VariableSources) -> Iterator[Finding]:
    text = expression.text
    setting = expression.setting
    unset = list[tuple[str, bool]]()
    try:
        expected = compose_value(text, sources.compose, lambda name, braced: unset.append((name, braced)))
    except MissingVariable as missing:
        # The Docker CLI overlooks this if the message has a hyphen, or if another variable follows.
        yield expression.finding("variable-unset", f"{setting} {missing}", _SET_IT)
        return
    except InvalidValue:
        expected = None
    for name, is_braced in dict.fromkeys(unset):
        # A name without braces may be the rest of a password, such as pa$sword.
        cause = f"a $ in {setting} starts a variable that is not set, so the word after it is dropped"
        if is_braced:
            cause = f"variable {name:.80} is not set, so it becomes an empty string"
        yield expression.finding("variable-unset", cause, _SET_IT)
    deployed = _result(docker_value, text, sources.docker)
    if expected is not None and deployed == expected:
        return
    with_same_variables = _result(compose_value, text, sources.docker)
    if with_same_variables != expected:
        referenced = re.findall(rf"\$\{{?({IDENTIFIER})", text)  # $NAME or ${NAME
        for name in dict.fromkeys(referenced):
            if name in sources.compose and name not in sources.docker:
                finding = unread_variable(name, expression.subject, sources)
                yield replace(finding, file=expression.file, line=expression.line)
    if expected is None or with_same_variables != deployed:
        without_escapes = text.replace("$$", "")
        remedy = next(remedy for pattern, remedy in _REWRITES if re.search(pattern, without_escapes))
        if deployed is None:
            cause = f"{setting} has a $ that the Docker CLI cannot interpolate"
        else:
            cause = f"the Docker CLI gives {setting} another value than Docker Compose would"
        yield expression.finding("variable-misread", cause, remedy)


def _result(
    substitute: Callable[[str, Mapping[str, str]], str], text: str, variables: Mapping[str, str]
) -> str | None:
    try:
        return substitute(text, variables)
    except InvalidValue:
        return None


def _expressions(stack: str, document: ComposeDocument) -> Iterator[_Expression]:
    """Yield each one that affects the stack, in the order of the file. An aliased one is yielded once."""
    # Each entry has a node, its path, the subject of its findings, and the service that owns it, if any.
    pending: list[tuple[Node, str, str, str]] = []
    for name, definition in document.section("services").items():
        service = f"{stack}_{name}"
        for key, node in entries(definition).items():
            if not key.startswith(_NOT_CONVERTED):
                pending.append((node, key, service, service))
    pending += [(node, key, stack, "") for key, node in entries(document.root).items() if key in _SECTIONS]
    pending.reverse()
    visited: set[Node] = set()
    while pending:
        node, path, subject, owner = pending.pop()
        if node in visited:
            continue
        visited.add(node)
        children = [(child, f"{path:.120}.{key}") for key, child in entries(node).items()]
        children += [(child, path) for child in items(node)]
        pending += [(child, child_path, subject, owner) for child, child_path in reversed(children)]
        if isinstance(node, ScalarNode) and "$" in node.value:
            assignment = re.match(rf"(?P<name>{NAME.pattern})=", node.value)
            if path == "environment" and assignment:
                path = f"{path}.{assignment['name']}"
            setting = f"{path:.160} of {owner:.80}" if owner else f"{path:.160}"
            yield _Expression(node.value, setting, subject, document.name, node.start_mark.line + 1)
