"""Run a cluster operation inside Ansible's own process, so that its progress appears as it happens."""

from __future__ import annotations

import os
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

try:
    from quorate.cli.command import printable
    from quorate.cli.keep_alive import never_silent
    from quorate.cluster.playbooks.deploy_task import run_deploy
    from quorate.cluster.playbooks.playbook_task import run_task
    from quorate.cluster.playbooks.run_playbook import CALLER_PID, declared_options, task_options
    from quorate.cluster.playbooks.task_result import for_play, with_options
except ModuleNotFoundError as error:
    raise AnsibleError(
        f"this Ansible cannot import {error.name}. Use the one in Quorate's Python environment. "
        "See `quorate docs ansible`"
    ) from None


class ActionModule(ActionBase):
    """The task `quorate.swarm.request` or `quorate_request`, which `library/quorate_request.py` describes."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result = super().run(tmp, task_vars)
        _, options = self.validate_argument_spec(declared_options())
        threading.Thread(target=_exit_when_orphaned, args=[os.getppid()], daemon=True).start()
        if CALLER_PID in os.environ:
            # The `quorate` command has flags, and fills the silence itself, from before Ansible has started.
            return {**result, **self._perform(options, _display)}
        with never_silent(options["kind"], lambda line: _display(with_options(line))) as say:
            return {**result, **for_play(self._perform(options, say))}

    def _perform(self, options: dict[str, Any], say: Callable[[str], None]) -> dict[str, Any]:
        check = self._task.check_mode
        if options["kind"] != "deploy":
            return run_task(**task_options(options), check=check, say=say)
        found = {
            option: [self._find_needle("files", name) for name in options[option]]
            for option in ("files", "env_files")
        }
        return run_deploy(options | found, check=check, say=say)


def _display(text: str) -> None:
    # ansible-runner reads its events from escape sequences in the output, so names must not contain any.
    for line in text.split("\n"):
        Display().display(printable(line))


def _exit_when_orphaned(ansible: int) -> None:
    """Exit when Ansible or the `quorate` command is killed, so that no operation continues unattended."""
    caller = int(os.environ.get(CALLER_PID, ansible))
    with suppress(ProcessLookupError):
        while os.getppid() == ansible:
            os.kill(caller, 0)
            time.sleep(0.2)
    os._exit(1)
