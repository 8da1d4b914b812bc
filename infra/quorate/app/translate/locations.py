"""Point a finding about a service at the line of the user's files that causes it."""

from __future__ import annotations

import re
from dataclasses import replace

from quorate.app.application import Application
from quorate.app.translate.sources import Sources
from quorate.deploy.findings import Finding

_KEYS = {
    "constraint": ("deploy", "placement"),
    "image-missing": ("image",),
    "image-unchecked": ("image",),
    "invalid-sysctl": ("sysctls",),
    "port-address-ignored": ("ports",),
    "port-in-use": ("ports",),
    "reserved-port": ("ports",),
}
_LABELS = {
    "host-in-use": "quorate.host",
    "host-not-covered": "quorate.host",
    "invalid-schedule": "quorate.job.schedule",
    "role-unknown": "quorate.aws-role",
    "schedule-step": "quorate.job.schedule",
    "schedule-zone": "quorate.job.schedule",
}
# The key in a message such as "sets `deploy.mode`" or "Swarm ignores shm_size".
_NAMED_KEY = re.compile(r"(?:`|Swarm ignores )([a-z_.]+)")
_LABEL = re.compile(
    r"(?:x-)?q[a-z]{4,7}"  # quorate or x-quorate, possibly misspelled
    r"[._-][\w.-]*\w",  # the rest of the key, such as .job.schedule
    re.IGNORECASE,
)


def located(sources: Sources, application: Application, finding: Finding) -> Finding:
    """Return the finding at the label or key that it is about, or else at its service or object."""
    name = application.short_name(finding.subject)
    if _defines(sources, "services", name):
        file, line = _locate_in_service(sources, name, finding)
    else:
        file, line = _locate_object(sources, name)
    return replace(finding, file=file, line=line)


def _defines(sources: Sources, section: str, name: str) -> bool:
    return any(name in document.section(section) for document in sources.documents)


def _locate_in_service(sources: Sources, service: str, finding: Finding) -> tuple[str, int]:
    path = ("services", service)
    labels = _LABEL.findall(finding.cause)
    if finding.code in _LABELS:
        labels.append(_LABELS[finding.code])
    for label in labels:
        if place := sources.search(rf"^{re.escape(label)}(=|$)", *path):
            return place
    if finding.code in _KEYS:
        return sources.locate(*path, *_KEYS[finding.code])
    match = _NAMED_KEY.search(finding.cause)
    keys = match[1].split(".") if match else []
    return sources.locate(*path, *keys)


def _locate_object(sources: Sources, name: str) -> tuple[str, int]:
    for section in ("networks", "volumes", "secrets", "configs"):
        if _defines(sources, section, name):
            return sources.locate(section, name)
    return "", 0
