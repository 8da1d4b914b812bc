"""Locate Quorate's code, in a checkout or an installation, for the lab's subprocesses."""

from __future__ import annotations

import os
from pathlib import Path

from quorate.resources import PACKAGE, source_checkout

LAB_PACKAGE = Path(__file__).resolve().parent
PRODUCT = PACKAGE.parent
"""The directory that contains the `quorate` package, which is all that a host's agent needs."""
ROOT = source_checkout() or PRODUCT
"""The directory that contains all of Quorate's files: the checkout, or site-packages."""
PYTHON_PATH = os.pathsep.join(dict.fromkeys([str(PRODUCT), str(LAB_PACKAGE.parent)]))
"""PYTHONPATH of a process that runs the lab itself."""
NODE_PYTHON = LAB_PACKAGE / "hosts/node_python"
"""The directory whose `sitecustomize` makes this machine's Python behave like a node's."""


def agent_path(product: str | Path = PRODUCT) -> str:
    """Return the PYTHONPATH of a host's program that runs the `quorate` package in this directory."""
    return os.pathsep.join([str(NODE_PYTHON), str(product)])
