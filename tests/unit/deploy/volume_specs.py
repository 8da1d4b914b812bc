"""Builds durable volumes and the specs of services that mount them."""

from quorate.contract.durable_volumes import DurableVolume
from quorate.contract.labels import LABEL_ZONE
from quorate.contract.volume_options import DRIVER, VolumeOptions

from ..agent.steward.volumes.world import ZONE_A, ZONE_B

IN_A, IN_B = (f"node.labels.{LABEL_ZONE}=={zone}" for zone in (ZONE_A, ZONE_B))
PER_SLOT = "data-{{.Task.Slot}}"


def spec_of(name="db", source="data", *, replicas=1, options=None, constraints=(), memory=0, **settings):
    """Return a service with one volume. `options={}` makes it a local one."""
    mount = {"Type": "volume", "Source": source, "Target": "/data"}
    if options != {}:
        mount["VolumeOptions"] = {"DriverConfig": {"Name": DRIVER, "Options": options or {"size": "20"}}}
    template = {
        "ContainerSpec": {"Mounts": [mount]},
        "Placement": {"Constraints": list(constraints)} if constraints else {},
        "Resources": {"Reservations": {"MemoryBytes": memory}},
    }
    mode = {"Replicated": {"Replicas": replicas}}
    return {"Name": name, "Labels": {}, "Mode": mode, "TaskTemplate": template, **settings}


def volume(name="data", zone=ZONE_A, **changes):
    return DurableVolume(name, name, zone, VolumeOptions(20), **changes)
