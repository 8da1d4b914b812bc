"""Stacks as released versions provisioned them, for upgrade tests that need no git history.

Each recording holds a stack's configuration, outputs and resources, including the plan and user data.
`record.py` writes one. The Pulumi program in `replay/` provisions it again in any lab cloud.
"""

import json
from pathlib import Path

from quorate_lab.pulumi_engine import Run

HERE = Path(__file__).parent


def read(name):
    """Return the recording with this name."""
    return json.loads((HERE / f"{name}.json").read_text())


def provision(name, state, endpoint, nonce):
    """Provision a recorded stack. Return its configuration, as overrides of Pulumi.lab.yaml."""
    config = {"quorate:recording": str(HERE / f"{name}.json"), "aws:region": "us-east-1"}
    Run(HERE / "replay", "lab", config, state_path=state, endpoint=endpoint, nonce=nonce).up()
    return read(name)["config"]
