"""Give each EFS volume a directory of its own. NFS mounts only one that exists, so a migration creates it.

The migration runs in the image of the volume's user, and so needs no other. As Docker does for a new volume,
it copies the image's files. Docker's own copy is off: replicas would race, and it resets the mode.
Once it has succeeded, it keeps its image until the directories change. Pruning spares a service's image.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence

from quorate.app.compose.cli import Model
from quorate.app.draft import Draft
from quorate.app.routes.lab_helper import lab_helper
from quorate.app.routes.readiness import PROBE_SOURCE, PROBE_TARGET
from quorate.app.translate.sources import escaped
from quorate.contract.labels import LABEL_APP_PREFIX, LABEL_DISPOSABLE
from quorate.deploy.findings import Finding
from quorate.deploy.read.dependencies import Condition
from quorate.deploy.stack_specs import container_of, driver_of, mounts_of, with_container
from quorate.swarm.state.service_state import Phase, service_state
from quorate.swarm.state.services import Raw
from quorate.swarm.state.stacks import LABEL_IMAGE, StackState

EFS_SERVICE = "efs-directories"
_LABEL_IMAGE_OF = f"{LABEL_APP_PREFIX}image-of"
_OPTIONS = "nfsvers=4.1,rsize=1048576,wsize=1048576,hard,timeo=600,retrans=2,noresvport,nosuid,nodev"
_VOLUME_OPTIONS = f"{_OPTIONS},lookupcache=positive"
"""By default, a node remembers for a minute that a file is missing, although another node has written it."""
# The script's $0 is BusyBox, which runs the command that follows it.
_RUN = '"$0"'
# The other arguments are pairs of a path in the image and a directory on EFS.
_SEED = "$1"
_DIRECTORY = "$2"
# Fill each missing directory under a temporary name. The rename makes the copy atomic.
_SCRIPT = f"""
while [ $# -gt 0 ]; do
  if [ ! -d "{_DIRECTORY}" ]; then
    new=$({_RUN} mktemp -d "{_DIRECTORY}.new-XXXXXX")
    if [ -d "{_SEED}" ]; then {_RUN} cp -a "{_SEED}/." "$new"; fi
    {_RUN} find "$new" -type d -exec {_RUN} chmod a+rwx {{}} +
    {_RUN} mv -T "$new" "{_DIRECTORY}"
  fi
  shift 2
done
"""


def mount_on_efs(
    draft: Draft, key: str, users: Sequence[str], address: str, existing: Mapping[str, str]
) -> None:
    """`existing` has the driver options with which a running service mounts the volume, if any."""
    volumes = draft.document["volumes"]
    name = volumes[key].get("name", draft.application.service(key))
    volumes[key]["driver_opts"] = _with_fresh_lookups(existing or _options(address, f"/{name}"))
    volumes[EFS_SERVICE] = {"driver_opts": _options(address, "/")}
    mounts: list[tuple[str, Model]] = []
    for user in dict.fromkeys(users):
        mounts += [(user, mount) for mount in draft.services[user]["volumes"] if mount.get("source") == key]

    def independent_writers_first(entry: tuple[str, Model]) -> tuple[bool, int]:
        """A proxy that serves the files waits for the application that has them."""
        user, mount = entry
        awaited_users = set(users).intersection(draft.services[user].get("depends_on", ()))
        return bool(mount.get("read_only")), len(awaited_users)

    owner, owner_mount = min(mounts, key=independent_writers_first)
    creator = _creator(draft, owner)
    # The script copies nothing from a seed that is not a directory.
    seed = "/dev/null" if owner_mount.get("volume", {}).get("nocopy") else owner_mount["target"]
    draft.services[creator]["command"] += [seed, f"/efs/{name}"]
    for user, mount in mounts:
        draft.services[user].setdefault("depends_on", {})[creator] = {"condition": Condition.COMPLETED.value}
        if not _runs_with_copy(draft, user, name):
            mount["volume"] = {**mount.get("volume", {}), "nocopy": True}


def volume_options(address: str, directory: str) -> dict[str, str]:
    """Return the driver options for a directory to which other nodes add files."""
    return _with_fresh_lookups(_options(address, directory))


def complete_creators(draft: Draft) -> Iterable[Finding]:
    """Set each migration's image, once it is known. The node's BusyBox serves an image without a shell."""
    for name, service in draft.services.items():
        if owner := draft.labels(name).pop(_LABEL_IMAGE_OF, ""):
            busybox = {"type": "bind", "source": PROBE_SOURCE, "target": PROBE_TARGET, "read_only": True}
            service["volumes"].append(busybox)
            service["image"] = draft.services[owner].get("image", "")
            # The argument after the script becomes its $0.
            service["entrypoint"] = [PROBE_TARGET, "sh", "-ec", escaped(_SCRIPT), PROBE_TARGET]
    return ()


def creators(draft: Draft) -> set[str]:
    """Return the Swarm names of the migrations that create directories."""
    return {
        draft.application.service(name)
        for name, service in draft.services.items()
        if any(mount.get("source") == EFS_SERVICE for mount in service.get("volumes", ()))
    }


def finished_creators(draft: Draft, specs: Mapping[str, Raw], current: Mapping[str, Raw]) -> dict[str, Raw]:
    """Return the migrations that have created their directories, with the image and script that did so."""
    names = [name for name in creators(draft) & current.keys() if _work(specs[name]) == _work(current[name])]
    if not names:
        return {}
    state = draft.ask(lambda engine: engine.stack(draft.application.stack))
    return {name: _as_it_ran(specs[name], current[name]) for name in names if _has_succeeded(name, state)}


def with_present_lookups(spec: Raw, live: Raw) -> Raw:
    """Return the spec without `lookupcache` on the volumes that the running service mounts without it."""
    present = {mount.get("Source"): driver_of(mount)[1] for mount in mounts_of(live)}
    mounts: list[Raw] = []
    for mount in mounts_of(spec):
        _, wanted = driver_of(mount)
        options = present.get(mount.get("Source"), wanted)
        if options != wanted and _with_fresh_lookups(options) == wanted:
            volume = mount["VolumeOptions"]
            driver = {**volume["DriverConfig"], "Options": options}
            mounts.append({**mount, "VolumeOptions": {**volume, "DriverConfig": driver}})
        else:
            mounts.append(mount)
    return spec if mounts == mounts_of(spec) else with_container(spec, {"Mounts": mounts})


def _options(address: str, directory: str) -> dict[str, str]:
    options = f"addr={address},{_OPTIONS}"
    if lab_helper():
        options += ",bind"  # The lab has no NFS client, and binds a shared directory instead.
    return {"type": "nfs", "o": options, "device": f":{directory}"}


def _with_fresh_lookups(options: Mapping[str, str]) -> dict[str, str]:
    """Mount options that the user has chosen stay as they are."""
    if "o" not in options or "lookupcache=" in options["o"]:
        return dict(options)
    return {**options, "o": options["o"].replace(_OPTIONS, _VOLUME_OPTIONS)}


def _work(creator: Raw) -> object:
    """Return a migration's directories and their file system."""
    volumes = [driver_of(mount) for mount in mounts_of(creator) if mount["Type"] == "volume"]
    return container_of(creator).get("Args"), volumes


def _has_succeeded(name: str, state: StackState) -> bool:
    services = (service for service in state.services if service.name == name)
    slots = (slot for service in services for slot in service_state(service, state.tasks).slots)
    return any(slot.phase is Phase.FINISHED and slot.task.id not in state.outdated for slot in slots)


def _as_it_ran(spec: Raw, live: Raw) -> Raw:
    present = container_of(live)
    spec = with_container(spec, {key: present[key] for key in ("Image", "Command", "Mounts")})
    # The placement lists the image's platforms.
    template = {**spec["TaskTemplate"], "Placement": live["TaskTemplate"].get("Placement") or {}}
    labels = {**spec["Labels"], LABEL_IMAGE: live["Labels"].get(LABEL_IMAGE, present["Image"])}
    return {**spec, "Labels": labels, "TaskTemplate": template}


def _creator(draft: Draft, owner: str) -> str:
    """Return the name of the migration that runs in `owner`'s image, after adding it if it is missing."""
    is_free = EFS_SERVICE not in draft.services or draft.labels(EFS_SERVICE).get(_LABEL_IMAGE_OF) == owner
    name = EFS_SERVICE if is_free else f"efs-{owner}"
    service: Model = {
        "command": [],
        "user": "0:0",
        "healthcheck": {"disable": True},
        "volumes": [{"type": "volume", "source": EFS_SERVICE, "target": "/efs", "volume": {"nocopy": True}}],
        "networks": dict.fromkeys(draft.services[owner].get("networks", ())),
        # The image may declare volumes, which stay empty here.
        "deploy": {
            "labels": {_LABEL_IMAGE_OF: owner, LABEL_DISPOSABLE: "/*"},
            "restart_policy": {"condition": "none"},
        },
    }
    draft.services.setdefault(name, service)
    return name


def _runs_with_copy(draft: Draft, user: str, volume: str) -> bool:
    """A service that an earlier version has deployed must not restart for this option."""
    mounts = mounts_of(draft.running[user]) if user in draft.running else ()
    options = (mount.get("VolumeOptions") or {} for mount in mounts if mount.get("Source") == volume)
    return any(not option.get("NoCopy") for option in options)
