"""The Engine API specs that make up a stack, and their references."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace

from quorate.swarm.state.services import Raw

LABEL_SOURCE = "quorate.source"
"""Set by users on a secret: the parameter or secret in AWS that holds its value."""
FILE_KINDS = ("config", "secret")
PREDEFINED_NETWORKS = frozenset({"bridge", "host", "none"})
Objects = Mapping[str, Mapping[str, Raw]]
"""Networks, configs or secrets by kind and name."""
Ports = Mapping[str, str]
"""Publish modes by port, such as `80/tcp`."""
Fingerprints = Mapping[str, str]
"""A digest of each service setting, keyed by its path in the file, such as `deploy.replicas`."""


@dataclass(frozen=True)
class StackSpecs:
    """Service specs by name, and the `objects` that the stack defines. External objects are not included.

    `logins` has the `X-Registry-Auth` header of each service, and `warnings` those of the Docker CLI.
    `lookup_errors` has the status and the message for each image whose digest the registry did not return.
    """

    services: Mapping[str, Raw]
    objects: Objects = field(default_factory=lambda: {"network": {}, "config": {}, "secret": {}}, repr=False)
    logins: Mapping[str, str] = field(default_factory=dict, repr=False)
    warnings: tuple[str, ...] = ()
    lookup_errors: Mapping[str, str] = field(default_factory=dict)

    def uses(self, kind: str) -> bool:
        return bool(self.objects[kind]) or any(referenced(spec, kind) for spec in self.services.values())

    def with_counts(self, counts: Mapping[str, int]) -> StackSpecs:
        """Override the replica counts of replicated services."""
        changed = {
            name: {**spec, "Mode": {"Replicated": {"Replicas": counts[name]}}}
            for name, spec in self.services.items()
            if name in counts and "Replicated" in spec["Mode"]
        }
        return replace(self, services={**self.services, **changed})


def container_of(spec: Raw) -> Raw:
    return spec["TaskTemplate"].get("ContainerSpec") or {}


def mounts_of(spec: Raw) -> list[Raw]:
    """Return a service's mounts, each with a `Type` and a `Target`."""
    return [{"Type": "bind", "Target": "", **mount} for mount in container_of(spec).get("Mounts") or ()]


def image_digest(spec: Raw) -> str:
    """Return the image's digest, or its name if it has none. Each release can give an image another tag."""
    image: str = container_of(spec).get("Image", "")
    return image.rpartition("@")[2]


def sysctls_of(spec: Raw) -> Raw:
    return container_of(spec).get("Sysctls") or {}


def driver_of(mount: Raw) -> tuple[str, Mapping[str, str]]:
    """Return the name and the options of a volume mount's driver."""
    driver = (mount.get("VolumeOptions") or {}).get("DriverConfig") or {}
    return driver.get("Name") or "local", driver.get("Options") or {}


def with_container(spec: Raw, settings: Raw) -> Raw:
    """Return a service spec with some of its container settings replaced."""
    template = {**spec["TaskTemplate"], "ContainerSpec": {**container_of(spec), **settings}}
    return {**spec, "TaskTemplate": template}


def as_literal(text: str) -> str:
    """Return the Go template that prints this text. Swarm expands each variable's value as one."""
    return text.replace("{{", '{{"{{"}}')


def with_force_update(spec: Raw, counter: int) -> Raw:
    """Return a service spec with this counter. Swarm replaces all tasks when it changes."""
    return {**spec, "TaskTemplate": {**spec["TaskTemplate"], "ForceUpdate": counter}}


def published(endpoint: Raw | None) -> Ports:
    """Return the publish mode of each port that an endpoint publishes."""
    modes = {}
    for port in (endpoint or {}).get("Ports") or ():
        if number := port.get("PublishedPort"):
            protocol = port.get("Protocol") or "tcp"
            mode = port.get("PublishMode") or "ingress"
            modes[f"{number}/{protocol.lower()}"] = mode.lower()
    return modes


def referenced(spec: Raw, kind: str) -> list[str]:
    """Return the names of a service's networks, configs or secrets. A stored spec has network IDs."""
    if kind == "network":
        attachments = spec["TaskTemplate"].get("Networks") or spec.get("Networks") or ()
        return [attachment["Target"] for attachment in attachments]
    key = kind.title()  # For example, each entry of `Configs` has a `ConfigName`.
    references = container_of(spec).get(f"{key}s") or ()
    return [entry[f"{key}Name"] for entry in references]


def with_references(spec: Raw, attribute: str, value: Callable[[str, str], str]) -> Raw:
    """Set the `Name` or `ID` of each config and secret reference to `value(kind, name)`."""
    for kind in FILE_KINDS:
        key = kind.title()
        if references := container_of(spec).get(f"{key}s"):
            changed = [{**entry, key + attribute: value(kind, entry[f"{key}Name"])} for entry in references]
            spec = with_container(spec, {f"{key}s": changed})
    # A credential spec repeats the ID of the config that has a runtime target.
    for config in container_of(spec).get("Configs") or ():
        if config.get("Runtime") is not None:
            privileges = container_of(spec).get("Privileges") or {}
            credentials = {**(privileges.get("CredentialSpec") or {}), "Config": config["ConfigID"]}
            spec = with_container(spec, {"Privileges": {**privileges, "CredentialSpec": credentials}})
    return spec
