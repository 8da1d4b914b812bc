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
    """The specs to deploy, and the findings about images that could not be looked up."""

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
        running_tag, _, _ = running.partition("@")
        keeps_digest = "@" in running and image in {running, running_tag}
        if keeps_digest:
            services[name] = _with_image_of(spec, current[name])
        if _MISSING.search(error):
            cause = f"the registry reports that {image}, the image of {name}, does not exist"
            findings.append(Finding("image-missing", name, cause, "Push the image, or correct its name"))
        elif keeps_digest and image != running:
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
    """Copy the live image and its platforms, which the lookup would also have provided."""
    template = with_container(spec, {"Image": container_of(live)["Image"]})["TaskTemplate"]
    if platforms := (live["TaskTemplate"].get("Placement") or {}).get("Platforms"):
        placement = template.get("Placement") or {}
        template = {**template, "Placement": {**placement, "Platforms": platforms}}
    return {**spec, "TaskTemplate": template}
