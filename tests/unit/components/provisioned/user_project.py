"""A user's own Pulumi program, run by the lab's engine or the Pulumi CLI."""

import json

import pytest
import yaml

from quorate.errors import QuorateError
from quorate_lab.aws_services import AWS_SERVICES

from ....provisioning.stack import ProvisionedStack
from ....pulumi_cli.command import PulumiCli

HEADER = """
import pulumi
import pulumi_aws as aws
from quorate.components import Cluster
SMALL = dict(zones=["use1-az1"], image="ami-785db401", managers=1, survive="none", protect=False)
pulumi.export("cluster", pulumi.Output.secret("the user's own"))
"""


class UserProject:
    def __init__(self, folder, cloud, engine):
        self.cloud, self.folder, self.cli = cloud, folder, None
        endpoints = [dict.fromkeys(AWS_SERVICES, cloud.endpoint)]
        config = {"aws:region": "us-east-1", "shop:ami": "ami-785db401", "shop:awsEndpoints": endpoints}
        (folder / "Pulumi.yaml").write_text("name: shop\nruntime: python\n")
        (folder / "Pulumi.lab.yaml").write_text(yaml.safe_dump({"config": config}))
        self.stack = ProvisionedStack(folder, folder / "state.json", cloud)
        if engine == "by the CLI":
            self.cli = PulumiCli(folder, folder / "copy", cloud.endpoint, cloud.nonce)
            self.folder = self.cli.directory

    def write(self, program):
        (self.folder / "__main__.py").write_text(program)

    def preview(self):
        return self.cli.plan() if self.cli else self.stack.preview()

    def up(self):
        if not self.cli:
            return self.stack.run().up()
        self.cli.up()
        return self.cli.outputs()

    def resources(self):
        """Return the state's resources, including the components."""
        if self.cli:
            return json.loads(self.cli("stack", "export", "--stack", "lab"))["deployment"]["resources"]
        return json.loads(self.stack.state.read_text())["resources"]

    def refusal(self, command):
        if self.cli:
            failed, lines = self.cli.diagnostics(command)
            assert failed and "Traceback" not in str(lines), lines
            return str(lines)
        with pytest.raises(QuorateError) as error:
            getattr(self.stack, command)()
        return str(error.value)
