"""Run PostgreSQL's programs in a task that has the application's login."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from quorate.data.shell import Result, Shell
from quorate.errors import Failed
from quorate.suggestions import suggest

MAINTENANCE = "postgres"
"""The database for statements about other databases."""
_ERROR = re.compile(r"\b(?:ERROR|FATAL|error): +(?!.*ERROR: )(.*)")


@dataclass(frozen=True)
class Client:
    """The task of the database service `name`. `entrypoint` sets the login of a database on RDS."""

    name: str
    shell: Shell
    entrypoint: Sequence[str] = ()

    def argv(self, *command: str) -> list[str]:
        """`command` is a program, or a function of tools.sh."""
        return [*self.entrypoint, "bash", "-c", packaged("tools.sh"), "quorate", *command]

    def run(self, *command: str, stdin: bytes = b"") -> Result:
        return self.shell.run(self.argv(*command), stdin=[stdin])

    def require(self, result: Result) -> Result:
        if not result.status:
            return result
        remedy = f"Check {suggest('ps')} and {suggest('logs', self.name)}"
        if "password authentication failed" in result.errors:
            remedy = "Set its POSTGRES_USER and POSTGRES_PASSWORD to a login that the server accepts"
        raise Failed(f"database {self.name}: {first_error(result)}. {remedy}")

    def sql(self, statements: str, database: str = MAINTENANCE, **variables: str) -> str:
        script = with_values(statements, **variables)
        return self.require(self.run("using", database, "sql", stdin=script.encode())).text

    def databases(self) -> list[str]:
        return self.sql("SELECT datname FROM pg_database ORDER BY 1").splitlines()

    @cached_property
    def live(self) -> str:
        """The application's database. Its name may be in a secret."""
        return self.require(self.run("live_name")).text

    @cached_property
    def server_version(self) -> int:
        return int(self.sql("SELECT current_setting('server_version_num')::int / 10000"))

    @cached_property
    def program_version(self) -> int:
        return int(re.findall(r"\d+", self.require(self.run("pg_restore", "--version")).text)[0])


def packaged(name: str) -> str:
    return Path(__file__).with_name(name).read_text()


def with_values(statements: str, **variables: str) -> str:
    """Define psql's variables before the statements that use them."""
    escapes = str.maketrans({"\\": "\\\\", "'": "''", "\n": "\\n"})
    lines = (f"\\set {name} '{value.translate(escapes)}'" for name, value in variables.items())
    return "\n".join([*lines, statements])


def first_error(result: Result) -> str:
    """Later lines have the consequences, or quote the user's rows."""
    found = _ERROR.search(result.errors)
    return found[1][:300] if found else result.reason
