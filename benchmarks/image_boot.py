"""Boot to Ready in guest time: a Quorate node compared with two baselines on the same VM.

Both baselines run `docker swarm join` with a known token and address after docker.service, and do not call
AWS. `bare` boots the node's disk. `stock` boots minimal Debian with Docker installed, without cloud-init.
"""

from __future__ import annotations

import tempfile
from collections import Counter
from collections.abc import Mapping, Sequence
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

import image_build
import image_site
from pairs import HEAD, Figure
from quorate.operations.image.build_paths import BuildPaths
from quorate_lab.vms.fleet import LAB_FILES, Vm
from quorate_lab.vms.qemu import Qemu
from quorate_lab.vms.traffic import AWS, Flow, strangers

ROUNDS = 3
BOUNDS = {"bare": 1.0, "stock": 0.8}
STAGES = ("kernel", "network", "engine", "ready")
BARE = """[Unit]
After=docker.service network-online.target
Wants=docker.service network-online.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/bin/docker swarm join --token {token} {address}:2377
"""


@dataclass(frozen=True)
class Seconds:
    """Seconds from kernel start until userspace started, and until each later stage was reached."""

    kernel: float
    network: float
    engine: float
    ready: float


def bare_files(token: str, address: str) -> Mapping[str, str]:
    """Return files for /run that disable quorate-join and run a plain `docker swarm join` instead."""
    return {
        "systemd/system/bare-join.service": BARE.format(token=token, address=address),
        "systemd/system/multi-user.target.d/bare.conf": "[Unit]\nWants=bare-join.service\n",
        "systemd/system/quorate-join.service.d/bare.conf": "[Unit]\nConditionPathExists=/nonexistent\n",
        # Units that wait for join would otherwise compete with the baseline for the processors.
        **{
            f"systemd/system/quorate-{unit}.service.d/bare.conf": "[Unit]\nAfter=bare-join.service\n"
            for unit in ("sampler", "rejoin")
        },
    }


def measure(qemu: Qemu, unit: str) -> Seconds:
    """Wait until the unit is active, and return the stage times that systemd recorded."""
    shell = qemu.console
    image_site.wait_for(lambda: shell.attempt(f"systemctl is-active {unit}", 600)[0] == 0, unit)
    kernel = to_seconds(shell.run("systemctl show -p UserspaceTimestampMonotonic --value"))

    def since(name: str) -> float:
        return to_seconds(shell.run(f"systemctl show -p ActiveEnterTimestampMonotonic --value {name}"))

    return Seconds(kernel, since("network-online.target"), since("docker.service"), since(unit))


def seconds_of(rows: Sequence[Seconds], stage: str) -> tuple[float, ...]:
    return tuple(getattr(row, stage) for row in rows)


def to_seconds(microseconds: str) -> float:
    return int(microseconds.strip()) / 1e6


def bytes_of(flows: Mapping[Flow, int], founder: Vm) -> tuple[int, int, int]:
    """Count bytes by peer: AWS and the metadata service, Swarm and network services, and all others."""
    others = strangers(flows, {founder.plug.address})
    for flow, count in others.items():
        print(f"unexpected traffic: {flow}, {count} bytes")
    aws = sum(count for flow, count in flows.items() if flow.peer in AWS)
    foreign = sum(others.values())
    return aws, sum(flows.values()) - aws - foreign, foreign


def main() -> None:
    """Print a row for each boot stage, and a row of network traffic."""
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        stock = image_build.stock_disk(BuildPaths(), folder)
        site = stack.enter_context(image_site.managers(folder, 3))
        first, second = image_site.founder_and_other(site)
        shell = first.qemu.console
        token = shell.run("docker swarm join-token -q worker").strip()
        node = {name: getattr(second.qemu.spec, name) for name in stock}
        bare = {**LAB_FILES, **bare_files(token, first.plug.address)}
        boots = {
            "own": (node, LAB_FILES, "quorate-join.service"),
            "bare": (node, bare, "bare-join.service"),
            "stock": (stock, bare, "bare-join.service"),
        }

        def boot(variant: str) -> Seconds:
            disk, files, unit = boots[variant]
            second.qemu.power_off()
            (second.qemu.folder / "disk.qcow2").unlink(missing_ok=True)
            site.fleet.reboot(second, files=files, **disk)
            row = measure(second.qemu, unit)
            print(f"{variant:<5}", *(f"{stage} {getattr(row, stage):.1f} s " for stage in STAGES), flush=True)
            return row

        boot("own")  # Not counted: the first boot warms this machine's caches.
        rows: dict[str, list[Seconds]] = {variant: [] for variant in boots}
        counted: list[tuple[int, int, int]] = []
        for number in range(ROUNDS):
            for variant in sorted(boots, reverse=bool(number % 2)):
                before = Counter(second.traffic.flows())
                rows[variant].append(boot(variant))
                if variant == "own":
                    counted.append(bytes_of(second.traffic.flows() - before, first))
        if second.traffic.missed:
            raise RuntimeError(f"{second.traffic.missed} frames were not counted")
    figures = [
        Figure(
            f"{stage} / {variant}",
            seconds_of(rows["own"], stage),
            seconds_of(rows[variant], stage),
            bound if stage == "ready" else None,
        )
        for variant, bound in BOUNDS.items()
        for stage in STAGES
    ]
    print(HEAD, *(figure.row() for figure in figures), sep="\n")
    aws, own, others = (max(kind) for kind in zip(*counted, strict=True))
    print(f"bytes     AWS and metadata {aws}, Swarm and network services {own}, other {others}")


if __name__ == "__main__":
    main()
