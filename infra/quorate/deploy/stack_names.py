"""The limits of a stack's name."""

from __future__ import annotations

import re

STACK_NAME = re.compile(r"[a-zA-Z0-9](?:[-_]*[a-zA-Z0-9])*")
"""SwarmKit's rule for service names, which start with the stack name."""
LONGEST_NAME = 40
"""Keeps revision names within the 64-character limit for config names."""
