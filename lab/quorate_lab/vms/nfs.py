"""Simulate EFS for VMs with an in-memory NFS-Ganesha server at every mount target."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from quorate_lab.clients import OperatorClients
from quorate_lab.hosts.names import LAB_VARIABLE
from quorate_lab.hosts.subprocesses import run
from quorate_lab.vms.fleet import Fleet

SETTINGS = """\
NFS_CORE_PARAM {{ Protocols = 4; Enable_NLM = false; Enable_RQUOTA = false; Enable_UDP = false; }}
NFSv4 {{ Graceless = true; Minor_Versions = 0, 1; RecoveryRoot = "{folder}"; }}
NFS_KRB5 {{ Active_krb5 = false; }}
MEM {{ Inode_Size = 1048576; }}
EXPORT {{
    Export_Id = 1; Path = /; Pseudo = /; Access_Type = RW; Squash = No_Root_Squash; SecType = sys;
    FSAL {{ Name = MEM; }}
}}
"""
"""Mimics EFS without a policy: NFS 4.0 and 4.1, and no root squashing. Files are limited to 1 MiB."""


@dataclass(frozen=True)
class MountTarget:
    """An EFS mount target in one zone, in the form that the lab's security group enforcement expects."""

    id: str
    zone_id: str
    subnet_id: str
    private_ip: str
    security_groups: tuple[str, ...]


@contextmanager
def serve_file_system(fleet: Fleet, file_system_id: str) -> Iterator[list[MountTarget]]:
    """Serve an empty EFS file system over NFS at its current mount targets, and yield those targets."""
    efs = OperatorClients(fleet.cloud.endpoint).client("efs")
    targets = []
    for target in efs.describe_mount_targets(FileSystemId=file_system_id)["MountTargets"]:
        name = target["MountTargetId"]
        address = target["IpAddress"]
        groups = efs.describe_mount_target_security_groups(MountTargetId=name)["SecurityGroups"]
        targets.append(
            MountTarget(name, target["AvailabilityZoneId"], target["SubnetId"], address, tuple(groups))
        )
        run(fleet.fabric.inside_argv(["ip", "addr", "replace", f"{address}/32", "dev", "lo"]))
    fleet.mount_targets = targets
    folder = fleet.names.directory / "nfs"
    folder.mkdir(exist_ok=True)
    (folder / "conf").write_text(SETTINGS.format(folder=folder))
    server = ["ganesha.nfsd", "-F", "-f", f"{folder}/conf", "-L", f"{folder}/log", "-p", f"{folder}/pid"]
    with subprocess.Popen(
        fleet.fabric.inside_argv(server),
        stdin=subprocess.DEVNULL,
        env={"PATH": os.environ["PATH"], LAB_VARIABLE: fleet.names.lab_id},
    ) as process:
        try:
            yield targets
        finally:
            process.kill()
            fleet.mount_targets = ()
