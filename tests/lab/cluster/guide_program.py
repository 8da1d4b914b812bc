"""Provisions a lab with the program of the Pulumi guide, which sets no protection."""

import json
import os
import re
import subprocess
import sys
from dataclasses import dataclass

import yaml

from quorate_lab.aws_services import AWS_SERVICES

EXPORTS = """
pulumi.export("operatorPolicy", cluster.operator_policy)
pulumi.export("recoveryPolicy", cluster.recovery_policy)
pulumi.export("bucket", cluster.backup_bucket)
"""
PULUMI_UP = """
import json, pathlib, sys
from quorate_lab.pulumi_engine import Run
state, endpoint, nonce = sys.argv[1:]
events = []
lab = {"state_path": pathlib.Path(state), "endpoint": endpoint, "nonce": nonce}
run = Run(pathlib.Path(), "lab", on_event=events.append, **lab)
outputs = run.up()
changes = [(change.action, change.type, change.name) for change in run.changes if change.custom]
print(json.dumps([outputs, changes, [event.error for event in events if event.action == "note"]]))
"""


@dataclass(frozen=True)
class Update:
    outputs: dict
    changes: list
    """The action, type and name of each resource."""
    messages: list

    def names(self, action):
        return [name for taken, _, name in self.changes if taken == action]


class GuideProgram:
    """A user's project with the first program in the guide of `checkout`. `Cluster` also gets `arguments`."""

    def __init__(self, lab, directory, checkout, **arguments):
        self.lab, self.directory = lab, directory
        (guide,) = checkout.glob("docs/*/pulumi.md")  # Its folder differs between releases.
        program = re.search(r"```python\n(.*?)```", guide.read_text(), re.DOTALL)[1]
        # The tests' helpers address the cluster quorate-lab.
        assert program.count('f"shop-') == 1
        assert program.count("ingress=[") == 1
        added = "".join(f"{name}={value!r}, " for name, value in arguments.items())
        program = program.replace("ingress=[", f"{added}ingress=[")
        directory.mkdir()
        (directory / "__main__.py").write_text(program.replace('f"shop-', 'f"quorate-') + EXPORTS)
        (directory / "Pulumi.yaml").write_text("name: shop\nruntime: python\n")

    def up(self, ami, release=None):
        """Run the program with today's Quorate, or with that of a `ReleasedCheckout`."""
        endpoints = [dict.fromkeys(AWS_SERVICES, self.lab.endpoint)]
        config = {"aws:region": "us-east-1", "shop:ami": ami, "shop:awsEndpoints": endpoints}
        (self.directory / "Pulumi.lab.yaml").write_text(yaml.safe_dump({"config": config}))
        arguments = [self.lab.directory / "state.json", self.lab.endpoint, self.lab.daemon.nonce]
        result = subprocess.run(
            [sys.executable, "-c", PULUMI_UP, *arguments],
            cwd=self.directory,
            env=os.environ | (release.variables if release else {}),
            capture_output=True,
            text=True,
            check=False,
        )
        assert result.returncode == 0, result.stdout + result.stderr
        return Update(*json.loads(result.stdout))
