"""Read `--env-file` files, whose variables are substituted in Compose files."""

from __future__ import annotations

import codecs
import os
import re
from collections import ChainMap
from collections.abc import Callable, Sequence
from io import StringIO
from pathlib import Path

from dotenv.parser import parse_stream

from quorate.errors import UsageError
from quorate.operations.deploy.read.env_values import Expander, InvalidValue

MAX_BYTES = 100_000
"""Keeps the variables within the operating system's limit for a process's environment."""
_MAX_TOTAL_BYTES = 1_000_000
NAME = re.compile(r"[A-Za-z_][A-Za-z0-9_.-]*")


def read_env_files(names: Sequence[str], warn: Callable[[str], None] = lambda _: None) -> dict[str, str]:
    """Return the variables. Later files override earlier ones. Messages omit values, which may be secret."""
    variables: dict[str, str] = {}
    known, size = ChainMap(os.environ, variables), 0
    for name in names:
        for key, value, (text, line), error in parse_stream(StringIO(_read(name), newline=None)):
            number = line + text[: len(text) - len(text.lstrip())].count("\n")
            place = f"--env-file {name!r:.200}, line {number}"
            if error or "\0" in text or (key is not None and not NAME.fullmatch(key)):
                raise UsageError(
                    f"invalid {place}: expected NAME=VALUE, with matching quotes if the value is quoted"
                )
            if key is None or value is None:
                continue
            expander, previous = Expander(known, MAX_BYTES), variables.get(key, "")
            try:
                variables[key] = _expand(text, value, expander)
            except InvalidValue as invalid:
                raise UsageError(f"invalid {place}: {key:.80} {invalid}") from None
            size += len(variables[key].encode(errors="replace")) - len(previous.encode(errors="replace"))
            if size > _MAX_TOTAL_BYTES:
                raise UsageError(
                    f"invalid {place}: the variables exceed {_MAX_TOTAL_BYTES} bytes in total. Move large "
                    "values to configs or secrets"
                )
            for warning in expander.warnings:
                warn(f"{place}: {key:.80} {warning}")
    return variables


def _expand(statement: str, value: str, expander: Expander) -> str:
    quote = statement.partition("=")[2].lstrip()[:1]
    if quote == "'":
        return value
    if quote != '"':
        return expander.expand(value)
    # python-dotenv does not know the escape `\$`. NUL cannot occur in the file, so it can stand in for it.
    masked = re.sub(r"(?s)\\.", lambda escape: "\0" if escape[0] == r"\$" else escape[0], statement)
    value = next(parse_stream(StringIO(masked))).value or ""
    # It escapes only a reference. Elsewhere, existing passwords contain the backslash.
    end = value.rfind("}")
    kept = re.sub(
        "\0({?)", lambda found: found[0] if found[1] and found.end() <= end else f"\\{found[0]}", value
    )
    if kept != value:
        expander.warnings.append(
            r"keeps the backslash of \$, which Docker Compose drops. To confirm, single-quote the value"
        )
    return expander.expand(kept).replace("\0", "$")


def _read(name: str) -> str:
    try:
        with Path(name).open("rb") as file:
            data = file.read(MAX_BYTES + 1)
        if len(data) > MAX_BYTES:
            raise UsageError(
                f"invalid --env-file {name!r:.200}: it exceeds {MAX_BYTES} bytes. Move large values to "
                "configs or secrets"
            )
        return data.decode("utf-16" if data[:2] in {codecs.BOM_LE, codecs.BOM_BE} else "utf-8-sig")
    except OSError as error:
        raise UsageError(f"cannot read --env-file {name!r:.200}: {error.strerror}") from error
    except UnicodeError:
        raise UsageError(f"invalid --env-file {name!r:.200}: unknown encoding. Save it as UTF-8") from None
