"""Choose where each named volume is stored. A volume that exists keeps its driver, whatever the files say."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property, partial

from quorate.app.application import EXTENSION, OVERLAY_FILE
from quorate.app.compose.cli import Model
from quorate.app.draft import Draft
from quorate.app.storage import efs
from quorate.app.translate.sources import Sources
from quorate.client.data_records.store import NotPermitted, RecordStore
from quorate.contract.durable_volumes import VOLUMES_ITEM, VolumeRegistry
from quorate.contract.file_system import FILE_SYSTEM_ITEM, NO_BACKUPS, REATTACHED
from quorate.contract.inventory import LocalMount, MountKind
from quorate.contract.items import INVENTORY_ITEM
from quorate.contract.volume_options import DRIVER
from quorate.deploy.findings import Finding
from quorate.deploy.plan.durable_checks import KnownData
from quorate.deploy.revisions.store import read_revisions
from quorate.deploy.stack_specs import driver_of, mounts_of
from quorate.scaling.scale_labels import scale_labels
from quorate.suggestions import suggest
from quorate.swarm.cloud.inventory_store import decode
from quorate.swarm.data.record import Storage
from quorate.swarm.data.servers import Program
from quorate.swarm.state.durable_mounts import DurableMount
from quorate.swarm.state.held_services import is_held
from quorate.swarm.state.stacks import LABEL_STACK
from quorate.swarm.state.volume_marks import MountClass, marked_class

DEFAULT_GIB = 20


@dataclass(frozen=True)
class Volume:
    """A named volume of a Compose file. `users` has a service's name and definition for each mount."""

    key: str
    definition: Model
    users: list[tuple[str, Model]]

    @property
    def mounts(self) -> list[tuple[str, str]]:
        """The service and the target of each mount."""
        return [
            (name, mount["target"])
            for name, service in dict(self.users).items()
            for mount in _volume_mounts(service)
            if mount.get("source") == self.key
        ]

    def default_storage(self, *, durable: bool, efs: bool) -> str:
        """Return the storage for a new volume on a cluster with these features."""
        per_task = ".Task.Slot" in self.definition.get("name", "")
        single = per_task or all(_has_one_task(service) for _, service in self.users)
        if single and durable and len(self.users) == 1:
            return "durable"
        return "efs" if efs and not single else "pinned"


def managed_volumes(model: Model) -> Iterator[Volume]:
    """Yield the mounted volumes for which the files choose neither a driver nor a mark such as disposable."""
    for key, definition in model.get("volumes", {}).items():
        users: list[tuple[str, Model]] = []
        for name, service in model["services"].items():
            users += [(name, service) for mount in _volume_mounts(service) if mount.get("source") == key]
        has_driver = definition.get("driver", "local") != "local"
        has_device = "device" in definition.get("driver_opts", {})
        if has_driver or has_device or definition.get("external"):
            continue
        if any(is_data(key, user) for _, user in users):
            yield Volume(key, definition, users)


def is_data(name: str, service: Model) -> bool:
    """Return whether a volume, or the path of an anonymous one, is neither disposable nor replicated."""
    spec = {"Labels": service.get("deploy", {}).get("labels")}
    return marked_class(LocalMount(MountKind.VOLUME, name), spec) is MountClass.DATA


def assign_storage(draft: Draft) -> list[Finding]:
    """Set the drivers in `draft.document`. Raises Unknown if the existing volumes cannot be read."""
    assignment = _Assignment(draft, Sources(draft.application))
    findings = [*assignment.unmanaged_data(), *assignment.foreign_data()]
    volumes = list(managed_volumes(draft.document))
    findings += assignment.marked_files({volume.key for volume in volumes})
    for volume in volumes:
        findings += assignment.assign(volume)
    return findings


def unmanaged_data(draft: Draft) -> Iterator[Finding]:
    """Report the data that is outside the managed volumes. This needs no cluster."""
    return _Assignment(draft, Sources(draft.application)).unmanaged_data()


def stored_volumes(draft: Draft, keys: Collection[str]) -> Iterator[str]:
    """Yield the names of those of these volumes that exist in the cluster."""
    assignment = _Assignment(draft, Sources(draft.application))
    for volume in managed_volumes(draft.document):
        name = volume.definition.get("name", draft.application.service(volume.key))
        if volume.key not in keys:
            continue
        storage, _ = assignment.existing(name, volume)
        if storage:
            yield name


@dataclass
class _Assignment:
    """Chooses the storage of one draft's volumes, and reports the risks to their data."""

    draft: Draft
    sources: Sources

    def assign(self, volume: Volume) -> Iterator[Finding]:
        key = volume.key
        path = ("volumes", volume.key)
        plan = self.draft.plan
        name = volume.definition.get("name", self.draft.application.service(key))
        recorded = self.sources.storage(key)
        existing, options = self.existing(name, volume)
        default = volume.default_storage(durable=bool(plan and plan.durable_volumes), efs=False)
        kind = existing or recorded or default
        record = f"set `x-quorate: {{storage: {kind}}}` on the volume in {OVERLAY_FILE}"
        if recorded and recorded != kind:
            cause = f"volume {key} exists with {kind} storage, and would start empty with {recorded} storage"
            remedy = f"To keep its data, {record}"
            if (kind, recorded) == ("pinned", "durable"):
                remedy += f", or first run {suggest('cluster volume import', name)}"
            else:
                remedy += ". To move it, see `quorate docs data change-storage`"
            yield self.sources.finding("storage-changed", (*path, EXTENSION), cause, remedy)
        elif kind == "pinned" and not recorded:
            cause = f"volume {key} is stored on one node's disk, and is lost with that node"
            yield self.sources.finding("storage-undecided", path, cause, f"To accept that, {record}")
        elif kind == "pinned":
            yield self._no_backup(key)
        if not existing and kind != "efs":
            yield from self._unrecorded_files(volume, kind)
        own = volume.definition.pop("driver_opts", {})
        if kind == "durable":
            options = options or {"size": str(DEFAULT_GIB), **_owner(volume)}
            volume.definition.update(driver=DRIVER, driver_opts={**options, **own})
        elif kind == "efs":
            yield from self._use_efs(volume, options)
        elif not (plan and plan.pin_volumes):
            cause = f"the users of volume {key} can restart on another node, without its data"
            yield self.sources.finding("not-pinned", path, cause, "Set the cluster's `pinVolumes: true`")

    def unmanaged_data(self) -> Iterator[Finding]:
        for name, service in self.draft.services.items():
            for mount in _volume_mounts(service):
                key = mount.get("source", "")
                target = mount["target"]
                path = ("services", name, "volumes")
                definition = self.draft.document["volumes"].get(key, {})
                remedy = f"In {OVERLAY_FILE}, mount a new named volume there, or use `x-quorate.drop_mounts`"
                if not key and is_data(target, service):
                    cause = f"{name} stores {target} in an anonymous volume, which every restart deletes"
                    yield self.sources.finding("anonymous-volume", path, cause, remedy)
                elif "bind" in definition.get("driver_opts", {}).get("o", ""):
                    cause = f"volume {key} binds a path of whichever node runs {name}, not of this machine"
                    yield self.sources.finding("local-bind", path, cause, remedy)
                elif definition.get("external") and self.sources.storage(key) != "pinned":
                    cause = f"volume {key} is external, so a node that lacks it creates it empty on its disk"
                    remedy = (
                        f"Set its `external: false` or `x-quorate: {{storage: pinned}}` in {OVERLAY_FILE}"
                    )
                    yield self.sources.finding("storage-undecided", ("volumes", key), cause, remedy)
                elif definition.get("external") and is_data(key, service):
                    yield self._no_backup(key)

    def _no_backup(self, key: str) -> Finding:
        cause = f"volume {key} is pinned: it has no backup, and is lost with its node"
        remedy = "To move it, or to mark it as disposable, see `quorate docs compose storage`"
        return self.sources.finding("no-backup", ("volumes", key), cause, remedy)

    def marked_files(self, managed: Collection[str]) -> Iterator[Finding]:
        """A mark such as disposable keeps a volume on its node, whatever its `storage` is."""
        for name, service in self.draft.services.items():
            for mount in _volume_mounts(service):
                key = mount.get("source")
                if not key or key in managed:
                    continue
                if self.sources.storage(key) == "efs" and not is_data(key, service):
                    cause = f"a label of {name} marks volume {key}, which would be on its node instead of EFS"
                    remedy = "Remove the volume from that `quorate.volumes` label, or remove its `storage`"
                    yield self.sources.finding("files-on-efs", ("volumes", key), cause, remedy)

    def foreign_data(self) -> Iterator[Finding]:
        """A fixed name or an NFS path can lead a staging copy or another project to production's data."""
        application = self.draft.application
        mounts = (mount for service in self.draft.services.values() for mount in _volume_mounts(service))
        written = {mount.get("source") for mount in mounts if not mount.get("read_only")}
        for key, definition in self.draft.document["volumes"].items():
            name = definition.get("name", application.service(key))
            options = definition.get("driver_opts", {})
            is_remote = options.get("type", "").startswith(("nfs", "cifs"))
            stacks = set()
            for service, spec in self.draft.live.items():
                for mount in mounts_of(spec):
                    _, mounted_options = driver_of(mount)
                    has_same_name = mount.get("Source") == name and ".Service." not in name
                    has_same_path = is_remote and mounted_options == options
                    if has_same_name or has_same_path:
                        stacks.add((spec.get("Labels") or {}).get(LABEL_STACK, service))
            if key in written and stacks and application.stack not in stacks:
                cause = (
                    f"volume {key} has the data of {min(stacks)}, and {application.stack} would write to it"
                )
                setting = "driver_opts.device" if is_remote else "name"
                remedy = f"Give it another `{setting}` in {application.overlay_name}"
                yield self.sources.finding("volume-in-use", ("volumes", key), cause, remedy)

    @cached_property
    def _stored(self) -> KnownData:
        read = self.draft.table.read_item
        return KnownData(
            read(VOLUMES_ITEM, VolumeRegistry.from_json), read(INVENTORY_ITEM, decode), services=(), tasks=()
        )

    def existing(self, name: str, volume: Volume) -> tuple[str, Mapping[str, str]]:
        """Return a volume's present storage and driver options, also if no service mounts it any more."""
        specs = (spec for spec in self.draft.live.values() if not is_held(spec))
        mounts = (mount for spec in specs for mount in mounts_of(spec))
        drivers = (driver_of(mount) for mount in mounts if mount.get("Source") == name)
        driver, options = next(drivers, ("", {}))
        if driver == DRIVER:
            return "durable", options
        user, _ = volume.users[0]
        # If the name is a template, look for the volume of the first slot.
        first = DurableMount(name, options={}).volume_name(self.draft.application.service(user), slot=1)
        registry = self._stored.registry
        copies = registry.named(first) if registry else None
        if registry and copies:
            # The volume stays in its zone without the option, and may have moved since it was set.
            stored = (registry.active(first) or copies[0]).options.to_driver_opts()
            return "durable", {option: value for option, value in stored.items() if option != "zone"}
        if options.get("type", "").startswith("nfs"):
            return "efs", options
        if driver or self._stored.local_holders(first):
            return "pinned", {}
        return "", {}

    def _unrecorded_files(self, volume: Volume, kind: str) -> Iterator[Finding]:
        """Report a new volume that may have had files on EFS in a cluster that has left no record."""
        draft = self.draft
        stack = draft.application.stack
        if any(Program.of_compose(draft.model["services"][user]).official_server for user, _ in volume.users):
            return
        if not draft.table.read_item(FILE_SYSTEM_ITEM, str):
            return
        if REATTACHED not in (draft.table.get(FILE_SYSTEM_ITEM) or {}):
            return
        with suppress(NotPermitted):
            record = RecordStore(draft.table.session, draft.table.cluster).read(stack)
            if record and any(
                entry.storage is Storage.SHARED and not entry.external for entry in record.data
            ):
                return
        revisions = draft.ask(partial(read_revisions, stack=stack))
        if draft.running and any(revision.converged for revision in revisions):
            return
        cause = f"volume {volume.key} may have files on EFS, and would start empty with {kind} storage"
        remedy = f"To use them, set `x-quorate: {{storage: efs}}` on the volume in {OVERLAY_FILE}"
        yield self.sources.finding("files-on-efs", ("volumes", volume.key), cause, remedy)

    def _use_efs(self, volume: Volume, existing: Mapping[str, str]) -> Iterator[Finding]:
        if not (address := self.draft.table.read_item(FILE_SYSTEM_ITEM, str)):
            cause = f"volume {volume.key} needs EFS, which the cluster does not have"
            remedy = "Set the cluster's `efs: true`, and run `pulumi up`"
            yield self.sources.finding("volumes-disabled", ("volumes", volume.key), cause, remedy)
            return
        mounted = re.search(r"addr=(fs-[^,]+)", existing.get("o", ""))
        if mounted and mounted[1] != address and self.sources.storage(volume.key) == "efs":
            cause = f"volume {volume.key} is on {mounted[1]}, which is not the cluster's file system"
            remedy = "To start empty, rename the volume. To keep that file system, name it in `driver_opts`"
            yield self.sources.finding("files-on-efs", ("volumes", volume.key), cause, remedy)
        if NO_BACKUPS in (self.draft.table.get(FILE_SYSTEM_ITEM) or {}):
            cause = f"volume {volume.key} is on EFS, which the cluster does not back up"
            remedy = f"Set the cluster's `efsBackups: true`, and run {suggest('up')}"
            yield self.sources.finding("no-backup", ("volumes", volume.key), cause, remedy)
        efs.mount_on_efs(self.draft, volume.key, [user for user, _ in volume.users], address, existing)


def _has_one_task(service: Model) -> bool:
    deploy = service.get("deploy", {})
    varies = deploy.get("mode", "").startswith("global") or scale_labels(deploy.get("labels", {}))
    return not varies and int(deploy.get("replicas", service.get("scale", 1))) <= 1


def _owner(volume: Volume) -> dict[str, str]:
    """Without this option, the volume gets the owner of the image's directory."""
    _, service = volume.users[0]
    # UID or UID:GID, in numbers, for a user other than root.
    match = re.fullmatch(r"([1-9][0-9]*)(?::([0-9]+))?", service.get("user", ""))
    if not match:
        return {}
    uid, gid = match.groups(default="0")
    return {"owner": f"{uid}:{gid}"}


def _volume_mounts(service: Model) -> list[Model]:
    return [mount for mount in service.get("volumes", ()) if mount["type"] == "volume"]
