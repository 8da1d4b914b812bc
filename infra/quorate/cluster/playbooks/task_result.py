"""The result of an Ansible task, and its wording for a play, which has options instead of flags."""

from __future__ import annotations

import json
import re
import shlex
from collections.abc import Mapping
from typing import Any

from quorate.errors import EXIT_SUCCESS

_SETTINGS = {
    "--accept-exposure": "accept_exposure: true",
    "--content-names": "content_names: true",
    "--delete-volumes without names": "delete_all_volumes: true",
    "--force": "force: true",
    "--hold 1h": "hold_seconds: 3600",
    "--interrupt": "interrupt: true",
    "--prune": "prune: true",
    "--resume": "resume: true",
    "--strict": "strict: true",
    "--with-registry-auth": "with_registry_auth: true",
}
_NAMES = {
    "--allow": "allow",
    "--check": "check_mode",
    "--delete-volumes": "delete_volumes",
    "--env-file": "env_files",
    "--hold": "hold_seconds",
    "--only": "only",
    "--rerun": "rerun",
    "--revision": "revision",
    "--revisions": "quorate cluster deploy STACK --revisions",
    "--timeout": "seconds",
    "--window": "window",
}
_VERBS = {"Pass": "Set", "pass": "set", "use": "set"}
_SHELL_WORD = r"""(?:'[^']*'|"'"|[\w@%+=:,./-])*(?:'[^']*'|[\w@%+=:/-])"""
_TASK_OUTPUT = re.compile(
    r"(^ {4}.*"  # a line from a container's log
    r"|; task \S+ \(\w+\).*)",  # or a task's error, which can quote its command and its probe
    re.MULTILINE,
)
_FLAG = re.compile(
    rf"""`[^`\n]*`  # A whole command keeps its flags.
    | (?:\b(?P<verb>{"|".join(_VERBS)})[ ])? (?<![^\s(]) (?:
        (?P<setting>{"|".join(map(re.escape, _SETTINGS))}) (?![\w-])
        | (?<=pass[ ]) (?P<hazards>--allow[ ][a-z-]+ (?:[ ]--allow[ ][a-z-]+)*)
        | (?<=pass[ ]) (?P<list>--delete-volumes|--env-file|--rerun)
          (?P<items>(?:[ ]{_SHELL_WORD})+?) (?=\.[ ]|\.?$)  # The items end with the sentence.
        | (?P<name>{"|".join(_NAMES)}) (?![\w-])
    )""",
    re.VERBOSE | re.MULTILINE,
)


def task_result(exit_code: int, message: str, **more: Any) -> dict[str, Any]:
    failed = exit_code != EXIT_SUCCESS
    return {"changed": False, "failed": failed, "exit_code": exit_code, "msg": message, "code": "", **more}


def for_play(result: Mapping[str, Any]) -> dict[str, Any]:
    """Reword the messages of a result."""
    reworded = {**result, "msg": with_options(result.get("msg", ""))}
    for document, key in (("answer", "reason"), ("forecast", "refused")):
        if text := result.get(document, {}).get(key):
            reworded[document] = {**result[document], key: with_options(text)}
    return reworded


def with_options(message: str) -> str:
    """Name the task's options instead of flags. The steward words its refusals for the command line."""
    parts = _TASK_OUTPUT.split(message)
    parts[::2] = map(_reworded, parts[::2])  # The others are the output of tasks.
    return "".join(parts)


def _reworded(text: str) -> str:
    unquoted = re.sub(r"(?<=pass )`(--[^`]+)`", r"\1", text)
    return _FLAG.sub(_option, unquoted)


def _option(match: re.Match[str]) -> str:
    if match["setting"]:
        option = _SETTINGS[match["setting"]]
    elif match["list"]:
        option = f"{_NAMES[match['list']]}: {json.dumps(shlex.split(match['items']), ensure_ascii=False)}"
    elif match["hazards"]:
        option = f"allow: [{', '.join(match['hazards'].split()[1::2])}]"
    elif match["name"]:
        option = _NAMES[match["name"]]
    else:
        return match[0]
    return f"{_VERBS[match['verb']]} `{option}`" if match["verb"] else f"`{option}`"
