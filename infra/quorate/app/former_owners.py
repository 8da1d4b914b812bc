"""Remember the volumes of a removed stack, so that another project does not inherit them unnoticed."""

from __future__ import annotations

import json
import secrets
from collections.abc import Iterator

from quorate.app.application import EXTENSION, OVERLAY_FILE, Application
from quorate.app.deployed.removed_stack import LABEL_OWNER_OF, may_exist
from quorate.app.draft import Draft
from quorate.app.ownership import LABEL_PROJECT
from quorate.deploy.findings import Finding
from quorate.deploy.revisions.store import read_revisions
from quorate.deploy.stack_specs import mounts_of
from quorate.swarm.data.record import STORAGE_OF_PLACE
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.volumes import VolumePlace, volume_place


def _used_volumes(engine: StackEngine, application: Application) -> dict[str, str]:
    """Map the volumes of the stack's services and revisions to the names of their places."""
    stack = application.stack
    releases = [engine.stack(stack).specs, *(revision.specs for revision in read_revisions(engine, stack))]
    specs = [spec for release in releases for spec in release.values()]
    owned = [spec for spec in specs if spec["Labels"].get(LABEL_PROJECT) == application.owner]
    volumes = {}
    for spec in owned:
        for mount in mounts_of(spec):
            place = volume_place(mount) if mount.get("Source") else None
            if place:
                volumes[mount["Source"]] = place.name
    return volumes


def remember_owner(engine: StackEngine, application: Application) -> None:
    """Record the volumes that a stack has used, before it is removed. Safe to repeat."""
    stack = application.stack
    volumes = _used_volumes(engine, application)
    data = json.dumps(
        {"stack": stack, "project": application.owner, "volumes": volumes}, sort_keys=True
    ).encode()
    if volumes and all(record.data != data for record in engine.configs(LABEL_OWNER_OF, stack)):
        engine.create_config(f"quorate-owner.{secrets.token_hex(8)}", {LABEL_OWNER_OF: stack}, data)


def forget_owner(engine: StackEngine, application: Application) -> None:
    """Delete the records of other projects, once this one has taken over their stack."""
    for record in engine.configs(LABEL_OWNER_OF, application.stack):
        if json.loads(record.data)["project"] != application.owner:
            engine.remove_config(record)


def inherited_volumes(draft: Draft) -> Iterator[Finding]:
    """Report the volumes that another project has left under this stack's name."""
    stack = draft.application.stack
    owner = draft.application.owner
    if draft.running:
        return
    for record in draft.ask(lambda engine: engine.configs(LABEL_OWNER_OF, stack)):
        former = json.loads(record.data)
        if former["project"] == owner:
            continue
        facts = draft.readers.volume_facts()
        volumes = {name: STORAGE_OF_PLACE[VolumePlace[place]] for name, place in former["volumes"].items()}
        if names := [name for name, storage in volumes.items() if may_exist(name, storage, facts)]:
            cause = f"stack {stack} belonged to project {former['project']:.100}, which has left "
            cause += ", ".join(names)[:200]
            remedy = f"Choose another {EXTENSION}.stack in {OVERLAY_FILE}, or delete those volumes"
            yield Finding("stack-inherited", stack, cause, remedy)
