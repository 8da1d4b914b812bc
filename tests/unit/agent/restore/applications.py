"""Builds the services of an application in a backup, and the record of their data."""

from quorate.contract.restore import RecordedData
from quorate.swarm.data.record import DataRecord, data_of
from quorate.swarm.state.services import SwarmService


def nfs(name, device, address="fs-1"):
    driver = {"Options": {"type": "nfs", "o": f"addr={address}", "device": device}}
    return [
        {"Type": "volume", "Source": name, "Target": f"/{address}", "VolumeOptions": {"DriverConfig": driver}}
    ]


def application(database="db", uploads="uploads", stack="shop", owner="0a1b"):
    """Without `database`, PostgreSQL runs in a container."""
    identity = f"{database}/id-{database}/digest"
    containers = {
        "db": {"Image": "haproxy" if database else "postgres:17"},
        "web": {},
        "files": {"Mounts": nfs(f"{stack}_{uploads}", f":/{stack}_{uploads}")},
        "archive": {"Mounts": nfs(f"{stack}_archive", ":/archive", "own-server")},
        "efs-directories": {"Mounts": nfs(f"{stack}_efs-directories", ":/")},
        "cache": {},
    }
    if database:
        containers["web"] = {"Labels": {"quorate.app.database.db": identity}}
        containers["db-setup"] = {"Env": [f"QUORATE_IDENTITY={identity}"]}
    services = []
    for name, container in containers.items():
        labels = {"com.docker.stack.namespace": stack, "quorate.app.project": owner}
        if name == "db" and database:
            labels["quorate.app.database"] = identity
        template = {"ContainerSpec": {"Image": name, **container}}
        services.append(
            SwarmService(name, 1, {"Name": f"{stack}_{name}", "Labels": labels, "TaskTemplate": template})
        )
    return services


def recorded(services, pending=(), stack="shop"):
    sides = (data_of({service.name: service.spec for service in side}) for side in (services, pending))
    return RecordedData({stack: DataRecord(*sides).to_json()})
