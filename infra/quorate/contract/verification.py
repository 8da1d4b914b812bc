"""The names that `quorate cluster verify` reserves."""

from __future__ import annotations

LABEL_VERIFY = "quorate-verify"
"""On every Docker object of a run, with the run's ID. Stewards warn about unknown `quorate.*` labels."""
SCRATCH_VOLUME = "quorate-verify-scratch"
"""The durable volume that a run creates and deletes. operatorPolicy can delete no other volume."""
