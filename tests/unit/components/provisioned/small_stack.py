"""The program's location, and the settings of a small stack."""

from __future__ import annotations

from pathlib import Path

ROOT = Path(__file__).resolve().parents[4]
SMALL = {"quorate__managers": "1", "quorate__survive": "none", "quorate__zones": '["use1-az1"]'}
POOL = {"min": 1, "max": 1, "instanceTypes": ["t3.small"]}
WEB_POOL = {"name": "web", "min": 1, "max": 1, "instanceTypes": ["t3.small"]}
