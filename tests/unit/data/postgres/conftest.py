"""A real PostgreSQL server. As on RDS, the application's user is not a superuser."""

import os
import secrets
import shutil
import subprocess
from urllib.parse import quote

import pytest

from quorate.data.postgres.client import Client
from quorate.data.postgres.store import PostgresStore
from quorate.swarm.data.record import database
from quorate_lab.cloud.database_views import postgres_programs
from quorate_lab.databases import server as servers

from ....memory_swarm.local_shell import local_shell
from .databases import dumped

PASSWORD = "p@ss/w:rd #1"
ROLES = f"""
CREATE ROLE shop LOGIN CREATEDB CREATEROLE IN ROLE rds_superuser;
CREATE ROLE web LOGIN ROLE shop;
CREATE ROLE reader LOGIN;
CREATE ROLE mailer LOGIN PASSWORD '{PASSWORD}';
CREATE DATABASE old OWNER mailer;
ALTER DATABASE postgres OWNER TO shop;
"""
SOURCE = r"""
CREATE EXTENSION citext;
CREATE TABLE notes (id serial PRIMARY KEY, body citext);
CREATE TABLE events (day int PRIMARY KEY) PARTITION BY RANGE (day);
CREATE TABLE early PARTITION OF events DEFAULT;
CREATE VIEW grouped AS SELECT id, body FROM notes GROUP BY id;
CREATE TABLE words (word text);
CREATE FUNCTION quoted() RETURNS text LANGUAGE sql AS $f$ SELECT $$;
DROP DATABASE old;
\connect old
$$ $f$;
CREATE FUNCTION one() RETURNS int BEGIN ATOMIC SELECT 2; SELECT 1; END;
INSERT INTO notes (body) VALUES ('Zoë'), (E'it''s;\r\nGRANT ALL ON x TO y;\n\\.\n\\');
INSERT INTO words VALUES ('DROP DATABASE old;'), ('\connect old'), ('\.');
INSERT INTO events SELECT generate_series(1, 100);
SELECT lo_from_bytea(7, 'large');
GRANT SELECT ON notes TO reader;
"""


class Postgres:
    def __init__(self, socket, programs):
        self.variables = {"PATH": f"{programs}:/usr/bin:/bin", "PGHOST": str(socket), "PGPASSWORD": PASSWORD}
        self.url = f"postgres://mailer:{quote(PASSWORD, safe='')}@/old?host={socket}"
        self.said = []

    def run(self, *argv, stdin=b""):
        return subprocess.run(
            argv, env=self.variables, input=stdin, stdout=subprocess.PIPE, check=True
        ).stdout

    def sql(self, name, statements, user="shop"):
        argv = ("env", f"PGDATABASE={name}", "psql", "-XAtq", "--set=ON_ERROR_STOP=1", "-U", user)
        return self.run(*argv, stdin=statements.encode()).decode().strip()

    def dump(self, *options):
        return self.run("pg_dump", "-U", "mailer", *options, "old")

    def store(self, name, user="shop", allocated=20 * 2**30):
        login = {"POSTGRES_USER": user, "POSTGRES_DB": name, "POSTGRES_PASSWORD": PASSWORD}
        client = Client("db", local_shell(self.variables | login | {"QUORATE_CONTAINER": "true"}))
        self.said.clear()
        return PostgresStore(
            database("shop_db", ""), "db", lambda: client, lambda: allocated, self.said.append, "Dump it"
        )


@pytest.fixture(scope="module")
def postgres(tmp_path_factory):
    root = tmp_path_factory.mktemp("pg")
    programs = os.environ.get("POSTGRES_BIN") or postgres_programs()
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(servers, "postgres_programs", lambda: programs)
        folder = servers.ServerFolder(root, secrets.token_hex(4))
    server = servers.Server(folder, folder.path / "data")
    server.initialize("quorate")
    (root / "hba").write_text("local all mailer scram-sha-256\nlocal all all trust\n")
    try:
        server.start({"hba_file": f"{folder.path}/hba", "ssl": "off", "log_min_messages": "panic"})
        server.sql(ROLES)
        postgres = Postgres(root / "data", programs)
        postgres.sql("old", SOURCE, "mailer")
        yield postgres
    finally:
        server.kill()
        shutil.rmtree(root)


@pytest.fixture(scope="module")
def live(postgres):
    postgres.sql("postgres", "CREATE DATABASE live")
    postgres.sql("live", "CREATE TABLE orders AS SELECT 42")
    return postgres.store("live")


@pytest.fixture
def load(tmp_path):
    def load(store, source, copy="new"):
        if isinstance(source, bytes):
            (tmp_path / "dump").write_bytes(source)
            source = tmp_path / "dump"
        counts = []
        store.check(source)
        store.load(copy, source, counts.append)
        return sum(counts)

    return load


@pytest.fixture
def reload(postgres, load):
    """Load a database's dump beside it, and return the copy's name and comparison."""

    def reload(source, *options):
        store = postgres.store(source)
        load(store, dumped(postgres, source, *options))
        return store.location("new"), store.compare("new")

    return reload
