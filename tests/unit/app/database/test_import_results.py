"""An import has the intended data, or says how it differs. PostgreSQL and tar are real."""

import subprocess
import tarfile
from types import SimpleNamespace

import pytest

from quorate.app.operate.stack_change import StackChange
from quorate.contract.file_system import FILE_SYSTEM_ITEM

from ...data.local_tasks import local_tasks
from .real_rds import app, url

pytestmark = pytest.mark.slow
VOLUMES = {"uploads": {"x-quorate": {"storage": "efs"}}}


class Team:
    """Deploys an application on RDS and EFS, and imports into it."""

    def __init__(self, shop, rds, root):
        self.shop, self.rds, self.root = shop, rds, root
        self.uploads = root / "shop_uploads"
        self.uploads.mkdir()

    def deploy(self, **options):
        services = app(**options)
        services["web"]["volumes"] = ["uploads:/uploads"]
        self.shop.given(services, volumes=VOLUMES)

    def sql(self, statement, name="shop"):
        """Return the output, or the error."""
        result = self.rds.psql(url(name=name), statement)
        return (result.stdout + result.stderr).strip()

    def given(self, statement, name="shop"):
        result = self.rds.psql(url(name=name), statement)
        assert not result.returncode, result.stderr

    def dump(self, statements, *options, create=""):
        """Dump another database that has these statements."""
        self.given(f"CREATE DATABASE source {create}")
        self.given(statements, "source")
        address = self.rds._client(url(name="source"), "main")[-1]
        file = self.root / "source.dump"
        subprocess.run(["pg_dump", "-Fc", *options, "-f", file, address], env=self.rds._variables, check=True)
        self.given("DROP DATABASE source")
        return file

    def load(self, *arguments):
        return self.shop.run("data", "import", *arguments, "--yes", "--json")


def differences(result):
    return [entry["text"] for entry in result.document["differences"]]


@pytest.fixture
def team(shop, rds, tmp_path, monkeypatch):
    local_tasks(monkeypatch, rds, tmp_path)
    shop.table.write(FILE_SYSTEM_ITEM, document="fs-1.test")
    return Team(shop, rds, tmp_path)


def test_repeating_an_interrupted_restart_keeps_later_writes(team, site, monkeypatch):
    team.deploy()
    dump = team.dump("CREATE TABLE orders AS SELECT 1 AS id")

    def interrupt(*_):
        raise KeyboardInterrupt

    with monkeypatch.context() as patch:
        patch.setattr(StackChange, "follow_start", interrupt)
        assert team.load(dump).code == 130
    team.shop.sleep(60)
    assert site.responses() == {(200, "1")}
    team.given("INSERT INTO orders VALUES (2)")

    result = team.load(dump)

    assert (result.code, team.sql("SELECT count(*) FROM orders")) == (0, "2"), result.output


def test_an_export_with_an_index_on_an_unaccent_wrapper_can_be_imported(team):
    team.deploy()
    team.given("""CREATE EXTENSION unaccent;
        CREATE FUNCTION plain(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT unaccent($1)';
        CREATE TABLE people AS SELECT 'Ann'::text AS name;
        CREATE INDEX ON people (plain(name))""")
    team.shop.succeed("data", "export", "../export")
    team.given("DELETE FROM people")

    result = team.load("../export")

    assert team.sql("TABLE people") == "Ann", result.output
    assert differences(result) == ["rows: people 0 -> 1"]


def test_a_load_that_may_have_read_another_tenants_table_needs_allow(team):
    team.deploy()
    dump = team.dump("""CREATE SCHEMA acme; CREATE TABLE acme.orders AS SELECT 1 AS id;
        CREATE SCHEMA zeta; CREATE TABLE zeta.orders AS SELECT 2 AS id; SET search_path = zeta;
        CREATE FUNCTION public.report() RETURNS int LANGUAGE sql AS 'SELECT id FROM orders';
        CREATE MATERIALIZED VIEW summary AS SELECT public.report()""")

    result = team.load(dump)

    copy = result.document["copy"]
    assert (result.code, result.document["hazards"]) == (1, ["ambiguous-name"])
    assert "wide search path" in result.stderr and "report() mentions orders" in result.stderr
    assert "--allow ambiguous-name" in team.shop.run("data", "restore", copy, "--yes").stderr
    team.shop.succeed("data", "restore", copy, "--yes", "--allow=ambiguous-name")


def test_a_dump_of_one_schema_can_use_a_live_extension(team):
    team.deploy()
    team.given("CREATE EXTENSION citext")
    dump = team.dump("CREATE EXTENSION citext; CREATE TABLE users AS SELECT 'a'::citext", "--schema=public")

    result = team.load(dump)

    assert team.sql("TABLE users") == "a", result.output


def test_an_import_keeps_the_live_extensions(team):
    team.deploy()
    team.given("CREATE EXTENSION pg_trgm")
    dump = team.dump("CREATE EXTENSION pg_trgm; CREATE TABLE users AS SELECT 1", "--schema=public")

    result = team.load(dump)

    assert team.sql("SELECT similarity('a', 'a')") == "1", result.output
    assert team.sql("TABLE users") == "1"


def test_an_import_names_the_database_that_the_application_really_uses(team):
    """`rails db:prepare` and `prisma migrate` create the database of their URL."""
    team.deploy(address=url(name="shop_production"))
    team.given("CREATE DATABASE shop_production")
    team.given("CREATE TABLE orders (id int)", "shop_production")

    result = team.load(team.dump("CREATE TABLE orders AS SELECT 1 AS id"))

    assert "replaces the database shop. " in result.stderr
    assert "other databases are unchanged: shop_production" in result.stderr


def test_an_archive_with_another_top_directory_is_named(team):
    team.deploy()
    (team.uploads / "logo").write_text("old")
    (team.root / "media").mkdir()
    (team.root / "media/logo").write_text("new")
    with tarfile.open(team.root / "files.tgz", "w:gz") as archive:
        archive.add(team.root / "media", "media")

    result = team.load("../files.tgz", "--volume=uploads")

    assert differences(result) == ["files at the top: removes logo; adds media/"]


def test_an_import_names_a_change_of_collation(team):
    team.deploy()
    create = "TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'de'"

    result = team.load(team.dump("CREATE TABLE names AS VALUES ('a'), ('B')", create=create))

    assert "the source's locale is not applied: icu_locale de -> none" in differences(result)


def test_a_switch_that_the_server_refuses_leaves_the_old_data_serving(team, site):
    """Only a superuser can end a superuser's session, such as that of an extension's background worker."""
    team.deploy()
    dump = team.dump("CREATE TABLE orders AS SELECT 1")

    with team.rds.connect(url(user="rdsadmin"), "main"):
        result = team.load(dump)

    assert (result.code, site.responses()) == (1, {(200, "1")}), result.output


def test_a_copy_that_a_service_uses_is_not_deleted(team):
    team.deploy()
    team.given("CREATE TABLE orders AS SELECT 1")
    kept = team.load(team.dump("CREATE TABLE orders AS SELECT 2")).document["kept"]
    name = f"shop_quorate_{kept}"
    team.deploy(address=url(name=name))

    with team.rds.connect(url(name=name), "main"):
        result = team.shop.run("data", "delete", kept, "--yes")

    assert team.sql("TABLE orders", name) == "1", result.output
    assert "is in use" in result.stderr
    team.deploy()
    with team.rds.connect(url(name=name), "main"):
        assert "a session of shop" in team.shop.run("data", "delete", kept, "--yes").stderr
    team.shop.succeed("data", "restore", kept, "--check")


def test_stop_stops_an_application_whose_image_name_ends_in_postgresql(team):
    auth = {"image": "supertokens/supertokens-postgresql:9", "environment": {"DATABASE_URL": url()}}
    team.shop.given(app() | {"auth": auth})

    result = team.shop.succeed("stop")

    assert "auth None" not in team.shop.running(), result.output


def test_an_import_does_not_silently_lift_row_security(team):
    """A table's owner is exempt from its policies."""
    team.deploy()
    team.given("CREATE ROLE migrator ROLE shop")
    dump = team.dump("""GRANT ALL ON SCHEMA public TO migrator; SET ROLE migrator;
        CREATE TABLE notes AS SELECT generate_series(1, 2) AS tenant;
        ALTER TABLE notes ENABLE ROW LEVEL SECURITY;
        CREATE POLICY own ON notes USING (tenant = 1);
        GRANT SELECT ON notes TO shop""")
    team.given("DROP ROLE migrator")

    result = team.load(dump)

    assert (result.code, result.document["hazards"]) == (1, ["row-security"])
    assert "shop owns it instead of migrator" in result.stderr
    assert "does not exist" in team.sql("TABLE notes")
    assert "--allow row-security" in team.shop.run("data", "restore", result.document["copy"], "--yes").stderr


def test_a_source_without_tables_replaces_rows_only_with_allow(team):
    team.deploy()
    team.given("CREATE TABLE orders AS SELECT 1")
    dump = team.dump("SELECT")

    result = team.load(dump)

    assert (result.code, result.document["hazards"]) == (1, ["empty-source"])
    assert team.sql("TABLE orders") == "1"
    assert team.load(dump, "--allow=empty-source").code == 0
    assert "does not exist" in team.sql("TABLE orders")


def test_a_load_with_a_failed_index_can_be_opened_and_restored(team, monkeypatch):
    team.deploy()
    schema = """CREATE FUNCTION twice(int) RETURNS int IMMUTABLE RETURN 2 * $1;
        CREATE TABLE orders AS SELECT 1 AS id; CREATE INDEX doubled ON orders (twice(id))"""

    result = team.load(team.dump(schema, "--table=orders"))

    copy = result.document["copy"]
    assert (result.code, result.document["hazards"]) == (1, ["failed-objects"])
    assert "twice(integer) does not exist" in result.stderr and "CREATE INDEX doubled" in result.stderr
    assert f"`quorate exec db -- psql -U shop shop_quorate_{copy}`" in result.stderr
    team.given("UPDATE orders SET id = 2", f"shop_quorate_{copy}")
    monkeypatch.setattr("sys.stdin", SimpleNamespace(isatty=lambda: True, readline=lambda: "y"))
    team.shop.succeed("data", "restore", copy, "--allow=failed-objects")
    assert team.sql("TABLE orders") == "2"


def test_each_kind_of_difference_is_a_warning_and_no_large_table_is_scanned(team):
    team.deploy()
    team.given("""CREATE TABLE orders (id int PRIMARY KEY, day date); CREATE INDEX by_day ON orders (day);
        CREATE VIEW recent AS TABLE orders; CREATE TABLE "it's" AS SELECT 1;
        CREATE TABLE events AS SELECT repeat('x', 1000) FROM generate_series(1, 10000);
        ALTER DATABASE shop SET work_mem = '8MB'; ALTER DATABASE shop SET search_path = "$user", public""")
    team.given("ANALYZE events")  # Without an estimate, it would be counted.
    dump = team.dump("""CREATE EXTENSION citext; CREATE TABLE orders AS SELECT 1::bigint AS id;
        ALTER DATABASE source SET work_mem = '9MB';
        ALTER DATABASE source SET search_path = "$user", public""")

    result = team.load(dump)

    assert result.code == 0 and "warning: the new data of database db differs" in result.stderr
    assert differences(result) == [
        "tables: removes events (about 10,000 rows), it's (1 row)",
        "rows: orders 0 -> 1",
        "views: removes recent",
        "columns: removes orders.day; changes orders.id",
        "constraints: removes orders.orders_pkey",
        "indexes: removes orders.by_day",
        "extensions: adds citext",
        "the source's settings are not applied: work_mem",
    ]
    scans = "SELECT seq_scan FROM pg_stat_user_tables WHERE relname = 'events'"
    assert team.sql(scans, f"shop_quorate_{result.document['kept']}") == "0"
