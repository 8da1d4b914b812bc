"""Copy the ingress example into a project that serves HTTPS."""

from __future__ import annotations

import re

from quorate.project.init.blueprint import Blueprint
from quorate.resources import resource_path

LAB_IMAGE = "169.254.171.2:5000/web:1"
"""The image that `quorate lab image web` pushes."""


def ingress_files(blueprint: Blueprint) -> dict[str, str]:
    """Return ingress.yaml and the HAProxy configuration that it mounts, by relative path."""
    example = resource_path("examples/ingress")
    _header, _, stack = (example / "compose.yaml").read_text().partition("\n")
    stack = re.sub(r"(file: .*?)(\w+\.cfg)", r"\1ingress/\2", stack)
    stack = stack.replace("${INGRESS_SCHEME:-http}", "${INGRESS_SCHEME:-https}")
    # Every stack's `web` has the short name on the shared network.
    stack = stack.replace("${INGRESS_BACKEND:-web}", "${INGRESS_BACKEND:-hello_web}")
    if blueprint.is_lab:
        stack = re.sub(r"(?<=INGRESS_IMAGE:-)[^}]+", LAB_IMAGE, stack)
    return {
        "ingress.yaml": f"# The proxy behind the load balancer: {blueprint.deploy_command}\n{stack}",
        **{f"ingress/{file.name}": file.read_text() for file in sorted(example.glob("*.cfg"))},
    }
