"""Name the keys of Compose files that have no effect in a swarm. The Docker CLI names only some of them."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from yaml import Node

from quorate.operations.deploy.read.compose_document import (
    ComposeDocument,
    entries,
    items,
    label_keys,
    scalar,
)
from quorate.operations.deploy.read.compose_edits import HIDDEN_KEYS
from quorate.operations.deploy.stack_specs import LABEL_SOURCE

SERVICE_KEYS = HIDDEN_KEYS | {
    "build",
    "cgroup_parent",
    "cgroupns_mode",
    "container_name",
    "devices",
    "domainname",
    "expose",
    "external_links",
    "ipc",
    "links",
    "mac_address",
    "network_mode",
    "pid",
    "privileged",
    "restart",
    "security_opt",
    "shm_size",
    "tmpfs",
    "userns_mode",
}
_MERGE_TAGS = ("!reset", "!override")


def ignored_key_warnings(stack: str, documents: Sequence[ComposeDocument], *, ordered: bool) -> list[str]:
    """Return one warning for each service or object. `ordered` means that `depends_on` is applied."""
    ignored: dict[str, set[str]] = {}
    warnings = []
    for document in documents:
        name = entries(document.root).get("name")
        if name is not None and scalar(name) != stack:
            warnings.append(f"{document.name}: Swarm ignores the top-level name. The stack is named {stack}")
        for service, node in document.section("services").items():
            ignored.setdefault(f"{stack}_{service}", set()).update(_service_keys(node, ordered=ordered))
        for secret, node in document.section("secrets").items():
            external = entries(node).get("external")
            if LABEL_SOURCE in label_keys(node) and external is not None and scalar(external) != "false":
                warnings.append(f"secret {secret} is external, so its label {LABEL_SOURCE} is ignored")
    named = [
        f"{name}: Swarm ignores {', '.join(sorted(keys))}" for name, keys in sorted(ignored.items()) if keys
    ]
    return warnings + named


def is_repeated(cli_warning: str) -> bool:
    """Return whether a line from the Docker CLI says nothing that `ignored_key_warnings` does not."""
    start, _, rest = cli_warning.partition(":")
    if start == "Ignoring unsupported options":
        return set(rest.strip().split(", ")) <= SERVICE_KEYS
    return start == "Ignoring deprecated options" or start in SERVICE_KEYS


def _service_keys(node: Node, *, ordered: bool) -> Iterator[str]:
    service = entries(node)
    keys = service.keys() & SERVICE_KEYS
    # Despite its warning, the Docker CLI converts `restart`. Only `on-failure` differs from the default.
    on_failure = scalar(service.get("restart")).startswith("on-failure")
    if on_failure and "restart_policy" not in entries(service.get("deploy")):
        keys.remove("restart")
    yield from keys
    if items(service.get("depends_on")) and not ordered:
        yield "depends_on without conditions"
    if any(
        scalar(entries(edge).get("restart")) == "true" for edge in entries(service.get("depends_on")).values()
    ):
        yield "depends_on.*.restart"
    for network in entries(service.get("networks")).values():
        yield from (f"networks.*.{key}" for key in entries(network).keys() & {"ipv4_address", "ipv6_address"})
    yield from (f"{value.tag} on {key}" for key, value in service.items() if value.tag in _MERGE_TAGS)
