"""Create, dump and read the databases of a test."""

import re
import secrets

import pytest

both_formats = pytest.mark.parametrize("form", ["-Fc", "-Fp"])
_ROWS = r"""
SELECT format('SELECT %L, array_agg(t::text ORDER BY t::text) FROM %s t', oid::regclass, oid::regclass)
FROM pg_class WHERE relkind IN ('r', 'v', 'm') AND relnamespace::regnamespace::text !~ '^(pg_|information_)'
ORDER BY oid::regclass::text \gexec
"""


def created(postgres, statements="", user="shop", options=""):
    name = f"db_{secrets.token_hex(4)}"
    postgres.sql("postgres", f"CREATE DATABASE {name} {options}")
    postgres.sql(name, statements, user)
    return name


def dumped(postgres, name, *options):
    return postgres.run("pg_dump", "-U", "rdsadmin", "-Z0", *options, name)


def content(postgres, name):
    """Each dump has its own random key."""
    return re.sub(r"(?m)^\\(un)?restrict .*", "", dumped(postgres, name).decode())


def rows(postgres, name, path="public"):
    """Unlike a dump, this has the values of generated columns and views."""
    return postgres.sql(name, f"SET search_path = {path}; {_ROWS}")
