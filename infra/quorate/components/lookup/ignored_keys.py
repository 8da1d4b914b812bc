"""Refuse the `quorate:` keys of a stack that its program neither reads nor agrees with.

Messages and the manual give remedies as stack keys. A program that passes arguments to `Cluster` would ignore
such a key, and its update would succeed without the change.
"""

from __future__ import annotations

import os
from collections.abc import Iterable, Mapping, Sequence
from weakref import WeakKeyDictionary

import pulumi
from pulumi.runtime.config import CONFIG, get_config_env
from pulumi.runtime.settings import get_root_resource

from quorate.components.lookup.stack_file import running_stack
from quorate.components.program_end import refuse
from quorate.contract.name_preview import NAME_PREVIEW_VARIABLE
from quorate.settings import Settings
from quorate.settings.changes.stack import DeployedStack
from quorate.settings.defaults import with_defaults
from quorate.settings.parsing import NAMESPACE, decode, parse_arguments
from quorate.settings.problems import SettingsRefused

_READ_BY_COMMANDS = ("cluster", "image", "worker_image")
_ARGUMENTS = {
    f"{NAMESPACE}:{field.alias}": name
    for name, field in Settings.model_fields.items()
    if name not in _READ_BY_COMMANDS
}
# The Automation API runs several programs in one process, each with its own root resource.
_READ: WeakKeyDictionary[pulumi.Resource, set[str]] = WeakKeyDictionary()


def stack_config() -> dict[str, object]:
    """The CLI passes the configuration in the environment; the Automation API passes it to the runtime."""
    return {**get_config_env(), **CONFIG.get()}


def mark_read(keys: Iterable[str]) -> None:
    """Record that the running program has read these configuration keys."""
    if (root := get_root_resource()) is not None:
        _READ.setdefault(root, set()).update(keys)


def differing_keys(arguments: Mapping[str, object], settings: Settings, deployed: DeployedStack) -> list[str]:
    """Return the stack's keys whose value is not the one in `settings`, which result from `arguments`."""

    def differs(key: str, value: object) -> bool:
        name = _ARGUMENTS[key]
        try:
            changed = {**arguments, name: decode(key.partition(":")[2], value)}
            wanted = with_defaults(parse_arguments(changed, settings.cluster), deployed)
        except (ValueError, SettingsRefused):
            return True
        return wanted.model_dump(include={name}) != settings.model_dump(include={name})

    given = {key: value for key, value in stack_config().items() if key in _ARGUMENTS}
    # Pulumi adds the defaults that a project named quorate declares in its Pulumi.yaml.
    if given and pulumi.get_project() == NAMESPACE and (stack := running_stack()):
        given = {key: given[key] for key in given if key in stack.config or key not in stack.defaults}
    return sorted(key for key, value in given.items() if differs(key, value))


def refuse_unread(keys: Sequence[str], namespace: str) -> None:
    """End the program unless it has read each key. Call this once it has returned, and can read no more."""
    if pulumi.runtime.is_dry_run() and os.environ.get(NAME_PREVIEW_VARIABLE):
        return
    root = get_root_resource()
    read = _READ.get(root, set()) if root is not None else set()
    lines = [
        f"{key} has no effect: the program does not read this key, and gives {namespace} another value. "
        f"Set `{_ARGUMENTS[key]}=` in that call instead, and remove the key from the stack file"
        for key in keys
        if key not in read
    ]
    if lines:
        refuse("\n".join(lines))


def _record_reads() -> None:
    """Pulumi does not report which keys a program reads, but each getter of `Config` calls `full_key`."""
    full_key = pulumi.Config.full_key

    def recording_full_key(self: pulumi.Config, key: str) -> str:
        qualified = full_key(self, key)
        mark_read([qualified])
        return qualified

    pulumi.Config.full_key = recording_full_key  # type: ignore[method-assign]


_record_reads()
