"""Draw a database from a seed. Like most applications' functions, its functions name no schemas."""

import random
from dataclasses import dataclass

SCHEMAS = ["public", "app", '"Año 2"']
PATH = ", ".join(SCHEMAS)
TENANTS = ["acme", "mid", "zeta"]
# An object that uses a built-in name, and an overload that would change its result.
OVERLOADS = [
    ("ARRAY[id, NULL] @> '{1}'", "CREATE EXTENSION intarray SCHEMA {schema}"),
    ("to_jsonb(table_0)", "CREATE FUNCTION {schema}.to_jsonb(table_0) RETURNS jsonb RETURN '1'::jsonb"),
    ("concat(body, NULL::text)", "CREATE FUNCTION {schema}.concat(text, text) RETURNS text RETURN $1 || $2"),
]
EXPRESSIONS = {
    "unaccent": "unaccent($1)",
    "citext": "lower($1::citext)",
    "fuzzystrmatch": "soundex($1)",
    "hstore": "hstore($1, $1) -> $1",
    "pgcrypto": "encode(digest($1, 'sha1'), 'hex')",
}
TEXTS = ["Zoë", "", "it's;\n\\.\n", "\\connect old", ":quorate_extensions", "quorate: loaded", "a\tb\r\n"]
PARTITIONS = {
    "RANGE": ["FOR VALUES FROM (0) TO (3)", "DEFAULT"],
    "LIST": ["FOR VALUES IN (1, 2)", "DEFAULT"],
    "HASH": [f"FOR VALUES WITH (MODULUS 2, REMAINDER {rest})" for rest in range(2)],
}
FEATURES = [
    "CREATE INDEX ON {table} ({function}(body))",
    "CREATE INDEX ON {table} (id) WHERE {function}(body) <> ''",
    "CREATE STATISTICS {schema}.{name} ON ({function}(body)) FROM {table}",
    "ALTER TABLE {table} ADD CHECK ({function}(body) <> 'never')",
    "ALTER TABLE {table} ADD {name} text GENERATED ALWAYS AS ({function}(body)) STORED",
    "ALTER TABLE {table} ADD {name} int DEFAULT 1 REFERENCES table_0",
    "CREATE DOMAIN {schema}.{name} text CHECK ({function}(VALUE) <> 'never');"
    "ALTER TABLE {table} ADD {name} {name} DEFAULT 'a'",
    "CREATE VIEW {schema}.{name} AS SELECT id, {function}(body) FROM {table} GROUP BY id",
    "CREATE MATERIALIZED VIEW {schema}.{name} AS SELECT {function}(body) FROM {table}",
    "ALTER TABLE {table} ENABLE ROW LEVEL SECURITY; GRANT SELECT ON {table} TO reader;"
    "CREATE POLICY {name} ON {table} TO reader USING ({function}(body) = current_user)",
    "CREATE FUNCTION {schema}.{name}() RETURNS int BEGIN ATOMIC DELETE FROM {table}; SELECT 1; END",
    'CREATE FUNCTION {schema}.{name}("begin" text) RETURNS text RETURN {function}("begin")',
    "CREATE RULE {name} AS ON UPDATE TO {table} DO ALSO (SELECT 1; SELECT 2)",
    "COMMENT ON TABLE {table} IS $${text}$$",
    "SELECT lo_from_bytea(0, convert_to($${text}$$, 'UTF8'))",
]


@dataclass(frozen=True)
class DrawnSchema:
    statements: str
    needs_path: bool
    """Whether a function that runs during the load relies on its caller's search path."""
    has_overloads: bool
    shares_a_function: bool
    """Whether such a function reads a table that each tenant has."""


def drawn_schema(seed, version):
    """Eight consecutive seeds have every combination of the properties."""
    needs_path = bool(seed & 1)
    has_overloads = bool(seed & 2)
    shares_a_function = needs_path and bool(seed & 4)
    draw = random.Random(seed)
    statements = [f"CREATE SCHEMA {schema}" for schema in SCHEMAS[1:]]
    statements.append(f"SET search_path = {PATH}")
    for number, extension in enumerate(draw.sample(sorted(EXPRESSIONS), 3)):
        statements += [
            f"CREATE EXTENSION {extension} SCHEMA {draw.choice(SCHEMAS)}",
            _function(draw, f"inner_{number}", EXPRESSIONS[extension]),
            _function(draw, f"outer_{number}", f"inner_{number}($1)"),
            *_table(draw, f"table_{number}", SCHEMAS[number]),
        ]
        # PostgreSQL 17 builds indexes and materialized views with a fixed search path.
        if version >= 17 or not needs_path:
            statements.append(f"ALTER FUNCTION outer_{number} SET search_path FROM CURRENT")
    if needs_path:
        statements.append(_function(draw, "checked", "inner_0($1)"))
        statements.append("ALTER TABLE table_0 ADD CHECK (checked(body) <> 'never')")
    for number, feature in enumerate(draw.sample(FEATURES * 2, 20)):
        statement = feature.format(
            name=f"object_{number}",
            schema=draw.choice(SCHEMAS),
            table=f"table_{draw.randrange(3)}",
            function=f"outer_{draw.randrange(3)}",
            text=draw.choice(TEXTS),
        )
        statements.append(statement)
    if has_overloads:
        statements += _overloads(draw)
    statements += _tenants(draw, shares_a_function)
    return DrawnSchema(";\n".join(statements), needs_path, has_overloads, shares_a_function)


def _overloads(draw):
    yield "CREATE SCHEMA api"
    for number, (expression, overload) in enumerate(draw.sample(OVERLOADS, 2)):
        yield f"CREATE VIEW built_in_{number} AS SELECT {expression} FROM table_0"
        yield overload.format(schema=draw.choice(["api", *SCHEMAS]))


def _tenants(draw, shares_a_function):
    for tenant in draw.sample(TENANTS, 2):
        function = "public.report" if shares_a_function else f"{tenant}.report_of_{tenant}"
        path = "" if shares_a_function else "SET search_path FROM CURRENT"
        yield f"""CREATE SCHEMA {tenant}; SET search_path = {tenant};
            CREATE TABLE orders AS SELECT '{tenant}' AS item;
            CREATE OR REPLACE FUNCTION {function}() RETURNS text IMMUTABLE {path}
                LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT item FROM orders); END';
            CREATE TABLE summary (id int, item text GENERATED ALWAYS AS ({function}()) STORED);
            INSERT INTO summary VALUES (1)"""


def _function(draw, name, expression):
    body = draw.choice([f"sql AS $$SELECT {expression}$$", f"plpgsql AS $$BEGIN RETURN {expression}; END$$"])
    return f"CREATE FUNCTION {draw.choice(SCHEMAS)}.{name}(text) RETURNS text IMMUTABLE LANGUAGE {body}"


def _table(draw, name, schema):
    create = f"CREATE TABLE {schema}.{name} (id serial PRIMARY KEY, body text)"
    if method := draw.choice([None, None, *PARTITIONS]):
        yield f"{create} PARTITION BY {method} (id)"
        for number, bounds in enumerate(PARTITIONS[method]):
            yield f"CREATE TABLE {draw.choice(SCHEMAS)}.{name}_{number} PARTITION OF {name} {bounds}"
    else:
        yield create
    for text in draw.sample(TEXTS, 5):
        yield f"INSERT INTO {name} (body) VALUES ($${text}$$)"
