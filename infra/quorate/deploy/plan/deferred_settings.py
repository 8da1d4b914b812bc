"""Keep an ECR digest or `no-new-privileges` from being the only reason to restart a service.

`docker stack deploy` writes neither, so a running service may lack them although its files are unchanged. It
gets both with the next update that replaces its tasks.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from functools import partial

from quorate.deploy.findings import Finding
from quorate.deploy.plan.images import ImagePlan, keeps_tasks, with_image_of
from quorate.deploy.read.request import DeployRequest
from quorate.deploy.read.specs import fingerprints_of
from quorate.deploy.read.task_images import common_digests, latest_tasks
from quorate.deploy.revisions.store import read_revisions
from quorate.deploy.stack_specs import Fingerprints, StackSpecs, container_of, with_container
from quorate.errors import QuorateError
from quorate.swarm.state.migrations import is_migration
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.stacks import LABEL_IMAGE, StackState


def defer_settings(
    request: DeployRequest, specs: StackSpecs, before: StackState, networks: Mapping[str, Raw]
) -> ImagePlan:
    """Return the specs without the deferred settings. An application has always had both."""
    if request.rules:
        return ImagePlan(specs, ())
    services = dict(specs.services)
    findings = []
    current = before.specs
    rerun = {*request.rerun, *(f"{request.stack}_{name}" for name in request.rerun)}
    for name in sorted((services.keys() & current.keys()) - rerun):
        live = current[name]
        spec = services[name]
        gains_digest = _gains_digest(request, spec, live)
        gains_privileges = _has_no_new_privileges(spec) and not _has_no_new_privileges(live)
        if not (gains_digest or gains_privileges):
            continue
        if gains_digest:
            spec = with_image_of(spec, live)
        if gains_privileges:
            spec = with_container(spec, {"Privileges": container_of(live).get("Privileges")})
        if not keeps_tasks(spec, live, networks):
            continue
        deferral = _privileges_deferral(request, name) if gains_privileges else None
        if gains_privileges and deferral is None:
            continue
        try:
            if gains_digest and _has_moved(request, services[name], before):
                continue
        except QuorateError as error:
            if request.rollback:
                continue
            findings.append(_unread_image(live, error))
        services[name] = spec
        if deferral:
            findings.append(deferral)
    return ImagePlan(replace(specs, services=services), findings)


def _gains_digest(request: DeployRequest, spec: Raw, live: Raw) -> bool:
    """Return whether the leader's token has found a digest for the bare tag that the service runs."""
    tag, _, digest = container_of(spec).get("Image", "").partition("@")
    if not digest or "@" in spec["Labels"][LABEL_IMAGE]:
        return False
    return tag == container_of(live).get("Image") and request.readers.registry.is_own(tag)


def _has_no_new_privileges(spec: Raw) -> bool:
    return bool((container_of(spec).get("Privileges") or {}).get("NoNewPrivileges"))


def _privileges_deferral(request: DeployRequest, name: str) -> Finding | None:
    """Return the finding for leaving out `no-new-privileges`, or None if the user has asked for a change."""
    if request.files is None:
        return None
    revisions = request.ask(partial(read_revisions, stack=request.stack))
    last = next((revision for revision in reversed(revisions) if revision.converged), None)
    present = fingerprints_of(request.files).get(name)
    remedy = "To apply it now, change another setting, such as an environment variable"
    if not (last and present and last.fingerprints.get(name)):
        cause = f"{name} runs without no-new-privileges, and applying it would restart its tasks"
        return Finding("ignored-setting", name, cause, remedy)
    has_changed = _without_labels(last.fingerprints[name]) != _without_labels(present)
    if has_changed or _has_no_new_privileges(last.specs[name]):
        return None
    cause = f"{name} gets no-new-privileges only with the next update that replaces its tasks"
    return Finding("privileges-deferred", name, cause, remedy)


def _without_labels(fingerprints: Fingerprints) -> Fingerprints:
    """A new service label, such as the mark of a volume, starts no task."""
    return {path: digest for path, digest in fingerprints.items() if not path.startswith("deploy.labels")}


def _has_moved(request: DeployRequest, spec: Raw, before: StackState) -> bool:
    """Return whether any task has another image than the spec's digest. Raises if that is unknown."""
    tag, _, digest = container_of(spec)["Image"].partition("@")
    service = before.service(spec["Name"])
    assert service is not None
    tasks = latest_tasks(service, before)
    if before.serving_tasks(service):
        return digest not in common_digests(request, tasks, before)
    if not tasks and not is_migration(service):
        return True
    try:
        return digest not in common_digests(request, tasks, before)
    except QuorateError:
        # The node of a completed task may be gone for good. Other tasks can show that the tag has moved,
        # but not that it has stayed: they may have pulled it after the migration ran.
        peers = (other for other in before.services if other.image.partition("@")[0] == tag)
        running = [task for peer in peers for task in before.serving_tasks(peer)]
        if running and digest not in common_digests(request, running, before):
            return True
        raise


def _unread_image(live: Raw, error: QuorateError) -> Finding:
    service = SwarmService(id="", version=0, spec=live)
    name = service.name
    cause = f"{name} keeps its present version of {service.image}, which cannot be read: {error!s:.200}"
    remedy = "Deploy again when the node responds"
    if is_migration(service):
        remedy += f". To run it again with the tag's latest image, pass `--rerun {name}`"
    return Finding("image-digest-kept", name, cause, remedy)
