"""Find the variables, labels and modes that YAML reads as another value than their text shows.

A value that already runs only gets a warning, because a database may have stored it as its password.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from yaml import Node

from quorate.deploy.check.context import Context
from quorate.deploy.findings import Finding
from quorate.deploy.read.compose_document import ComposeDocument, entries, items, scalar
from quorate.deploy.read.definitions import Definition, service_definitions, settings
from quorate.deploy.read.modes import OCTAL, Modes, Target, WrittenMode, format_mode, modes_of
from quorate.deploy.stack_specs import Objects, container_of, mounts_of
from quorate.swarm.state.services import Raw
from quorate.swarm.state.stacks import LABEL_STACK
from quorate.yaml_scalars import format_number, is_plain, is_retyped, parse_number

CODE = "value-retyped"
SERVICE_SETTINGS = {
    "environment": "variable",
    "labels": "label",
    "deploy.labels": "label",
    "build.args": "build argument",
    "build.labels": "label",
}
"""The maps of a service that Docker turns into text, and the name of their entries."""
OBJECT_SECTIONS = ("networks", "volumes", "configs", "secrets")


@dataclass(repr=False)
class Values:
    """The texts that a stack has, or will have, under each name.

    A scope is a service's setting, such as `shop_web.environment`, or a section, such as `networks`, which
    has the labels of all its objects.
    """

    texts: dict[tuple[str, str], set[str]] = field(default_factory=dict)
    modes: dict[str, Modes] = field(default_factory=dict)

    def add(self, scope: str, values: Mapping[str, str] | None) -> None:
        for name, value in (values or {}).items():
            self.texts.setdefault((scope, name), set()).add(value)

    def add_services(self, specs: Mapping[str, Raw]) -> None:
        for service, spec in specs.items():
            assignments = (entry.partition("=") for entry in container_of(spec).get("Env") or ())
            self.add(f"{service}.environment", {name: value for name, _, value in assignments})
            self.add(f"{service}.labels", container_of(spec).get("Labels"))
            self.add(f"{service}.deploy.labels", spec.get("Labels"))
            for mount in mounts_of(spec):
                self.add("volumes", (mount.get("VolumeOptions") or {}).get("Labels"))
            self.modes[service] = modes_of(spec)

    def add_objects(self, stack: str, objects: Objects) -> None:
        for kind, by_name in objects.items():
            for raw in by_name.values():
                labels = raw.get("Spec", raw).get("Labels") or {}
                if labels.get(LABEL_STACK) == stack:
                    self.add(f"{kind}s", labels)


@dataclass(frozen=True)
class RetypedValue:
    """An unquoted value that `arrives` as another text. `title` names it, as in `label tier of shop_web`."""

    subject: str
    title: str
    key: tuple[str, str]
    file: str
    node: Node
    arrives: str = field(repr=False)


def check_retyped_values(context: Context) -> Iterator[Finding]:
    """An application's own files are checked before its build, and its stack file has only strings."""
    if context.is_application:
        return
    arriving = Values()
    arriving.add_services(context.specs.services)
    arriving.add_objects(context.stack, context.specs.objects)
    running = Values()
    running.add_services(context.plan.current)
    running.add_objects(context.stack, context.plan.existing)
    found = list(retyped_values(context.stack, context.documents, arriving))
    yield from value_findings(found, running, "docker stack config -c FILE")
    for service, written in context.plan.written_modes.items():
        targets = written.keys() & arriving.modes.get(service, {}).keys()
        yield from mode_findings(service, {target: written[target] for target in sorted(targets)}, running)


def retyped_values(
    stack: str, documents: Sequence[ComposeDocument], arriving: Values
) -> Iterator[RetypedValue]:
    """Yield those that Docker has really changed. Its versions differ, for example in reading dates."""
    for name in dict.fromkeys(name for document in documents for name in document.section("services")):
        service = f"{stack}_{name}"
        definitions = service_definitions(documents, name)
        for setting, noun in SERVICE_SETTINGS.items():
            maps = settings(definitions, *setting.split("."))
            yield from _retyped(service, noun, f"{service}.{setting}", maps, arriving)
    for section in OBJECT_SECTIONS:
        objects: dict[str, list[Definition]] = {}
        for document in documents:
            for name, node in document.section(section).items():
                objects.setdefault(name, []).append((document.name, node))
        for name, definitions in objects.items():
            yield from _retyped(
                f"{stack}_{name}", "label", section, settings(definitions, "labels"), arriving
            )


def value_findings(found: Sequence[RetypedValue], running: Values, command: str) -> Iterator[Finding]:
    """`command` prints the values as Docker reads them. No finding does, because they may be secret."""
    # An anchor can give a new service the password of a running one.
    in_use = {value.node for value in found if value.arrives in running.texts.get(value.key, ())}
    for value in found:
        kind = "a date" if parse_number(scalar(value.node)) is None else "a number"
        if value.node in in_use:
            cause = f"{value.title} runs with another value than its text, because YAML reads it as {kind}"
            remedy = (
                f"To keep the running value, copy it from `{command}`, and put it in quotes. Quoting the "
                "present text would change it, and it may be a database's password"
            )
        else:
            cause = f"{value.title} would get another value than its text, because YAML reads it as {kind}"
            remedy = (
                "Put it in quotes. If existing data needs the changed value, such as a database's password, "
                f"quote the one from `{command}` instead"
            )
        line = value.node.start_mark.line + 1
        yield Finding(CODE, value.subject, cause, remedy, value.file, line, is_advice=value.node in in_use)


def mode_findings(service: str, written: Mapping[Target, WrittenMode], running: Values) -> Iterator[Finding]:
    for target, mode in written.items():
        if not mode.is_misread or mode.value is None:
            continue
        present = running.modes.get(service, {}).get(target)
        result = format_mode(mode.value)
        intended = f"0{mode.text}" if OCTAL.fullmatch(mode.text) else "0440"
        cause = f"the mode {mode.text:.20} for {target.path:.200} of {service} is decimal, and means {result}"
        is_unset = target.is_tmpfs and present == 0
        if is_unset:
            cause += ", so the tmpfs keeps its default mode"
            remedy = f"To keep that, remove the mode. To change it, write octal digits, as in {intended}"
        elif present == mode.value:
            remedy = (
                f"To keep the running mode, write {result}. To change it, write a mode such as {intended}"
            )
        else:
            remedy = f"Write octal digits after a zero, as in {intended}"
        line = mode.node.start_mark.line + 1
        is_running = is_unset or present == mode.value
        yield Finding(CODE, service, cause, remedy, mode.file, line, is_advice=is_running)


def _retyped(
    subject: str, noun: str, scope: str, maps: Sequence[Definition], arriving: Values
) -> Iterator[RetypedValue]:
    merged: dict[str, Definition] = {}
    for file, node in maps:
        merged |= {name: (file, value) for name, value in entries(node).items()}
        for item in items(node):  # NAME=VALUE is always text.
            merged.pop(scalar(item).partition("=")[0], None)
    for name, (file, node) in merged.items():
        if is_plain(node) and is_retyped(node.value):
            for text in filter(_is_result_of(node.value), arriving.texts.get((scope, name), ())):
                yield RetypedValue(
                    subject, f"{noun} {name:.80} of {subject}", (scope, name), file, node, text
                )


def _is_result_of(written: str) -> Callable[[str], bool]:
    """Return a test for the text that Docker makes of a number or a date."""
    number = parse_number(written)
    if number is None:
        return lambda text: text != written and text.startswith(written[: len("2000-")])
    return format_number(number).__eq__
