"""Build the commands that messages suggest, so that each selects the same target as the running command.

A suggestion without `--env`, `--cluster`, `--region` or `--stack` would act on another environment. A process
has one target, which the CLI sets as it parses the arguments, so a message in any layer or thread only calls
`suggest`. Do not call it in a constant, which is evaluated before that.

Nodes have no target, and store their messages as text. `with_target` completes those when they are read.
"""

from __future__ import annotations

import re
import shlex
from dataclasses import dataclass, replace
from typing import Any

_SERVICE_COMMANDS = {"exec": "exec", "logs": "logs", "replicas": "scale", "restart": "restart", "run": "run"}
"""An application's name for each subcommand of `quorate cluster` that takes a service."""
_TAKE_SERVICES = {*_SERVICE_COMMANDS.values(), "deploy", "ps"}
_CLUSTER_COMMAND = re.compile(r"`quorate (cluster [^`\n]+)`")


@dataclass(frozen=True)
class Target:
    """The options that select where a command acts. `application_stack` is the application's Swarm stack."""

    cluster: str | None = None
    region: str | None = None
    pulumi_stack: str | None = None
    env: str | None = None
    application_stack: str | None = None

    def command_line(self, command: str, *values: str) -> str:
        """Return `quorate COMMAND VALUES...` for this target, quoted for a shell.

        `command` is fixed text, which is split at spaces. Each value stays one word.
        """
        words = [*command.split(), *values]
        end = words.index("--") if "--" in words else len(words)
        own = self._for_application(words[:end])
        for option, value in self._options(own[0]).items():
            if value and option not in own:
                own += [option, value]
        return shlex.join(["quorate", *own, *words[end:]])

    def _options(self, subcommand: str) -> dict[str, str | None]:
        if subcommand == "cluster":
            # `up --stack` also opens an application, which names its cluster. Both options would conflict.
            stack = None if self.application_stack and self.cluster else self.pulumi_stack
            return {"--cluster": self.cluster, "--region": self.region, "--stack": stack}
        if subcommand in ("up", "down"):
            return {"--stack": self.pulumi_stack}
        return {"--env": self.env}

    def _for_application(self, words: list[str]) -> list[str]:
        """Use the application's command for its own services, and their names in the Compose file."""
        if not self.application_stack:
            return words
        prefix = f"{self.application_stack}_"
        match words:
            case ["cluster", name, service, *rest] if name in _SERVICE_COMMANDS and service.startswith(
                prefix
            ):
                words = [_SERVICE_COMMANDS[name], service, *rest]
        return [word.removeprefix(prefix) for word in words] if words[0] in _TAKE_SERVICES else words


_target = Target()


def select_target(**fields: str | None) -> None:
    """Set these fields of the process's `Target`."""
    global _target  # noqa: PLW0603
    _target = replace(_target, **fields)


def command_line(command: str, *values: str) -> str:
    """Return a command for the process's target. See `Target.command_line`."""
    return _target.command_line(command, *values)


def suggest(command: str, *values: str) -> str:
    """Return `command_line` in backticks, for a message."""
    return f"`{command_line(command, *values)}`"


def suggest_services() -> str:
    """Suggest the command that lists the application's services, or else the cluster's."""
    return suggest("ps" if _target.application_stack else "cluster services")


def with_target(message: str) -> str:
    """Select the target in the `quorate cluster` commands of a message that another process has finished.

    Other commands stay as they are, because a node's message can be about any application.
    """

    def rebuild(match: re.Match[str]) -> str:
        try:
            words = shlex.split(match[1])
        except ValueError:  # An unclosed quote: this is no command.
            return match[0]
        return match[0] if "--cluster" in words else suggest(*words)

    return message if _target == Target() else _CLUSTER_COMMAND.sub(rebuild, message)


def with_targets(document: Any) -> Any:
    """Apply `with_target` to each string of a parsed JSON document."""
    if isinstance(document, dict):
        return {key: with_targets(value) for key, value in document.items()}
    if isinstance(document, list):
        return [with_targets(value) for value in document]
    return with_target(document) if isinstance(document, str) else document
