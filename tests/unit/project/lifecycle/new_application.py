"""Adds an application to the project of the `operator` fixture, whose cluster does not exist yet."""

import json
from pathlib import Path

from .account_resources import CLUSTER, publish


def add_application(operator, compose):
    """The caller provides `docker`."""
    publish(operator)
    overlay = {"stack": "shop", "project": "shop", "cluster": CLUSTER, "region": "us-east-1", "rules": 2}
    Path("compose.quorate.yaml").write_text(json.dumps({"x-quorate": overlay}))
    Path("compose.yaml").write_text(json.dumps(compose))
    add_program("session-manager-plugin", "echo 1.2.814.0")


def add_program(name, script):
    Path("..", name).write_text(f"#!/bin/sh\n{script}\n")
    Path("..", name).chmod(0o755)
