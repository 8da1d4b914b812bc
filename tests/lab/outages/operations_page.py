"""Run the commands of the maintenance and troubleshooting pages as an operator would.

Transcripts, and blocks marked `# on your machine`, run locally, with the real AWS CLI against the lab. All
others run on a host.
"""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from quorate_lab.checkout import ROOT
from quorate_lab.lab import Lab

PAGES = [
    ROOT / "docs/operations/maintenance.md",
    ROOT / "docs/operations/troubleshooting.md",
    ROOT / "docs/clusters/networking.md",
]
HERE = "# on your machine"
HEALTH_SECTION = "Check cluster health"
CLUSTER = "quorate-lab"


def section(heading: str) -> str:
    """Returns the text below a heading of the page, up to the next heading."""
    below = rf"^#+ {re.escape(heading)}\n(.*?)(?=^##+ |\Z)"
    found = re.search(below, "".join(page.read_text() for page in PAGES), re.DOTALL | re.MULTILINE)
    assert found, f"the runbooks have no section {heading!r}"
    return found[1]


def commands(heading: str) -> list[str]:
    """Return the blocks of commands in a section, in their order. A transcript loses its output."""
    blocks = re.findall(r"^```(sh|console)\n(.*?)^```", section(heading), re.DOTALL | re.MULTILINE)
    return [
        text if language == "sh" else "\n".join([HERE, *re.findall(r"^\$ (.+)", text, re.MULTILINE)])
        for language, text in blocks
    ]


@dataclass
class PageRunner:
    """Runs blocks of the page for one lab.

    `folder` is a place for programs that come first on the PATH, and `outputs` are those of the stack.
    """

    lab: Lab
    folder: Path
    outputs: Mapping[str, Any] = field(default_factory=dict)

    def __post_init__(self) -> None:
        # Debian's version of the AWS CLI does not read AWS_ENDPOINT_URL.
        real = shutil.which("aws")
        assert real, "the AWS CLI is missing: scripts/setup tests"
        self._program("aws", f'exec {real} --endpoint-url {self.lab.endpoint} "$@"')
        self._program("quorate", f'exec {sys.executable} -m quorate "$@"')
        # No registry has the Pulumi CLI: the lab's own engine runs the same program.
        (self.folder / "outputs").mkdir()
        for name, value in self.outputs.items():
            (self.folder / "outputs" / name).write_text(str(value))
        self._program(
            "pulumi",
            f"""case "$*" in
            "stack output "*) cat "{self.folder}/outputs/$3" ;;
            "up --refresh --yes") {ROOT}/scripts/lab deploy --refresh --directory {self.lab.directory} ;;
            *) exit 2 ;;
            esac""",
        )

    def _program(self, name: str, script: str) -> None:
        program = self.folder / name
        program.write_text(f"#!/bin/sh\n{script}\n")
        program.chmod(0o755)

    def run(self, block: str, host: str | None = None, timeout: float = 600, **variables: str) -> str:
        """Run a block with these shell variables, on `host` unless it is local, and return its output."""
        assert block.startswith(HERE) == (host is None), f"the page runs this elsewhere: {block}"
        if host is None:
            result = subprocess.run(
                ["bash", "-euc", block],
                env=self._environment() | variables,
                capture_output=True,
                text=True,
                timeout=timeout,
                check=False,
            )
        else:
            assignments = [f"{name}={value}" for name, value in variables.items()]
            result = self.lab.exec(host, ["env", *assignments, "bash", "-euc", block], timeout)
        assert result.returncode == 0, f"{block}\n{result.stdout}{result.stderr}"
        return result.stdout

    def _environment(self) -> dict[str, str]:
        environment = {**os.environ, **self.lab.environment(), "cluster": CLUSTER, "AWS_PAGER": ""}
        environment["QUORATE_CLUSTER"] = CLUSTER  # Operators run the commands in their project's directory.
        # Version 1 of the AWS CLI reads this variable.
        environment["AWS_DEFAULT_REGION"] = environment["AWS_REGION"]
        return environment | {"PATH": f"{self.folder}{os.pathsep}{environment['PATH']}"}

    def sees_healthy_cluster(self, host: str) -> bool:
        """Run the documented health check, and compare its output with the documented output."""
        (expected,) = re.findall(r"^```text\n(.*?)^```", section(HEALTH_SECTION), re.DOTALL | re.MULTILINE)
        (command,) = commands(HEALTH_SECTION)
        return self.run(command, host) == expected
