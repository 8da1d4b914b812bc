-- Lists the names that several schemas have, and the strings of SQL that depend on the search path.
SET search_path = '';
WITH member AS (SELECT classid, objid FROM pg_depend WHERE deptype = 'e'),
named (kind, name, namespace, is_own) AS (
    SELECT 'function', proname, pronamespace, (tableoid, oid) NOT IN (TABLE member) FROM pg_proc
    UNION ALL
    SELECT 'type', relname, relnamespace, true FROM pg_class WHERE relkind NOT IN ('i', 'I')
    UNION ALL
    SELECT 'type', typname, typnamespace, true FROM pg_type WHERE typname !~ '^_'
    UNION ALL
    SELECT concat_ws(' ', 'operator', oprleft, oprright), oprname, oprnamespace, true FROM pg_operator
    UNION ALL
    SELECT 'text search', cfgname, cfgnamespace, true FROM pg_ts_config
    UNION ALL
    SELECT 'dictionary', dictname, dictnamespace, true FROM pg_ts_dict
    UNION ALL
    SELECT 'collation', collname, collnamespace, true FROM pg_collation
),
shared AS (
    SELECT name FROM named JOIN pg_namespace ON pg_namespace.oid = namespace
    WHERE nspname !~ '^(pg_|information_schema$)'
    GROUP BY kind, name
    -- Of the built-in objects, only a function can lose to another. An extension's overloads are meant to win.
    HAVING count(DISTINCT namespace) > 1 OR kind = 'function' AND bool_or(is_own)
        AND name IN (SELECT proname FROM pg_proc WHERE pronamespace = 'pg_catalog'::regnamespace)
),
bodies (name, namespace, body) AS (
    SELECT pg_proc.oid::regprocedure::text, pronamespace, prosrc
    FROM pg_proc JOIN pg_language ON pg_language.oid = prolang
    WHERE lanname NOT IN ('c', 'internal') AND (pg_proc.tableoid, pg_proc.oid) NOT IN (TABLE member)
        AND NOT EXISTS (SELECT FROM unnest(proconfig) AS setting WHERE setting LIKE 'search_path=%')
        AND prorettype <> 'trigger'::regtype -- Triggers are created after the rows.
    UNION ALL
    -- A view can pass a query to a function such as ts_stat or crosstab.
    SELECT oid::regclass::text, relnamespace, string_agg(literal[1], ' ')
    FROM pg_class, regexp_matches(pg_get_viewdef(oid), $$'(?:[^']|'')*'$$, 'g') AS literal
    WHERE relkind IN ('m', 'v') AND relnamespace <> ALL ('{pg_catalog, information_schema}'::regnamespace[])
        AND (tableoid, oid) NOT IN (TABLE member) AND literal[1] ~* '\m(select|table)\s'
    GROUP BY oid, relnamespace
)
SELECT json_build_object('names', (SELECT json_agg(DISTINCT name) FROM shared), 'functions',
    json_agg(json_build_array(name, body) ORDER BY name))
FROM bodies JOIN pg_namespace ON pg_namespace.oid = namespace WHERE nspname !~ '^(pg_|information_schema$)';
