"""Handle failed digest lookups, after which the Docker CLI writes the bare tag."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from quorate.operations.deploy.findings import Finding
from quorate.operations.deploy.stack_specs import StackSpecs, container_of, with_container
from quorate.swarm.state.services import Raw

_MISSING = re.compile(r"^404 |manifest unknown|name unknown", re.IGNORECASE)


@dataclass(frozen=True)
class ImagePlan:
    specs: StackSpecs
    findings: Sequence[Finding]


def plan_images(specs: StackSpecs, current: Mapping[str, Raw]) -> ImagePlan:
    """Keep a service's digest if its tag cannot be looked up. The bare tag would replace all of its tasks."""
    services = dict(specs.services)
    findings = []
    unchecked = set()
    for name, spec in sorted(specs.services.items()):
        image = container_of(spec).get("Image", "")
        if (error := specs.lookup_errors.get(image)) is None:
            continue
        running = container_of(current[name]).get("Image", "") if name in current else ""
        if kept := "@" in running and image in {running, running.partition("@")[0]}:
            services[name] = _with_image_of(spec, current[name])
        if _MISSING.search(error):
            cause = f"the registry reports that {image}, the image of {name}, does not exist"
            findings.append(Finding("image-missing", name, cause, "Push the image, or correct its name"))
        elif kept and image != running:
            cause = (
                f"{name} keeps its present version of {image}, because the tag cannot be looked up: {error}"
            )
            remedy = "If the tag has moved, deploy again. A private registry needs --with-registry-auth"
            findings.append(Finding("image-digest-kept", name, cause, remedy))
        elif image not in unchecked:
            unchecked.add(image)
            cause = f"{image} cannot be looked up, so each node resolves it when it pulls: {error}"
            findings.append(Finding("image-unchecked", name, cause))
    return ImagePlan(replace(specs, services=services), findings)


def _with_image_of(spec: Raw, live: Raw) -> Raw:
    """The lookup also provides the image's platforms."""
    template = with_container(spec, {"Image": container_of(live)["Image"]})["TaskTemplate"]
    if platforms := (live["TaskTemplate"].get("Placement") or {}).get("Platforms"):
        template = {**template, "Placement": {**(template.get("Placement") or {}), "Platforms": platforms}}
    return {**spec, "TaskTemplate": template}
