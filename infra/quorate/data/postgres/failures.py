"""Read the output of `load_script` in tools.sh."""

from __future__ import annotations

import re
from dataclasses import dataclass

_END = re.compile(rb"^quorate: loaded\n", re.MULTILINE)
_MESSAGE_START = re.compile(r"^psql:(?:<stdin>:\d+:)? ", re.MULTILINE)
# The severity is in the server's language. Later lines can quote the user's rows.
_FROM_SERVER = re.compile(r".*?: +(?P<state>[0-9A-Z]{5}): (?P<text>.*)")
_ROWS_OR_PASSWORDS = re.compile(r"^(INSERT .*? VALUES|.*? OPTIONS|SELECT pg_catalog\.lowrite)\b.*")
_ROUTINE = re.compile(r"^LOCATION:  (\w+), ", re.MULTILINE)
_STATEMENT = "STATEMENT:  "
_OWN_WARNING = "quorate: "
_DISK_FULL = "53100"
_SHOWN_CHARACTERS = 300


@dataclass(frozen=True)
class Failure:
    """PostgreSQL's error, and the start of the statement that caused it. Each is one line."""

    error: str
    statement: str
    sqlstate: str = ""
    routine: str = ""
    """The function of PostgreSQL's source code that has raised the error."""

    @property
    def is_disk_full(self) -> bool:
        return self.sqlstate == _DISK_FULL

    def __str__(self) -> str:
        return f"{self.error}, in `{self.statement}`"


@dataclass(frozen=True)
class Outcome:
    """The result of a load's session. `schema` is an archive's, and `last_messages` follow the failures."""

    is_finished: bool
    failures: list[Failure]
    warnings: list[str]
    last_messages: str
    schema: bytes


def read_outcome(output: bytes) -> Outcome:
    log, *schema = _END.split(output, maxsplit=1)
    messages = log.decode(errors="replace")
    failures = []
    warnings = []
    last_messages: list[str] = []
    sqlstate, error, routine = "", "", ""
    for message in _MESSAGE_START.split(messages):
        if message.startswith(_STATEMENT):
            statement = _ROWS_OR_PASSWORDS.sub(r"\1 ...", _one_line(message.removeprefix(_STATEMENT)))
            failures.append(Failure(_one_line(error), statement.removesuffix(";"), sqlstate, routine))
            last_messages.clear()
            continue
        last_messages.append(message)
        found = _FROM_SERVER.match(message)
        sqlstate, error = found.groups() if found else ("", message)
        routine = "".join(_ROUTINE.findall(message)[-1:])
        if error.startswith(_OWN_WARNING):
            warnings.append(_one_line(error.removeprefix(_OWN_WARNING)))
    return Outcome(bool(schema), failures, warnings, "".join(last_messages), b"".join(schema))


def _one_line(text: str) -> str:
    line = re.sub(r"[\s\x00-\x1f\x7f-\x9f]+", " ", text).strip()
    return line if len(line) <= _SHOWN_CHARACTERS else f"{line[:_SHOWN_CHARACTERS]} ..."
