"""Let Docker Compose read an application's files, so that they mean what they mean on a laptop."""

from __future__ import annotations

import json
import os
import re
import subprocess
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from quorate.app.application import dotenv_files
from quorate.app.compose.aws_secrets import secret_placeholders
from quorate.app.compose.inputs import check_env_files, with_imports
from quorate.deploy.read.compose_document import read_document, syntax_error
from quorate.deploy.stack_specs import LABEL_SOURCE
from quorate.errors import Failed, Unknown, UsageError
from quorate.yaml_limits import read_text

Model = dict[str, Any]
"""A Compose document as JSON values. A literal $ is written as $$."""

_TIMEOUT_SECONDS = 120
_INSTALL = "Install Docker Compose 2.26 or later: https://docs.docker.com/compose/install/"
_NO_PLUGIN = re.compile(r"'compose' is not a docker command|unknown command|unknown (shorthand )?flag")
# In a log line, the quotes around the name are escaped.
_UNSET = re.compile(r'The \\?"(\w+)\\?" variable is not set')
# A line that starts like `time="..." level=warning` or `WARN[0000]`.
_LOG_LINE = re.compile(r"^(?:time=\S+ level=|WARN\[).*", re.MULTILINE)
_QUOTED_VALUE = re.compile(
    r"(unexpected character|unterminated quoted value|[Ii]nvalid template|with another \$"
    r"|contains whitespaces).*",
    re.DOTALL,
)
"""After these words, Compose quotes a value, which is often a password."""


@dataclass(frozen=True)
class ComposeOutput:
    """The merged files. `unset` names the variables that Compose has replaced with nothing."""

    model: Model = field(repr=False)
    unset: frozenset[str]


class InvalidModel(UsageError):
    """Compose has refused the files. `unset` names the variables that it had replaced with nothing."""

    def __init__(self, message: str, unset: frozenset[str]) -> None:
        super().__init__(message)
        self.unset = unset


def read_model(root: Path, files: Sequence[Path], name: str = "app") -> Model:
    """Return the model of the files with this shell's variables and `.env`."""
    return run_config(root, files, name, os.environ).model


def run_config(
    root: Path, files: Sequence[Path], name: str, environment: Mapping[str, str], flags: Sequence[str] = ()
) -> ComposeOutput:
    """Run `docker compose config` for the project `name`. Raises UsageError if the files are invalid."""
    documents = [read_document(str(file)) for file in files]  # It refuses oversized input quickly.
    # With --file, Compose does not read compose.override.yaml, which is for the laptop.
    options = [f"--project-name={name.lower()}", *(f"--file={file}" for file in files)]
    present = list(filter(os.path.isfile, dotenv_files(root, files)))
    if files[0].parent != root:  # Versions of Compose differ in which `.env` they read.
        options += [f"--env-file={file}" for file in present]
    imported = with_imports(files)
    check_env_files(imported, files, present, environment)
    if placeholders := secret_placeholders(imported):
        options.append("--file=-")
    try:
        result = subprocess.run(
            ["docker", "compose", *options, "config", "--format=json", *flags],
            cwd=root,
            env={**environment, "PWD": str(root)},
            input=placeholders,
            capture_output=True,
            encoding="utf-8",
            errors="replace",
            timeout=_TIMEOUT_SECONDS,
            check=False,
        )
    except FileNotFoundError:
        raise Failed(f"the Docker CLI was not found. {_INSTALL}") from None
    except subprocess.TimeoutExpired:
        raise Unknown(
            f"`docker compose config` did not finish in {_TIMEOUT_SECONDS} s. Run it to find the cause"
        ) from None
    if result.returncode and _NO_PLUGIN.search(result.stderr):
        raise Failed(f"the Docker CLI has no Compose plugin. {_INSTALL}")
    unset = frozenset(_UNSET.findall(result.stderr))
    if result.returncode:
        for file in present:
            read_text(file)  # Compose would report an encoding as an unexpected character.
        reason = _LOG_LINE.sub("", result.stderr)
        reason = _QUOTED_VALUE.sub(r"\1", reason)
        reason = reason.replace(f"{root}/", "")
        if fault := syntax_error([*documents, *imported], reason):
            name, cause = fault
            reason = f"{os.path.relpath(name, root)} is not valid YAML: {cause}"
        one_line = " ".join(reason.split()).rstrip(".")
        if one_line.endswith("conflicts with imported resource"):
            one_line += ". To override an included service, upgrade Docker Compose"
        elif placeholders and one_line.endswith("one of file|environment must be set"):
            # Compose validates an included file before it merges the placeholders.
            one_line += f". In an included file, a secret with {LABEL_SOURCE} also needs `file: /dev/null`"
        raise InvalidModel(f"Docker Compose cannot read the files: {one_line:.600}", unset)
    try:
        return ComposeOutput(dict(json.loads(result.stdout)), unset)
    except (ValueError, TypeError):
        raise Unknown(f"`docker compose config` did not print JSON. {_INSTALL}") from None
