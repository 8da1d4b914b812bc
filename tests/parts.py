"""Runs the parts of `make test-all`.

python tests/parts.py [NAME ...]    run these parts or jobs, or everything
python tests/parts.py --json        print the jobs of the weekly workflow
"""

import json
import signal
import subprocess
import sys
from dataclasses import dataclass

FOLDERS = [f"tests/{name}" for name in ("unit", "contract", "compat", "e2e", "lab", "package")]

ENGINE_JOBS = {"debian-12": "20.10", "debian-13": "26.1", "docker-28": "28.5"}
"""Each runs the tests marked `every_engine`, on the given Docker Engine."""

IMAGE_JOBS = {
    "image-disk": "build and inspect a manager disk",
    "image-worker": "build and inspect a worker disk",
    "image-build": "interrupted and failed image builds, and the Ansible roles",
    "image-swarm": "three VMs form a swarm",
    "image-boots": "VM boots under faults",
    "image-mesh": "routing mesh, virtual IPs and encrypted overlays in VMs",
    "image-mesh-stack": "the ingress stack through the routing mesh in VMs",
    "image-storage": "an NFS volume through a drain in VMs",
    "image-volumes": "a durable volume through NVMe hot-plug, a reboot and a resize in one VM",
    "image-one-node": "autoscaling and WordPress in one VM",
    "image-observability": "metrics, logs and events from one VM",
    "image-readiness": "a slow task behind a virtual IP in one VM",
    "image-reserve": "an application exhausts the memory and the disk of two of three manager VMs",
    "image-restore": "backup and restore in two VMs",
    "image-application": "`init` and `up` on their AWS branch, and an application with RDS and EFS in one VM",
    "image-workstation": "setup and a lab in a stock Debian 13 VM that runs its own Docker",
}
"""Each runs `make test-NAME`."""


@dataclass(frozen=True)
class Part:
    """The long tests to run after one kind of change."""

    change: str
    shards: int = 1
    """The number of jobs among which the weekly workflow divides the tests. A job may take two hours."""
    jobs: tuple[str, ...] = ()
    """If given, the part runs these jobs instead of the tests marked `part("NAME")`."""


PARTS = {
    "membership": Part("joining, the steward's quorum rules, replacements, or recovery from outages", 14),
    "pools": Part("drains, scaling, rolls, autoscaling or patching", 5),
    "stacks": Part("`cluster deploy`, jobs, logs, exec or the examples (needs micromamba)", 5),
    "applications": Part("`quorate up`, `quorate deploy` or the everyday commands (needs npm)", 4),
    "ingress": Part("the load balancer, the proxy, the router or HTTPS (needs micromamba)", 4),
    "data": Part("volumes, pins, backups, restores, RDS or EFS", 6),
    "operations": Part("AWS access, sessions, service roles, monitoring or `verify` (needs micromamba)", 7),
    "components": Part("the Pulumi program or its policies (needs micromamba)", 6),
    "releases": Part("packaging, the tutorials, or upgrades from a release (needs micromamba)", 3),
    "properties": Part("a model or a parser: every property test, with 1,000 new examples"),
    "simulator": Part("the lab's own cloud, provider, Pulumi engine, hosts or load balancers"),
    # The other parts already run these tests on Debian 13's engine.
    "engines": Part("code that depends on the version of Docker Engine", jobs=("debian-12", "docker-28")),
    "images": Part("the node images or their Ansible roles", jobs=tuple(IMAGE_JOBS)),
}


def weekly_jobs():
    """Return jobs that together run every part. `data:2/6` is the second of six shards of `data`."""
    jobs = []
    for name, part in PARTS.items():
        jobs += part.jobs or [f"{name}:{number}/{part.shards}" for number in range(1, part.shards + 1)]
    return jobs


def command(job):
    """Return the command that runs a job, or a part that has no jobs."""
    if job in IMAGE_JOBS:
        return ["make", f"test-{job}"]
    name, _, shard = job.partition(":")
    options = [
        f"--part={name}",
        f"--shard={shard or '1/1'}",
        "-q",
        "-n2",
        "--dist=worksteal",
        "--timeout=1800",
    ]
    return [sys.executable, "-m", "pytest", *options, *FOLDERS]


def run(command, cwd=None):
    """Run a test command and return its exit code. Ctrl-C propagates once the command has ended."""
    process = subprocess.Popen(command, cwd=cwd)
    try:
        return process.wait()
    except KeyboardInterrupt:
        # pytest received the same Ctrl-C, and needs time to remove its labs and report.
        process.wait()
        raise


def print_choices():
    engines = {name: f"Docker Engine {version}" for name, version in ENGINE_JOBS.items()}
    print("Choose the part for what you have changed:", file=sys.stderr)
    for name, part in PARTS.items():
        print(f"  {name:<21}{part.change}", file=sys.stderr)
    print("Or choose one job of `engines` or `images`:", file=sys.stderr)
    for name, description in (engines | IMAGE_JOBS).items():
        print(f"  {name:<21}{description}", file=sys.stderr)


def main(arguments):
    """Run every requested part, even after a failure, and return the exit code."""
    if arguments == ["--json"]:
        print(json.dumps(weekly_jobs()))
        return 0
    if unknown := [name for name in arguments if name not in (*PARTS, *ENGINE_JOBS, *weekly_jobs())]:
        print(f"unknown part {unknown[0]!r}", file=sys.stderr)
        print_choices()
        return 2
    jobs, failed = [], []
    for name in arguments or PARTS:
        jobs += PARTS[name].jobs if name in PARTS and PARTS[name].jobs else [name]
    for job in jobs:
        print(f"part {job}", flush=True)
        try:
            if run(command(job)):
                failed.append(job)
        except KeyboardInterrupt:
            return 128 + signal.SIGINT
    if failed:
        print(f"failed: {', '.join(failed)}", file=sys.stderr)
    return int(bool(failed))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
