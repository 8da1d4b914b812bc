"""Runs the parts of `make test-all`.

python tests/parts.py [PART ...]    run these parts, or the default ones
python tests/parts.py --json        print the default names, for the scheduled workflow
"""

import json
import signal
import subprocess
import sys

# `image-NAME` runs `make test-image-NAME`. Any other part runs the tests marked `part("NAME")`.
PARTS = {
    "acceptance": "scripts/acceptance against the lab",
    "account": "access, deploys, registries and existing VPCs under real policies",
    "aging": "service states, jobs, full disks and networks, and a cluster after 100 deployments",
    "application": "`quorate deploy` and the everyday commands, with releases under traffic (needs npm)",
    "autoscaling": "services and pools under load",
    "autoscaling-outages": "autoscaling during leader and zone failures",
    "backup": "backups under writes and faults, and recovery from a lost quorum",
    "boots": "boots under faults, and configuration changes on a running cluster",
    "brief-cuts": "service discovery after thirty partitions of 5 to 30 seconds",
    "cluster-tutorial": "the tutorial 'Create a cluster' and `up` under guardrails, with Packer and Pulumi",
    "databases": "RDS and EFS through zone outages, an upgrade, a restore and moves",
    "debian-12": "tests marked `every_engine`, on Debian 12's Docker Engine",
    "debian-13": "tests marked `every_engine`, on Debian 13's Docker Engine",
    "deploy": "`deploy` compared with `docker stack deploy` (needs micromamba)",
    "drains": "drains under traffic, with the steward killed at each step",
    "drill": "`cluster drill` under traffic, also when the command is killed",
    "engines": "tests marked `every_engine` on Docker Engine 28, mixed engines, and the agent on arm64",
    "eventual-consistency": "every command under stale reads, pagination and throttling",
    "everyday": "logs, exec, forward, migrations, secrets from AWS and scheduled jobs (needs micromamba)",
    "examples": "the stacks in examples/",
    "frozen-engines": "recovery of a frozen engine, and no restart of one that is only cut off",
    "https": "the HTTPS tutorial and the Traefik example (needs micromamba)",
    "ingress": "listeners, port scans and zone outages behind the load balancer",
    "ingress-order": "no failed request during scaling, drains and rolls",
    "kills": "`pulumi up` killed at each step",
    "leaders": "thirty consecutive leader replacements",
    "logs": "log shipping and the event history",
    "mistakes": "operator mistakes and AWS failures",
    "mistakes-beside": "operator mistakes while a manager is terminated",
    "monitoring": "metrics and alarms through outages",
    "official-provider": "the program under the official AWS provider (needs micromamba)",
    "outages": "every layout through zone outages and partitions",
    "patching": "unattended upgrades with good and bad images, also when they are killed",
    "pools": "scaling and rolling worker pools",
    "preflight": "preflight and existing VPCs under the Pulumi CLI",
    "properties": "all property tests, with 1,000 new examples each",
    "site": "long requests, the error alarm and spreading after an outage, in three zones",
    "routes": "host names, readiness and ingress updates under steady requests",
    "pulumi-cli": "the program and the lab's provider under the Pulumi CLI",
    "pythons": "the README's installation on the oldest and the newest Python (needs micromamba)",
    "quorum-search": "the exhaustive search of the quorum rules under two faults",
    "replacements": "replacement of unresponsive nodes, and stack upgrades",
    "restore": "restores onto new instances, under faults",
    "roles": "an IAM role per service, through refreshes, drains and a lost quorum",
    "runbooks": "the documented runbooks, executed as written",
    "safety": "data protection, isolated membership repair and the replacement limit",
    "session-plugin": "logins through the real Session Manager plugin (needs micromamba)",
    "silent-deaths": "forty silent deaths of managers under a stream of Raft writes",
    "simulator": "the lab's own cloud, provider, Pulumi engine, hosts and load balancers",
    "up": "`quorate up` killed at each step, external DNS, a trial's growth, and deployments from CI",
    "upgrade": "manager replacement, engine upgrades of aged swarms, and mixed releases",
    "verify": "`cluster verify` on a healthy cluster and under faults",
    "volumes": "durable volumes: PostgreSQL through faults, snapshots, restores and imports",
    "wordpress": "the WordPress and Galera example",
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
ENGINE_PARTS = {"debian-12": "20.10", "debian-13": "26.1", "engines": "28.5"}
"""These parts also run the tests marked `every_engine`, on the given Docker Engine."""
OTHER_FOLDERS = {"cluster-tutorial": ["tests/package"], "pythons": ["tests/package"]}
"""The parts whose tests are outside pytest's `testpaths`."""
WEEKLY = [name for name in PARTS if name != "debian-13"]
"""The parts that run by default. The others already run the cases of `debian-13` on its engine."""


def command(name):
    """Return the command that runs a part."""
    if name.startswith("image-"):
        return ["make", f"test-{name}"]
    return [
        sys.executable,
        "-m",
        "pytest",
        f"--part={name}",
        "-q",
        # The official provider sleeps most of the time.
        "-n4" if name == "official-provider" else "-n2",
        "--dist=worksteal",
        "--timeout=1800",
        *OTHER_FOLDERS.get(name, ()),
    ]


def run(command, cwd=None):
    """Run a test command and return its exit code. Ctrl-C propagates once the command has ended."""
    process = subprocess.Popen(command, cwd=cwd)
    try:
        return process.wait()
    except KeyboardInterrupt:
        # pytest received the same Ctrl-C, and needs time to remove its labs and report.
        process.wait()
        raise


def main(arguments):
    """Run every requested part, even after a failure, and return the exit code."""
    if arguments == ["--json"]:
        print(json.dumps(WEEKLY))
        return 0
    if unknown := [name for name in arguments if name not in PARTS]:
        print(f"unknown part {unknown[0]!r}; choose one of:", file=sys.stderr)
        for name, description in PARTS.items():
            print(f"  {name:<21}{description}", file=sys.stderr)
        return 2
    failed = []
    for name in arguments or WEEKLY:
        print(f"part {name}: {PARTS[name]}", flush=True)
        try:
            if run(command(name)):
                failed.append(name)
        except KeyboardInterrupt:
            return 128 + signal.SIGINT
    if failed:
        print(f"failed: {', '.join(failed)}", file=sys.stderr)
    return int(bool(failed))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
