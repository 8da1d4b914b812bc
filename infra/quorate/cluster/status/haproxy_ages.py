"""Read the age of the cluster's copies of HAProxy. Each copy's tag records when it was made."""

from __future__ import annotations

import re
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

from quorate.aws_pages import all_pages
from quorate.client.aws.errors import translate_aws_errors
from quorate.client.request_table import RequestTable
from quorate.cluster.status.stopped_voters import SHORT_CALLS
from quorate.contract.metrics import MAX_IMAGE_AGE_DAYS
from quorate.contract.reports import Report, ReportedWarning
from quorate.contract.repositories import haproxy_repository
from quorate.contract.request_log import INGRESS_STACK
from quorate.suggestions import Target, suggest
from quorate.swarm.state.image_age import age_days

_TAG = re.compile(r"[0-9.]+-(?P<month>[0-9]{4}-[0-9]{2})(?:-(?P<day>[0-9]{2})T[0-9]{6}Z)?")


@dataclass(frozen=True, order=True)
class Copy:
    """A copy in ECR. Up to version 0.7.0, a tag named only the month, so `day` is its first."""

    day: datetime
    tag: str
    digest: str


def read_copies(ecr: Any, cluster: str) -> list[Copy]:
    """Return the copies, oldest first. A digest repeats for as long as Docker Hub has no newer image."""
    try:
        images = all_pages(ecr).list_images(repositoryName=haproxy_repository(cluster))["imageIds"]
    except ecr.exceptions.RepositoryNotFoundException:
        return []
    copies = []
    for image in images:
        if tag := _TAG.fullmatch(image.get("imageTag", "")):
            with suppress(ValueError):  # Other tools can add tags.
                day = datetime.fromisoformat(f"{tag['month']}-{tag['day'] or '01'}T00:00Z")
                copies.append(Copy(day, tag[0], image["imageDigest"]))
    return sorted(copies)


def old_haproxy_warnings(table: RequestTable, report: Report | None, now: float) -> list[ReportedWarning]:
    """Return a warning for the ingress, and one for the relays. Raises Unknown if ECR does not respond."""
    if not (report and (services := report.services)):
        return []
    # Without a copy, nothing records when the image was chosen, so the service's own age stands in.
    days = {name: datetime.fromtimestamp(created, UTC) for name, created in services.haproxy_created.items()}
    if services.haproxy:
        with translate_aws_errors("ecr ListImages"):
            copies = read_copies(table.session.client("ecr", config=SHORT_CALLS), table.cluster)
        latest = {copy.digest: copy.day for copy in copies}
        days |= {name: latest[digest] for name, digest in services.haproxy.items() if digest in latest}
    old: dict[str, list[str]] = {}
    for name, day in sorted(days.items()):
        if age_days(day, now) > MAX_IMAGE_AGE_DAYS:
            old.setdefault("ingress" if name.startswith(f"{INGRESS_STACK}_") else "relays", []).append(name)
    remedies = {
        "ingress": suggest("cluster renew --interrupt"),
        "relays": f"`{Target().command_line('deploy --renew-relays')}` in each application's repository",
    }
    return [
        ReportedWarning(
            "old-haproxy",
            kind,
            f"HAProxy in {', '.join(names)} may lack security updates, after {MAX_IMAGE_AGE_DAYS} days "
            f"without a fresh copy. With `ecr: true`, run {remedies[kind]} at a quiet time",
        )
        for kind, names in old.items()
    ]
