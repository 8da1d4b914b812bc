"""Delete old images that nothing uses. A lifecycle rule cannot do that, because ECR does not know the swarm.

Another deployment may have pushed an image that no service names yet. Each push therefore adds a tag with its
time, and only old tags are deleted, never digests. An image that is pushed again meanwhile keeps its new tag,
and so survives.

A backup may name an image that the swarm no longer does. Its last tag is therefore replaced with one that
expires with the backups.
"""

from __future__ import annotations

import json
import re
import secrets
import time
from collections.abc import Callable, Mapping

from quorate.app.build.repositories import Repositories
from quorate.app.draft import Draft
from quorate.deploy.progress_events import Detail
from quorate.deploy.revisions.store import LABEL_REVISION_OF, read_revisions
from quorate.errors import QuorateError
from quorate.plurals import counted
from quorate.swarm.docker.stack_client import StackEngine

_TAG = re.compile(r"pushed-(?P<time>\d{10})-[0-9a-f]{8}")
_KEPT = re.compile(r"kept-until-(?P<time>\d{10})-[0-9a-f]{8}")
_DAY_SECONDS = 86400
_GRACE_SECONDS = 2 * _DAY_SECONDS
"""Longer than a build and the longest --timeout together."""


def new_tag() -> str:
    return f"pushed-{time.time():.0f}-{secrets.token_hex(4)}"


def prune_images(draft: Draft, say: Callable[[str, str], None]) -> None:
    """Delete the stack's unused images. A failure is only reported, because the release has succeeded."""
    stack = draft.application.stack
    references = ""
    try:
        ecr = Repositories(draft)
        if not ecr.registry:
            return
        for name in ecr.names():
            tags = ecr.tags(name)
            if not any(_is_old(tag) or _KEPT.fullmatch(tag) for tag in tags):
                continue
            references = references or draft.ask(_references)
            used = {tag for tag, digest in tags.items() if digest in references}
            # An image that was kept only for backups, and is in use again, gets a new tag.
            revived = {tag for tag in used if _KEPT.fullmatch(tag)}
            old = [tag for tag in tags if _is_old(tag) or tag in revived]
            # A used image keeps only its latest tag, because ECR limits their number.
            kept = {tags[tag]: tag for tag in sorted(used) if _TAG.fullmatch(tag)}
            expired = {tag: tags[tag] for tag in old if tags[tag] not in kept}
            _extend_lives(draft, ecr, name, expired, references)
            if unused := [tag for tag in old if tag not in kept.values() and tag not in references]:
                ecr.delete_tags(name, unused)
                if deleted := set(tags.values()) - set(ecr.tags(name).values()):
                    say(stack, Detail(f"deleted {counted(len(deleted), 'unused image')} from {name}"))
    except QuorateError as error:
        say(stack, f"warning: old images were not deleted: {error}")


def _extend_lives(
    draft: Draft, ecr: Repositories, name: str, expired: Mapping[str, str], references: str
) -> None:
    """Tag the images that must outlive their `expired` tags."""
    plan = draft.table.plan()
    days = plan.backup.retention_days if plan and plan.backup else 0
    latest_tags = {digest: tag for tag, digest in sorted(expired.items())}
    for digest, tag in latest_tags.items():
        if digest in references:  # A backup has been restored.
            ecr.add_tag(name, digest, new_tag())
        elif days and _TAG.fullmatch(tag) and tag not in references:
            until = time.time() + days * _DAY_SECONDS + _GRACE_SECONDS
            ecr.add_tag(name, digest, f"kept-until-{until:.0f}-{secrets.token_hex(4)}")


def _is_old(tag: str) -> bool:
    if kept := _KEPT.fullmatch(tag):
        return int(kept["time"]) < time.time()
    if pushed := _TAG.fullmatch(tag):
        return int(pushed["time"]) < time.time() - _GRACE_SECONDS
    return False


def _references(engine: StackEngine) -> str:
    """Return a text that names every image of any stack's services, their previous specs and revisions."""
    labels = (config["Spec"].get("Labels") or {} for config in engine.objects("config").values())
    stacks = {own[LABEL_REVISION_OF] for own in labels if LABEL_REVISION_OF in own}
    revisions = [revision.specs for stack in stacks for revision in read_revisions(engine, stack)]
    # Services are read last, because a concurrent rollback turns a revision into services.
    return json.dumps([revisions, engine.objects("service")])
