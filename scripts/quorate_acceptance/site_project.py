"""The project of a run with a domain: examples/app with a second service, on RDS and EFS."""

from __future__ import annotations

import secrets
import shutil
from typing import Any

import yaml

from quorate.resources import resource_path
from quorate_acceptance.run import Run

PORT = 8000
BACKEND = "backend"
_BACKEND = {"image": "python:3.15-slim", "command": ["python", "-m", "http.server", str(PORT)], "init": True}


def write_repository(run: Run) -> None:
    shutil.copytree(resource_path("examples/app"), run.repository, dirs_exist_ok=True)
    file = run.repository / "compose.yaml"
    compose = yaml.safe_load(file.read_text())
    compose["services"][BACKEND] = _BACKEND
    file.write_text(yaml.safe_dump(compose))
    (run.repository / ".env").write_text(f"DB_PASSWORD={secrets.token_hex(16)}\n")


def init_options(run: Run) -> list[str]:
    """RDS needs subnets in two zones, so the cluster starts as `small`, until `configure` shrinks it."""
    return ["--size", "small", "--domain", run.subdomain, "--dns", "route53", "--database", "managed"]


def configure(config: dict[str, Any]) -> None:
    config["quorate:efsBackups"] = False  # A backup would be billed for 35 days.
    config["quorate:managers"] = 1
    config["quorate:survive"] = "none"
    config["quorate:databases"]["db"]["multiAz"] = False
