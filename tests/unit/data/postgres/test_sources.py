"""Dump files, their SQL, and the URLs of other servers."""

import gzip

import pytest

from quorate.data.postgres.dump_file import read_dump
from quorate.data.postgres.failures import read_outcome
from quorate.data.postgres.psql_input import PlainScript
from quorate.data.postgres.script import HEADER, BadScript, Script, read_schema
from quorate.data.postgres.url import login_of
from quorate.errors import Failed, UsageError

TRAILER = b"-- PostgreSQL database dump complete\n"


def filtered(text):
    dump = HEADER + text.encode() + TRAILER
    whole = b"".join(Script().filtered([dump]))
    assert b"".join(Script().filtered(dump.splitlines(keepends=True))) == whole
    return whole.decode()


@pytest.mark.parametrize(
    "line",
    [
        "\\connect shop",
        "  \\c shop",
        "/* first */ drop\ndatabase shop;",
        "ALTER DATABASE shop SET work_mem = '1MB';",
        "REVOKE CONNECT,TEMPORARY ON DATABASE shop FROM PUBLIC;",
        "ALTER ROLE web IN DATABASE shop SET work_mem = '1MB';",
        "CREATE SUBSCRIPTION feed CONNECTION '' PUBLICATION feed;",
        "SET transaction_timeout = 0;",
        "SET SESSION AUTHORIZATION 'mailer';",
    ],
)
def test_a_line_about_the_server_is_left_out(line):
    script = Script()

    assert not any(script.filtered([f"-- Name: x\n{line}\n".encode(), TRAILER]))
    assert not script.permissions


@pytest.mark.parametrize(
    "template",
    [
        "SELECT '\\', '{}';",
        "SELECT E'''\\'{}';",
        'SELECT a$b$ AS "{}";',
        "SELECT $x$ $$ {} $x$;",
        "SELECT -- it's\n/* {} */ 1;",
        "COPY t (a) FROM stdin;\n\\\\.\n'{}\\.",
        "SET standard_conforming_strings = off;\nSELECT '\\'{}';",
    ],
)
def test_the_same_lines_stay_in_strings_and_rows(template):
    text = template.format(";\nDROP DATABASE shop;\n\\connect shop\n") + "\n"

    assert filtered(text + "\\connect shop\n") == text


@pytest.mark.parametrize(
    ("text", "cause"),
    [
        ("\\connect a\n\\connect b\n", "more than one database"),
        ("\\i other.sql\n", "psql command"),
        ("SELECT 1 \\c shop\n", "backslash"),
        ("COPY t FROM stdin;\n", "truncated"),
        ("COPY t FROM stdin;\n\0\n", "NUL byte"),
    ],
)
def test_a_script_that_pg_dump_would_not_write_is_refused(text, cause):
    with pytest.raises(BadScript, match=cause):
        filtered(text)


def test_the_name_begin_is_quoted_and_the_keyword_is_not():
    text = "begin;\nCREATE FUNCTION f() begin atomic SELECT t.{0}, {0}, begins, a_begin, 'begin';\nEND;\n"

    assert filtered(text.format("begin")) == text.format('"begin"')


FILES = {
    "is empty": b"",
    "not a dump": b"-- MySQL dump 10.13\n",
    "pg_dumpall": b"--\n-- PostgreSQL database cluster dump\n" + HEADER,
    "gzip data ends early": gzip.compress(HEADER)[:-4],
    "header is unreadable": b"PGDMP\x01",
    "UTF-16": HEADER.decode().encode("utf-16"),
}


@pytest.mark.parametrize("cause", FILES)
def test_a_wrong_file_is_refused_with_its_cause(tmp_path, cause):
    (tmp_path / "dump").write_bytes(FILES[cause])

    with pytest.raises(Failed, match=cause):
        read_dump(tmp_path / "dump")


def test_a_url_becomes_variables():
    login = login_of("postgresql+psycopg2://me:a%2F+@#b@[::1]:6432/shop?sslmode=require\n")

    assert (
        login
        == b"PGUSER=me\0PGPASSWORD=a/+@#b\0PGPORT=6432\0PGDATABASE=shop\0PGHOST=::1\0PGSSLMODE=require\0"
    )


@pytest.mark.parametrize("url", ["secret", "postgres://me:12/secret@h/db", "postgres://h/db?secret=1"])
def test_an_invalid_url_is_not_quoted(url):
    with pytest.raises(UsageError) as error:
        login_of(url)

    assert "secret" not in str(error.value)


def test_a_dump_that_is_cut_between_two_statements_is_refused():
    with pytest.raises(Failed, match="truncated"):
        read_schema(HEADER + b"CREATE TABLE t ();\n-- Na")


def test_a_dump_without_its_comments_keeps_its_keys_and_loses_its_cleaning():
    cleaning = "ALTER TABLE t DROP CONSTRAINT k;\nCREATE OR REPLACE VIEW v AS SELECT;\nDROP TABLE t;\n"
    objects = "CREATE TABLE t (id int);\nALTER TABLE ONLY t ADD CONSTRAINT k PRIMARY KEY (id);\n"

    assert filtered(cleaning + objects) == objects


@pytest.mark.parametrize("rows", [b"COPY t FROM stdin;\n\\.\n", b"INSERT INTO t VALUES (1);\n", b"BEGIN;\n"])
def test_psql_is_told_to_stop_at_failed_rows(rows):
    sent = b"".join(PlainScript().filtered([b"CREATE TABLE t ();\n", rows, TRAILER]))

    assert sent.endswith(b"\\set ON_ERROR_STOP 1\n" + rows)


def test_a_failure_is_read_in_any_language_and_quotes_no_password():
    output = (
        b"psql:<stdin>:9: FEHLER:  42704: Rolle existiert nicht\nDETAIL:  secret\n"
        b"psql:<stdin>:9: STATEMENT:  CREATE USER MAPPING FOR a SERVER b OPTIONS (\n  password 'secret');\n"
    )

    (failure,) = read_outcome(output).failures

    assert str(failure) == "Rolle existiert nicht, in `CREATE USER MAPPING FOR a SERVER b OPTIONS ...`"
