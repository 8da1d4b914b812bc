"""A cluster of VMs for the image benchmarks: the lab's AWS, the Pulumi program, the built disks."""

from __future__ import annotations

import os
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from quorate.contract.cluster_names import LAUNCH_HOOK
from quorate.errors import Failed
from quorate.image.build_paths import BuildPaths
from quorate_lab.clients import OperatorClients
from quorate_lab.cloud import Cloud
from quorate_lab.hosts.names import Names
from quorate_lab.pulumi_engine import Run
from quorate_lab.vms.fleet import Fleet, Vm
from quorate_lab.vms.qemu import VmSpec

TIMEOUT_SECONDS = 1500.0

REPOSITORY = Path(__file__).resolve().parent.parent


@dataclass(frozen=True)
class Site:
    """The cloud and its VMs."""

    cloud: Cloud
    fleet: Fleet


@contextmanager
def managers(folder: Path, count: int) -> Iterator[Site]:
    """Provision `count` managers, and power off every VM except the first."""
    disk = BuildPaths().disk("manager")
    accelerator = os.environ.get("QUORATE_VM_ACCELERATOR", "tcg")
    boot = VmSpec(disk.image, disk.kernel, disk.initrd, processors=2, accelerator=accelerator)
    with Cloud() as cloud, Fleet(Names.of(folder), cloud, lambda _: boot) as fleet:
        config = {"quorate:managers": str(count), "quorate:workers": "[]"}
        state = folder / "state.json"
        Run(REPOSITORY, "lab", config, state_path=state, endpoint=cloud.endpoint, nonce=cloud.nonce).up()
        wait_for(lambda: len(fleet.vms()) == count, "VMs")
        for vm in list(fleet.vms().values())[1:]:
            vm.qemu.power_off()
        try:
            yield Site(cloud, fleet)
        except BaseException:
            fleet.save_logs(BuildPaths().top / "vm-logs")
            raise


def _complete_launch_hook(cloud: Cloud, vm: Vm) -> None:
    """Complete a powered-off VM's launch hook, so that no replacement boots during the measurement."""
    OperatorClients(cloud.endpoint).client("autoscaling").complete_lifecycle_action(
        LifecycleHookName=LAUNCH_HOOK,
        AutoScalingGroupName=vm.view.group,
        InstanceId=vm.view.id,
        LifecycleActionResult="CONTINUE",
    )


def founder_and_other(site: Site) -> tuple[Vm, Vm]:
    """Wait for the swarm and stop its steward. Return the first manager and a powered-off VM."""
    first, *others = site.fleet.vms().values()
    shell = first.qemu.console

    def swarm_exists() -> bool:
        try:
            return shell.attempt("docker node ls -q", 300)[0] == 0
        except Failed:  # The VM has no shell yet.
            return False

    wait_for(swarm_exists, "a swarm")
    # The second VM is repeatedly reset to a fresh disk, so it must never be promoted to a voter.
    shell.run("systemctl mask --runtime --now quorate-steward", 300)
    # Not earlier: a node refuses to create the swarm while other managers are in service.
    for vm in others:
        _complete_launch_hook(site.cloud, vm)
    return first, others[0]


def wait_for(condition: Callable[[], Any], what: str, seconds: float = TIMEOUT_SECONDS) -> Any:
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise TimeoutError(f"{what}: timed out after {seconds:.0f} s")
        time.sleep(1)
    return result
