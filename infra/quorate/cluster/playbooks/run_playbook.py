"""Run one of the packaged playbooks with this installation's ansible-runner."""

from __future__ import annotations

import json
import os
import runpy
import shlex
import shutil
import sys
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from importlib.util import find_spec
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any
from urllib.request import getproxies

import yaml

from quorate.client.ansible_program import ansible_environment
from quorate.client.programs import crash_in, run_logged
from quorate.cluster.playbooks.deploy_task import DEPLOY_OPTIONS
from quorate.errors import Failed, QuorateError, Unknown, UsageError
from quorate.resources import resource_path
from quorate.suggestions import suggest

TASK_ACTION = "quorate_request"
CALLER_PID = "QUORATE_CALLER_PID"
"""The environment variable that lets the task notice when this process has been killed."""
INTERRUPT_SECONDS = 0.5  # how often ansible-runner checks for an interrupt

# Bits of ansible-playbook's exit code. A syntax error in the playbook also gives 4.
FAILED = 2
UNREACHABLE = 4
OTHER_REASONS = {
    1: "Ansible reported an error",
    UNREACHABLE: "invalid playbook",
    5: "invalid Ansible option",
    250: "internal error in Ansible",
}
INTERRUPTED_CODES = (99, 254)
"""The exit codes of an interrupted ansible-playbook and ansible-runner."""
ERRORS = {kind.exit_code: kind for kind in (Failed, UsageError, Unknown)}


@dataclass
class PlaybookRun:
    """The state of a run, collected from the output of `ansible-runner --json`.

    `answered` is set once the steward has reported progress. `result` is from the last `quorate_request`
    task. `failure` has the host, name and error of the last failed task, and `complaint` is the first error
    from Ansible itself, or the exception that ended it.
    """

    verbose: bool = False
    answered: bool = False
    result: Mapping[str, Any] | None = None
    failure: str = ""
    complaint: str = ""

    def read(self, line: str) -> str | None:
        """Process one line of output, and return the text to display, if any."""
        try:
            event = json.loads(line)
            data = event["event_data"]
            output = event["stdout"]
        except (KeyError, TypeError, ValueError):
            self.complaint = self.complaint or crash_in(line)
            return line if self.verbose else None
        self.complaint = self.complaint or crash_in(output or "")
        is_request_task = data.get("task_action") == TASK_ACTION
        match event["event"]:
            case "runner_on_ok" if is_request_task:
                self.result = data["res"]
            case "runner_on_failed" | "runner_on_unreachable":
                # Without an exit code, Ansible rejected the task before it ran.
                if is_request_task and "exit_code" in data["res"]:
                    self.result = data["res"]
                self.failure = f"{data['host']}, task {data['task']!r}: {_reason(data['res'])}"
        is_progress = is_request_task and event["event"] == "verbose"
        if is_progress:
            self.answered = True
        if output and (is_progress or self.verbose):
            return str(output)
        return None

    def error(self, playbook: str, code: int) -> QuorateError | None:
        """Return the error for the run's exit code, or None on success."""
        if code == 0:
            return None
        if self.result and self.result["exit_code"]:
            has_response = "answer" in self.result or "forecast" in self.result
            if not has_response:
                error_type = ERRORS[self.result["exit_code"]]
                return error_type(self.result["msg"])
        if self.failure and code in (FAILED, UNREACHABLE, FAILED | UNREACHABLE):
            message = f"{playbook} failed on {self.failure}"
            return Failed(message) if code & FAILED else Unknown(message)
        reason = OTHER_REASONS.get(code, f"Ansible exited with code {code}")
        return Unknown(f"{playbook}: {reason}: {self.complaint or 'run it again with -v for details'}")


def _reason(result: Mapping[str, Any]) -> str:
    """Return a failed task's message and standard error as one line."""
    parts = [str(result[key]) for key in ("msg", "stderr") if result.get(key)]
    message = ": ".join(parts).removeprefix("Task failed: ")
    return " ".join(message.split()) or "no error message"


def run_playbook(
    name: str, variables: Mapping[str, Any], *, check: bool, verbose: bool, say: Callable[[str], None]
) -> tuple[Mapping[str, Any] | None, QuorateError | None]:
    """Run `ansible/playbooks/<name>.yml`, passing progress lines to `say`. `variables` are never templated.

    Returns the result of the playbook's request and the playbook's error; either may be None. On Ctrl-C,
    stops Ansible before raising KeyboardInterrupt.
    """
    if find_spec("ansible_runner") is None:
        raise Failed("ansible-runner is not installed. Reinstall Quorate, or run `make venv` in a checkout")
    run = PlaybookRun(verbose)

    def show(line: str) -> None:
        if text := run.read(line):
            say(text)

    with TemporaryDirectory(prefix="quorate-") as temporary:
        folder = Path(temporary)
        (folder / "env").mkdir()
        (folder / "env/settings").write_text(json.dumps({"pexpect_timeout": INTERRUPT_SECONDS}))
        (folder / "env/extravars").write_text(_literal_variables(variables))
        try:
            code = run_logged(
                _command(name, folder, check), folder / "log", env=_environment(folder), progress=show
            )
            if code in INTERRUPTED_CODES:
                raise KeyboardInterrupt
        except KeyboardInterrupt:
            unanswered = (
                f"The steward has not responded yet. Run {suggest('cluster follow')} to see whether the "
                f"request was submitted, or {suggest('cluster cancel')} to withdraw it"
            )
            raise KeyboardInterrupt("" if run.answered else unanswered) from None
    return run.result, run.error(f"{name}.yml", code)


def declared_options() -> dict[str, dict[str, Any]]:
    """Return the options of `quorate_request` from its documentation, as an Ansible argument spec."""
    module = runpy.run_path(str(resource_path(f"ansible/playbooks/library/{TASK_ACTION}.py")))
    return dict(yaml.safe_load(module["DOCUMENTATION"])["options"])


def task_options(options: Mapping[str, Any]) -> dict[str, Any]:
    """Convert the options of a `quorate_request` task to the arguments of `run_task`.

    For `run_task`, an empty `delete_volumes` means all volumes. A playbook may compute a list that happens
    to be empty, so there it means none, and deleting all volumes is a separate option.
    """
    converted = {name: value for name, value in options.items() if name not in DEPLOY_OPTIONS}
    delete_all = converted.pop("delete_all_volumes", False)
    names = [name for name in options.get("delete_volumes") or () if name]
    converted["delete_volumes"] = names if names or delete_all else None
    if options["kind"] == "rebalance":
        converted["kind"] = "level"  # the name that every version of the steward knows
    return converted


def _literal_variables(variables: Mapping[str, Any]) -> str:
    """Return a variables file in which Ansible evaluates nothing."""
    # Tag the whole mapping. On a single string, the tag would make Ansible read "no" or "010" as other types.
    return f"--- !unsafe\n{yaml.safe_dump(dict(variables))}"


def _command(name: str, folder: Path, check: bool) -> list[str]:
    """Return the runner's command line. Both programs run as modules, because they may not be on PATH."""
    playbook = ["-P", "-m", "ansible", "playbook", str(resource_path(f"ansible/playbooks/{name}.yml"))]
    if check:
        playbook.append("--check")
    # On Linux, also stop tasks other than `quorate_request` if this process is killed.
    wrapper = ["setpriv", "--pdeathsig=INT"] if shutil.which("setpriv") else []
    runner = [sys.executable, "-P", "-m", "ansible_runner", "run", str(folder), "--json", "--omit-env-files"]
    return [
        *wrapper,
        *runner,
        f"--project-dir={_working_directory(folder)}",
        f"--playbook={name}.yml",  # required, but not passed to a custom binary
        f"--binary={sys.executable}",
        f"--cmdline={shlex.join(playbook)}",
    ]


def _working_directory(fallback: Path) -> Path:
    """Stay in the current directory if possible, so that a relative AWS_CONFIG_FILE remains valid."""
    with suppress(OSError):
        if os.access(Path.cwd(), os.X_OK):
            return Path.cwd()
    return fallback


def _environment(folder: Path) -> dict[str, str]:
    environment = ansible_environment(os.environ, folder) | {CALLER_PID: str(os.getpid())}
    if sys.platform == "darwin":
        environment |= _macos_environment()
    return environment


def _macos_environment() -> dict[str, str]:
    """Keep Ansible's forked workers from calling system frameworks, which crashes them on macOS.

    Python queries the system's proxy settings unless a proxy variable is set, so resolve them here.
    """
    proxies = {f"{scheme}_proxy": url for scheme, url in getproxies().items()} or {"no_proxy": "*"}
    return {**proxies, "OBJC_DISABLE_INITIALIZE_FORK_SAFETY": "YES"}
