"""`quorate cluster`: operate a running cluster."""

from __future__ import annotations

from quorate.cli.cluster import common
from quorate.cli.command import EXIT_CODES
from quorate.cli.group import Group, Subcommand

DESCRIPTION = """\
Operate a running cluster with your AWS credentials. Commands that connect to a
node, such as deploy, services, logs, exec and shell, also need the OpenSSH
client and the AWS session-manager-plugin. `quorate doctor` checks your tools.

The steward on the leader runs drain, undrain, rebalance and the replacement of
managers, so they continue if you interrupt the command. Pools are scaled and
rolled from this machine: after an interruption, repeat scale, or add --resume."""
EXAMPLES = """\
quorate cluster status
quorate cluster deploy shop shop.yaml
quorate cluster drain ip-10-0-4-7 --check
quorate cluster --cluster shop-prod --region eu-central-1 scale general=6"""
NOTES = f"""\
The cluster is the first of: --cluster or --stack, QUORATE_CLUSTER, the stack
of the project in the working directory, and the running lab.

{EXIT_CODES}"""

COMMANDS = Group(
    common.PROGRAM,
    DESCRIPTION,
    {
        "inspect the cluster": [
            Subcommand("status", "quorate.cli.cluster.status", "Show the health of the cluster"),
            Subcommand("nodes", "quorate.cli.cluster.nodes", "List the nodes"),
            Subcommand("events", "quorate.cli.cluster.events", "Show what happened in the cluster, and why"),
            Subcommand("ingress", "quorate.cli.cluster.ingress", "Check load balancers and published ports"),
            Subcommand("rtt", "quorate.cli.cluster.rtt", "Show round-trip times between zones"),
        ],
        "run services": [
            Subcommand("services", "quorate.cli.cluster.services", "List the services and their states"),
            Subcommand("deploy", "quorate.cli.cluster.deploy", "Deploy a Compose file and wait for it"),
            Subcommand("restart", "quorate.cli.cluster.restart", "Replace the tasks of services"),
            Subcommand("replicas", "quorate.cli.cluster.replicas", "Set the replica counts of services"),
            Subcommand("logs", "quorate.cli.cluster.logs", "Show the logs of a service"),
            Subcommand("exec", "quorate.cli.cluster.execute", "Run a command in a task of a service"),
            Subcommand(
                "forward", "quorate.cli.cluster.forward", "Forward a local port to a task of a service"
            ),
            Subcommand("run", "quorate.cli.cluster.run_job", "Run a job now and wait for its result"),
            Subcommand(
                "rebalance", "quorate.cli.cluster.rebalance", "Spread tasks evenly", aliases=["level"]
            ),
            Subcommand("scaling", "quorate.cli.cluster.scaling", "Record or replay autoscaling metrics"),
            Subcommand("advise", "quorate.cli.cluster.advise", "Recommend CPU and memory for services"),
        ],
        "maintain nodes": [
            Subcommand("drain", "quorate.cli.cluster.drain", "Move all tasks off nodes"),
            Subcommand("undrain", "quorate.cli.cluster.undrain", "Make drained nodes schedulable again"),
            Subcommand("scale", "quorate.cli.cluster.scale", "Resize a worker pool"),
            Subcommand("roll", "quorate.cli.cluster.roll", "Replace outdated managers or a pool's nodes"),
            Subcommand("replace", "quorate.cli.cluster.replace", "Replace one manager or worker"),
            Subcommand("upgrade", "quorate.cli.cluster.upgrade", "Roll the managers, then every pool"),
            Subcommand("renew", "quorate.cli.cluster.renew", "Update the HAProxy image of the ingress"),
            Subcommand("follow", "quorate.cli.cluster.follow", "Show the progress of the active request"),
            Subcommand("cancel", "quorate.cli.cluster.cancel", "Cancel the active request"),
        ],
        "manage data": [
            Subcommand(
                "volume", "quorate.cli.cluster.volume.main", "List, back up, restore and import volumes"
            ),
            Subcommand("pin", "quorate.cli.cluster.pin", "Move a pinned service to another copy of its data"),
            Subcommand("unpin", "quorate.cli.cluster.unpin", "Start a pinned service without its data"),
        ],
        "prepare for an outage and recover": [
            Subcommand("verify", "quorate.cli.cluster.verify", "Test the cluster with short-lived probes"),
            Subcommand("drill", "quorate.cli.cluster.drill", "Cut off a zone briefly and measure the effect"),
            Subcommand("backup", "quorate.cli.cluster.backup", "Take or list backups of the swarm's state"),
            Subcommand("recover", "quorate.cli.cluster.recover", "Restore quorum from a surviving manager"),
            Subcommand("restore", "quorate.cli.cluster.restore", "Restore a backup onto new managers"),
        ],
        "connect to nodes": [
            Subcommand("shell", "quorate.cli.cluster.shell", "Open a shell or run a command on a node"),
            Subcommand("docker", "quorate.cli.cluster.docker", "Run a Docker command against the cluster"),
            Subcommand("context", "quorate.cli.cluster.context", "Create a Docker context for the cluster"),
            Subcommand("proxy", "quorate.cli.cluster.proxy", "Act as an SSH ProxyCommand for a node"),
        ],
    },
    EXAMPLES,
    NOTES,
    related="quorate.cli.main",
)
parser = COMMANDS.parser
run = COMMANDS.run
