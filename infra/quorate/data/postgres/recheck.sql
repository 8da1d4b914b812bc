-- Computes stored values again with other search paths. It follows the prelude of psql_input.py.
-- Each line is a JSON array: a generated column or materialized view, its relation, and the path that changes it.
:quorate_wide_path
SELECT current_setting('search_path') AS wide_path \gset
SET search_path = '';
SET row_security = off; -- A policy then raises an error, instead of hiding rows.

-- The temporary objects must fire none of the dump's event triggers. The transaction is rolled back.
BEGIN;
SELECT format('ALTER EVENT TRIGGER %I DISABLE', evtname) FROM pg_event_trigger
WHERE pg_has_role(evtowner, 'USAGE') \gexec
SELECT format('ALTER TABLE %s NO FORCE ROW LEVEL SECURITY', oid::regclass) FROM pg_class
WHERE relforcerowsecurity AND pg_has_role(relowner, 'USAGE') \gexec

CREATE FUNCTION pg_temp.digest(view text, path text) RETURNS text SET search_path = '' LANGUAGE plpgsql AS $$
DECLARE
    digest text;
BEGIN
    PERFORM setseed(0), set_config('search_path', path, true);
    EXECUTE 'TABLE pg_temp.' OPERATOR(pg_catalog.||) view INTO digest;
    RETURN digest;
END $$;

-- Returns NULL after an error.
CREATE FUNCTION pg_temp.differs(stored text, computed text, path text) RETURNS bool LANGUAGE plpgsql AS $$
DECLARE
    definition text := 'CREATE OR REPLACE TEMP VIEW %I AS
        SELECT concat(sum(hashtextextended(ROW(v.*)::text COLLATE "C", 0))) FROM (%s) v';
    digest text;
BEGIN
    -- A view binds its own names now, so that the path affects only the bodies of functions.
    EXECUTE format(definition, 'quorate_stored', stored);
    EXECUTE format(definition, 'quorate_computed', computed);
    SET LOCAL transaction_read_only = on;
    digest := pg_temp.digest('quorate_computed', path);
    IF digest = pg_temp.digest('quorate_stored', path) THEN
        RETURN false;
    ELSIF pg_temp.digest('quorate_stored', path) <> pg_temp.digest('quorate_stored', '') THEN
        RETURN NULL; -- The text of a regclass depends on the path.
    END IF;
    -- now() and random() repeat here. Any other volatile result differs between two runs with the same path.
    RETURN digest <> pg_temp.digest('quorate_computed', '') AND digest = pg_temp.digest('quorate_computed', path);
EXCEPTION WHEN OTHERS THEN
    RETURN NULL;
END $$;

WITH RECURSIVE caller (classid, objid) AS (
    SELECT tableoid, oid FROM (:path_functions) AS functions
    UNION
    SELECT CASE WHEN ev_class IS NULL THEN d.classid ELSE 'pg_class'::regclass::oid END, coalesce(ev_class, d.objid)
    FROM caller JOIN pg_depend d ON (refclassid, refobjid) = (caller.classid, caller.objid)
        LEFT JOIN pg_rewrite r ON (r.tableoid, r.oid) = (d.classid, d.objid)
    WHERE d.classid = ANY ('{pg_operator, pg_proc, pg_rewrite}'::regclass[])
),
checks (name, relation, stored, computed, mismatch) AS (
    SELECT format('%s.%I', adrelid::regclass, attname), adrelid::regclass::text,
        format('SELECT ctid, %I FROM ONLY %s', attname, adrelid::regclass),
        format('SELECT ctid, (%s)::%s FROM ONLY %s',
            pg_get_expr(adbin, adrelid), format_type(atttypid, atttypmod), adrelid::regclass),
        'application'
    FROM pg_attrdef a JOIN pg_attribute ON (attrelid, attnum) = (adrelid, adnum) JOIN pg_class c ON c.oid = adrelid
    WHERE attgenerated = 's' AND relkind = 'r' AND EXISTS (
        SELECT FROM pg_depend WHERE (refclassid, refobjid) IN (TABLE caller)
            -- Before PostgreSQL 15, the column has the dependencies of its expression.
            AND (classid, objid, objsubid) IN ((a.tableoid, a.oid, 0), (c.tableoid, c.oid, attnum)))
    UNION ALL
    SELECT oid::regclass::text, oid::regclass::text,
        format('TABLE %s', oid::regclass), rtrim(pg_get_viewdef(oid), ';'),
        -- PostgreSQL 17 and later refresh with a fixed path, so another load would store the same rows.
        CASE WHEN current_setting('server_version_num')::int < 170000 THEN 'application' ELSE 'other' END
    FROM pg_class WHERE relkind = 'm' AND relispopulated AND (tableoid, oid) IN (TABLE caller)
)
SELECT format($$SELECT json_build_array(%1$L, %6$L,
        CASE pg_temp.differs(%2$L, %3$L, current_setting('quorate.search_path'))
        WHEN true THEN %4$L
        WHEN false THEN CASE WHEN pg_temp.differs(%2$L, %3$L, %5$L) THEN 'other' ELSE 'same' END
        ELSE 'unknown' END)$$,
    name, stored, computed, mismatch, :'wide_path', relation)
FROM checks ORDER BY name \gexec
ROLLBACK;
