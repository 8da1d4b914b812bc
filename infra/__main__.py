"""The Pulumi program: one cluster, configured by the stack."""

from __future__ import annotations

from quorate.components import run_program

run_program()
