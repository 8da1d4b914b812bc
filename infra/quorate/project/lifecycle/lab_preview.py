"""Preview the update of a project's lab."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Callable
from contextlib import suppress

from quorate.client.find_cluster import QUORATE
from quorate.contract.cost_report import REPORT_VARIABLE
from quorate.errors import EXIT_USAGE, Failed, Unknown, UsageError
from quorate.project.lifecycle.interfaces import Console
from quorate.project.lifecycle.preview import Preview, parse_preview


def preview_lab(console: Console, if_refused: Callable[[Preview], None] = lambda _: None) -> Preview:
    console.say("$ quorate lab deploy --check")
    argv = [*QUORATE, "lab", "deploy", "--check", "--json"]
    environment = os.environ | {REPORT_VARIABLE: "1"}
    result = subprocess.run(
        argv, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    if result.returncode:
        with suppress(Unknown):
            if_refused(parse_preview(result.stdout))
        error = UsageError if result.returncode == EXIT_USAGE else Failed
        raise error(result.stderr.strip().removeprefix("quorate lab: "))
    return parse_preview(result.stdout)
