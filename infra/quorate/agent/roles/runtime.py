"""The runc wrapper, which delays a task with a role until its credentials are ready.

Docker has no hook between the creation of a network namespace and the container's first instruction. Its
events arrive too late, and volume and log plugins are called before the namespace exists.
"""

from __future__ import annotations

import sys
from collections.abc import Mapping
from pathlib import Path
from shlex import join, quote
from typing import Any

from quorate.contract.service_roles import ENGINE_LABEL, ENGINE_LABEL_VALUE, URI_PREFIX, URI_VARIABLE

RUNTIME = "quorate-roles"
"""The name of the engine's runtime, and of the wrapper's file."""
HOLD_SECONDS = 10
"""The longest delay. The task then starts without credentials."""

_SCRIPT = """\
#!/bin/sh
# Written by quorate-configure-engine. containerd runs it in the container's bundle directory.
# The runtime is executed whatever fails before it.
for argument do command=$container container=$argument; done
if [ "$command" = start ] && grep -qF {variable} config.json; then
    read -r pid <init.pid
    timeout --foreground --signal=KILL {seconds} {hold} "$container" "$pid"
fi </dev/null >/dev/null 2>&1
exec {runtime} "$@"
"""


def wrapper_script(daemon: Mapping[str, Any], gate: Path) -> str:
    """Return the wrapper around the default runtime of this daemon.json. `gate` is the endpoint's socket."""
    hold = [sys.executable, "-I", "-S", str(Path(__file__).with_name("hold_start.py")), str(gate)]
    return _SCRIPT.format(
        variable=quote(f'"{URI_VARIABLE}={URI_PREFIX}'),
        seconds=HOLD_SECONDS,
        hold=join(hold),
        runtime=quote(_default_runtime(daemon).get("path", "runc")),
    )


def wrapped_settings(daemon: Mapping[str, Any], wrapper: Path) -> dict[str, Any]:
    """Return this daemon.json with the wrapper as its default runtime, and the label that announces it."""
    runtime = {**_default_runtime(daemon), "path": str(wrapper)}
    return {
        **daemon,
        "runtimes": {**daemon.get("runtimes", {}), RUNTIME: runtime},
        "default-runtime": RUNTIME,
        "labels": [*daemon.get("labels", ()), f"{ENGINE_LABEL}={ENGINE_LABEL_VALUE}"],
    }


def can_wrap(daemon: Mapping[str, Any]) -> bool:
    """Return whether the default runtime is a program like runc, rather than a containerd shim."""
    return daemon.get("default-runtime", "runc") == "runc" or "path" in _default_runtime(daemon)


def _default_runtime(daemon: Mapping[str, Any]) -> dict[str, Any]:
    return dict(daemon.get("runtimes", {}).get(daemon.get("default-runtime"), {}))
