"""Deploy a stack for an Ansible task, by running `quorate cluster deploy`."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from collections.abc import Callable, Mapping
from tempfile import TemporaryFile
from typing import Any

from quorate.cluster.playbooks.task_result import task_result
from quorate.errors import EXIT_SUCCESS, EXIT_USAGE, UsageError

DEPLOY_OPTIONS = frozenset(
    {"stack", "files", "revision", "env_files", "variables", "allow", "rerun"}
    | {"prune", "strict", "content_names", "with_registry_auth"}
)
"""The task's options that only a deployment takes."""
_SWITCHES = ("prune", "strict", "force", "content_names", "with_registry_auth")
_VALUES = {"cluster": "--cluster", "region": "--region", "revision": "--revision"}
_LISTS = {"env_files": "--env-file", "allow": "--allow", "rerun": "--rerun"}
_OWN_VARIABLE = re.compile(r"(AWS|QUORATE)_.*|HOME|PATH")
"""Variables arrive in the command's environment, where these select its cluster, credentials and tools."""
_ERROR_PREFIX = "quorate cluster: "


def run_deploy(options: Mapping[str, Any], *, check: bool, say: Callable[[str], None]) -> dict[str, Any]:
    """Return the task's result. `options` are those of the task, with its defaults."""
    try:
        command = _command(options, check=check)
        environment = {**os.environ, **_variables(options["variables"])}
    except UsageError as error:
        return task_result(EXIT_USAGE, str(error))
    code, document, error_text = _run(command, environment, say)
    changed = bool(document.get("changed"))
    if code != EXIT_SUCCESS:
        return task_result(code, error_text or f"the deployment ended with code {code}", changed=changed)
    if check:
        state = "would be changed" if changed else "is up to date"
    else:
        state = f"has converged (revision {document['revision']})"
    return task_result(code, f"{options['stack']} {state}", changed=changed, deployment=document)


def _command(options: Mapping[str, Any], *, check: bool) -> list[str]:
    if not options["stack"] or bool(options["files"]) == (options["revision"] is not None):
        raise UsageError("deploy requires `stack`, and either `files` or `revision`")
    # With an equals sign, no value can be taken for an option.
    flags = [f"{flag}={options[name]}" for name, flag in _VALUES.items() if options[name] not in {None, ""}]
    flags += [f"{flag}={value}" for name, flag in _LISTS.items() for value in options[name]]
    flags += [f"--{name.replace('_', '-')}" for name in _SWITCHES if options[name]]
    if volumes := [name for name in options["delete_volumes"] if name]:
        flags += [f"--delete-volumes={name}" for name in volumes]
    elif options["delete_all_volumes"]:
        flags.append("--delete-volumes")
    if check:
        flags.append("--check")
    flags += [f"--timeout={options['seconds']:g}", "--json"]
    program = [sys.executable, "-P", "-m", "quorate", "cluster", "deploy"]
    return [*program, *flags, "--", options["stack"], *options["files"]]


def _variables(given: Mapping[str, Any]) -> dict[str, str]:
    """Refuse what YAML has converted, because 1.10 would arrive as 1.1, and 0123 as 83."""
    for name, value in given.items():
        if not isinstance(name, str) or not name or "=" in name or "\0" in name:
            raise UsageError(f"invalid name {name!r:.80} in `variables`: expected text without `=`")
        if _OWN_VARIABLE.fullmatch(name):
            raise UsageError(
                f"invalid name {name:.80} in `variables`: it would also apply to Quorate itself. "
                f"Use another name in the Compose files, such as APP_{name:.80}"
            )
        if not isinstance(value, str) or "\0" in value:
            raise UsageError(f"invalid value of {name:.80} in `variables`: expected text. Put it in quotes")
    return dict(given)


def _run(
    command: list[str], environment: Mapping[str, str], say: Callable[[str], None]
) -> tuple[int, dict[str, Any], str]:
    """Pass the progress to `say`, and return the exit code, the JSON document and the error message."""
    error: list[str] = []
    with TemporaryFile() as output:
        with subprocess.Popen(
            command,
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=subprocess.PIPE,
            errors="replace",
        ) as process:
            assert process.stderr is not None
            for line in process.stderr:
                if error or line.startswith(_ERROR_PREFIX):
                    error.append(line)
                else:
                    say(line.rstrip("\n"))
        output.seek(0)
        document = json.loads(output.read() or "{}")
    return process.returncode, document, "".join(error).removeprefix(_ERROR_PREFIX).strip()
