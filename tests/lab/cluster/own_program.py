"""A team's existing Pulumi project, whose program calls `Cluster` and has a resource of its own."""

import json
import os
import subprocess
import sys
from pathlib import Path

import yaml

from quorate_lab.aws_services import AWS_SERVICES

from ...pulumi_cli.command import LESS_GARBAGE_COLLECTION, built_program

PROGRAM = """\
import pulumi
import pulumi_aws as aws

from quorate.components import Cluster

config = pulumi.Config()
cluster = Cluster(
    f"swarm-{pulumi.get_stack()}",
    zones=["use1-az1"],
    managers=1,
    survive="none",
    managers_schedulable=True,
    image=config.require("ami"),
    protect=False,
)
cluster.export_outputs()
if config.get_bool("audit"):
    aws.cloudwatch.LogGroup("audit", name="audit")
"""


class OwnProgram:
    """Runs commands in the project. Its stack `prod` takes the lab's cloud for AWS."""

    def __init__(self, lab, root):
        self.root = root
        root.mkdir()
        runtime = {"name": "python", "options": {"toolchain": "pip", "virtualenv": ".venv"}}
        (root / "Pulumi.yaml").write_text(yaml.safe_dump({"name": "acme", "runtime": runtime}))
        (root / "__main__.py").write_text(PROGRAM)
        (root / ".venv").symlink_to(sys.prefix)
        config = {"aws:region": "us-east-1", "aws:endpoints": [dict.fromkeys(AWS_SERVICES, lab.endpoint)]}
        config |= {"acme:ami": "ami-785db401", "acme:audit": True}
        (root / "Pulumi.prod.yaml").write_text(yaml.safe_dump({"config": config}))

        self.environment = os.environ | lab.environment() | LESS_GARBAGE_COLLECTION
        path = [built_program(), str(Path(sys.executable).parent), self.environment["PATH"]]
        self.environment |= {
            "PATH": os.pathsep.join(path),
            "PULUMI_BACKEND_URL": f"file://{root}",
            "PULUMI_HOME": str(root / ".pulumi-home"),
            "PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION": "true",
            "PULUMI_SKIP_CONFIRMATIONS": "true",
            "XDG_STATE_HOME": str(root / ".state"),
        }
        for name in ("AWS_REGION", "AWS_DEFAULT_REGION"):  # Only the stack file has the region.
            del self.environment[name]

    def run(self, command, code=0, **variables):
        """Run a shell command that must exit with `code`."""
        result = subprocess.run(
            ["bash", "-ec", command],
            cwd=self.root,
            env=self.environment | variables,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=400,
            check=False,
        )
        assert result.returncode == code, f"{command}\n{result.stdout}{result.stderr}"
        return result

    def json(self, command, **variables):
        return json.loads(self.run(f"{command} --json", **variables).stdout)
