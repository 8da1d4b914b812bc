"""Find `quorate.*` labels that are invalid, or set where Quorate does not read them."""

from __future__ import annotations

import re
from collections.abc import Iterator

from quorate.contract.labels import LABEL_PREFIX
from quorate.operations.deploy.check.context import Context
from quorate.operations.deploy.findings import Finding
from quorate.operations.deploy.plan.schedules import JOB_LABEL_PREFIXES
from quorate.operations.deploy.stack_specs import container_of, with_container
from quorate.swarm.rules.service_labels import label_errors
from quorate.swarm.state.services import Raw, SwarmService

MISSPELLED_PREFIX = re.compile(r"(?!quorate\.)(qu?o?rate|qourate|quorat|quorrate)[._-](scale|drain|volume)")


def check_service_labels(context: Context) -> Iterator[Finding]:
    for service in context.services:
        # An invalid label of a job is already a problem of the plan.
        labels = {
            key: value for key, value in service.labels.items() if not key.startswith(JOB_LABEL_PREFIXES)
        }
        yield from invalid_labels(service.name, {**service.spec, "Labels": labels})


def invalid_labels(name: str, spec: Raw) -> Iterator[Finding]:
    service = SwarmService("", 0, with_container(spec, {"Labels": {}}))
    yield from (Finding("invalid-label", name, f"{name}: {error}") for error in label_errors(service))
    for key in sorted(service.labels):
        if MISSPELLED_PREFIX.match(key) or (_is_quorate(key) and not key.startswith(LABEL_PREFIX)):
            cause = f"{name}: invalid label {key!r:.60}: expected the prefix {LABEL_PREFIX!r}"
            yield Finding("invalid-label", name, cause)
    places = {"its containers": container_of(spec)}
    for mount in container_of(spec).get("Mounts") or ():
        places[f"volume {mount.get('Source')}"] = mount.get("VolumeOptions") or {}
    for place, settings in places.items():
        if keys := ", ".join(sorted(filter(_is_quorate, settings.get("Labels") or {}))):
            cause = f"{name}: labels on {place} are ignored ({keys:.200})"
            yield Finding("invalid-label", name, cause, "Move them to `deploy: labels:`")


def _is_quorate(key: str) -> bool:
    return key.lower().startswith(LABEL_PREFIX)
