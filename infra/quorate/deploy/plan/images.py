"""Handle failed digest lookups, after which the Docker CLI writes the bare tag."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from quorate.deploy.findings import Finding
from quorate.deploy.plan.preview import replaces_tasks
from quorate.deploy.read.registry_access import RegistryAccess
from quorate.deploy.revisions.store import Revision
from quorate.deploy.stack_specs import StackSpecs, container_of, with_container
from quorate.swarm.state.completion import fail_when_stopped, run_to_completion
from quorate.swarm.state.migrations import is_migration
from quorate.swarm.state.services import Raw, SwarmService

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
            services[name] = with_image_of(spec, current[name])
        if _MISSING.search(error):
            cause = f"the registry reports that {image}, the image of {name}, does not exist"
            findings.append(Finding("image-missing", name, cause, "Push the image, or correct its name"))
        elif keeps_digest and image != running:
            findings.append(_version_kept(name, image, error))
        elif image not in unchecked:
            unchecked.add(image)
            cause = f"{image} cannot be looked up, so each node resolves it when it pulls: {error}"
            findings.append(Finding("image-unchecked", name, cause))
    return ImagePlan(replace(specs, services=services), findings)


def plan_revision_images(specs: StackSpecs, revision: Revision, current: Mapping[str, Raw]) -> ImagePlan:
    """Give a revision's bare tags the digests that it ran. A new task would pull the tag's latest image."""
    services = dict(specs.services)
    findings = []
    for name, spec in sorted(specs.services.items()):
        service = SwarmService(id="", version=0, spec=spec)
        tag = service.image
        running = container_of(current[name]).get("Image", "") if name in current else ""
        if digest := revision.digests.get(name):
            services[name] = with_container(spec, {"Image": f"{tag}@{digest}"})
        elif _has_tasks(service) and running.startswith(f"{tag}@"):
            services[name] = with_image_of(spec, current[name])
            findings.append(_without_digest(name, f"keeps its present version of {tag}", revision))
    return ImagePlan(replace(specs, services=services), findings)


def repulled_tags(
    specs: StackSpecs,
    current: Mapping[str, Raw],
    networks: Mapping[str, Raw],
    revision: Revision,
    registry: RegistryAccess,
) -> Iterator[Finding]:
    """Report each service whose rollback pulls its bare tag again. Outside ECR, the image may be local."""
    for name in sorted(specs.services.keys() & current.keys()):
        service = SwarmService(id="", version=0, spec=specs.services[name])
        tag = service.image
        if "@" in tag or tag != container_of(current[name]).get("Image") or not registry.is_own(tag):
            continue
        if _has_tasks(service) and replaces_tasks(service.spec, current[name], networks):
            yield _without_digest(name, f"gets the latest version of {tag}", revision)


def _has_tasks(service: SwarmService) -> bool:
    return not service.is_job and service.replicas != 0


def _without_digest(name: str, result: str, revision: Revision) -> Finding:
    cause = f"{name} {result}, because revision {revision.number} has no digest for it"
    remedy = "If it ran another version, name that digest in the Compose file, and deploy the file"
    return Finding("image-digest-kept", name, cause, remedy)


def unchecked_tags(
    specs: StackSpecs, current: Mapping[str, Raw], networks: Mapping[str, Raw]
) -> Iterator[Finding]:
    """Report each service without a digest whose tag may have moved. Only a new task pulls the tag again."""
    for name in sorted(specs.services.keys() & current.keys()):
        image = container_of(specs.services[name]).get("Image", "")
        error = specs.lookup_errors.get(image)
        if error is None or "@" in image or _MISSING.search(error):
            continue
        if keeps_tasks(specs.services[name], current[name], networks):
            yield _version_kept(name, image, error)


def _version_kept(name: str, image: str, error: str) -> Finding:
    cause = f"{name} keeps its present version of {image}, because the tag cannot be looked up: {error}"
    remedy = (
        "Deploy again when the registry responds, or name a digest. For a private registry, "
        "`cluster deploy` needs --with-registry-auth"
    )
    return Finding("image-digest-kept", name, cause, remedy)


def keeps_tasks(spec: Raw, live: Raw, networks: Mapping[str, Raw]) -> bool:
    """Return whether a service has tasks that its converted `spec` would leave alone. A job runs again."""
    service = SwarmService(id="", version=0, spec=live)
    if service.is_job or service.replicas == 0:
        return False
    if is_migration(service):  # A later step makes the same changes.
        policy = service.template.get("RestartPolicy")
        template = run_to_completion({**spec["TaskTemplate"], "RestartPolicy": policy})
        spec = {**spec, "TaskTemplate": fail_when_stopped(template)}
        live = {**live, "TaskTemplate": fail_when_stopped(live["TaskTemplate"])}
    return not replaces_tasks(spec, live, networks)


def with_image_of(spec: Raw, live: Raw) -> Raw:
    """Copy the live image and its platforms, which a lookup also provides."""
    template = with_container(spec, {"Image": container_of(live)["Image"]})["TaskTemplate"]
    placement = {key: value for key, value in (template.get("Placement") or {}).items() if key != "Platforms"}
    if platforms := (live["TaskTemplate"].get("Placement") or {}).get("Platforms"):
        placement["Platforms"] = platforms
    return {**spec, "TaskTemplate": {**template, "Placement": placement}}
