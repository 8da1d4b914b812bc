"""Name the keys of Compose files that have no effect in a swarm. The Docker CLI names only some of them."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence

from yaml import Node

from quorate.deploy.findings import Finding
from quorate.deploy.read.compose_document import ComposeDocument, entries, items, label_keys, locate, scalar
from quorate.deploy.read.compose_edits import HIDDEN_KEYS
from quorate.deploy.read.privileges import ignored_options
from quorate.deploy.stack_specs import LABEL_SOURCE

_NO_EQUIVALENT = "Remove it. Swarm has no equivalent"
_SETTINGS = {
    "cgroup_parent": _NO_EQUIVALENT,
    "cgroupns_mode": _NO_EQUIVALENT,
    "devices": _NO_EQUIVALENT,
    "domainname": "Set the sysctl kernel.domainname instead",
    "external_links": "Attach both services to one network instead",
    "ipc": _NO_EQUIVALENT,
    "mac_address": _NO_EQUIVALENT,
    "network_mode": "Use `networks`. For the host's, attach an external network named host",
    "pid": _NO_EQUIVALENT,
    "privileged": "Grant capabilities with `cap_add` instead",
    "security_opt": (
        "Remove it, or use `!reset` in an application's compose.quorate.yaml. Only no-new-privileges is "
        "applied, with Engine 25 or later"
    ),
    "shm_size": "Mount `{type: tmpfs, target: /dev/shm, tmpfs: {size: BYTES}}` in `volumes` instead",
    "tmpfs": "Mount `{type: tmpfs, target: PATH}` in `volumes` instead",
    "userns_mode": _NO_EQUIVALENT,
}
"""The remedy for each ignored key that would have changed how the container runs."""
SERVICE_KEYS = HIDDEN_KEYS | {*_SETTINGS, "build", "container_name", "expose", "links", "restart"}
_CHECKED_ELSEWHERE = frozenset({"expose", "restart"})
"""`expose` changes nothing in Docker Compose either, and the Docker CLI converts most values of `restart`."""
_MERGE_TAGS = ("!reset", "!override")
_LOG_LINE = re.compile(
    r'time="[^"]*" level=\w+ msg="(?P<quoted>.*)"'  # time="..." level=warning msg="TEXT"
    r"|WARN\[\d+\] *(?P<plain>.*)"  # or WARN[0000] TEXT
)
_FAILED_LOOKUP = re.compile(
    r"image \S+ could not be accessed on a registry|its digest\. Each node"
    r"|possibly leading to|versions of the image"
)
"""The four lines of a warning that `plan_images` replaces."""
_HOST_ADDRESS = "ignoring IP-address"


def ignored_keys(
    stack: str, documents: Sequence[ComposeDocument], *, ordered: bool, sets_privileges: bool = True
) -> Iterator[Finding]:
    """Yield a hazard for each key that matters, and one note for a service's other keys.

    `ordered` means that `depends_on` is applied, and `sets_privileges` that `no-new-privileges` is.
    """
    harmless: dict[str, set[str]] = {}
    for document in documents:
        name = entries(document.root).get("name")
        if name is not None and scalar(name) != stack:
            cause = f"Swarm ignores the top-level name, and the stack is named {stack}"
            file, line = locate([document], "name")
            yield Finding("ignored-key", stack, cause, file=file, line=line)
        for secret, node in document.section("secrets").items():
            external = entries(node).get("external")
            if LABEL_SOURCE in label_keys(node) and external is not None and scalar(external) != "false":
                cause = f"secret {secret} is external, so its label {LABEL_SOURCE} is ignored"
                place = locate([document], "secrets", secret)
                yield Finding("ignored-setting", secret, cause, "Remove one of them", *place)
        for service, node in document.section("services").items():
            harmless.setdefault(service, set()).update(_harmless_keys(node, ordered=ordered))
            for key, setting, remedy in _settings(node, sets_privileges=sets_privileges):
                subject = f"{stack}_{service}"
                place = locate([document], "services", service, key)
                cause = f"{subject}: Swarm ignores {setting}"
                yield Finding("ignored-setting", subject, cause, remedy, *place)
    for service, keys in sorted(harmless.items()):
        if keys:
            cause = f"{stack}_{service}: Swarm ignores {', '.join(sorted(keys))}"
            file, line = locate(documents, "services", service)
            yield Finding("ignored-key", f"{stack}_{service}", cause, file=file, line=line)


def cli_findings(stack: str, lines: Iterable[str], *, inspected: bool) -> Iterator[Finding]:
    """Translate the Docker CLI's warnings. If the files were `inspected`, drop those that a check repeats."""
    for line in lines:
        text = line.strip()
        if logged := _LOG_LINE.fullmatch(text):
            message = logged["quoted"] or logged["plain"] or ""
            text = message.replace('\\"', '"')
        repeated = inspected and (is_repeated(text) or text.startswith(_HOST_ADDRESS))
        if not (repeated or _FAILED_LOOKUP.match(text)):
            code = "ignored-setting" if text.lower().startswith("ignoring") else "other"
            yield Finding(code, stack, f"Docker reports: {text.rstrip('.:'):.300}")


def is_repeated(cli_warning: str) -> bool:
    """Return whether a line from the Docker CLI says nothing that `ignored_keys` does not."""
    start, _, rest = cli_warning.partition(":")
    if start == "Ignoring unsupported options":
        return set(rest.strip().split(", ")) <= SERVICE_KEYS
    return start == "Ignoring deprecated options" or start in SERVICE_KEYS


def _harmless_keys(node: Node, *, ordered: bool) -> Iterator[str]:
    service = entries(node)
    harmless = SERVICE_KEYS - _SETTINGS.keys() - _CHECKED_ELSEWHERE
    yield from service.keys() & harmless
    if items(service.get("depends_on")) and not ordered:
        yield "depends_on without conditions"
    dependencies = entries(service.get("depends_on")).values()
    if any(scalar(entries(dependency).get("restart")) == "true" for dependency in dependencies):
        yield "depends_on.*.restart"


def _settings(node: Node, *, sets_privileges: bool) -> Iterator[tuple[str, str, str]]:
    """Yield the key, the description and the remedy of each ignored setting that matters."""
    service = entries(node)
    for key, value in service.items():
        is_applied = key == "security_opt" and not ignored_options(value, sets_privileges=sets_privileges)
        if key in _SETTINGS and not is_applied and scalar(value) != "false":
            yield key, key, _SETTINGS[key]
        if value.tag in _MERGE_TAGS:
            yield key, f"{value.tag} on {key}", "Remove the setting from the earlier file instead"
    if any(":" in scalar(link) for link in items(service.get("links"))):
        yield "links", "the aliases in links", "Set `aliases` in the other service's `networks`"
    for network in entries(service.get("networks")).values():
        for key in sorted(entries(network).keys() & {"ipv4_address", "ipv6_address"}):
            yield "networks", f"networks.*.{key}", "Connect to the service by its name instead"
