-- Describes the current database. Each line is a JSON array: a kind, a table or '', a name and a value.
SET lock_timeout = '10s';
SET jit = off;

SELECT $$
    SELECT pg_class.*, pg_class.oid AS id, concat_ws('.', nullif(nspname, 'public'), relname) AS name, nspname
    FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace
    WHERE relkind IN ('r', 'p', 'f', 'v', 'm') AND nspname !~ '^(pg_|information_schema$)'
        AND pg_class.oid NOT IN (SELECT objid FROM pg_depend WHERE deptype = 'e' AND classid = 'pg_class'::regclass)
$$ AS own \gset

-- Rows are counted only in the smallest tables, and where the server's two estimates disagree.
-- Each table has its own statement, so that locks do not add up.
SELECT format($$SELECT json_build_array('tables', '', %L, json_build_array(%s, %L::bool, %L, %L::bool, %L::bool))$$,
    name,
    CASE WHEN bytes = 0 THEN '0'
        WHEN is_counted THEN format('(SELECT count(*) FROM ONLY %I.%I)', nspname, relname)
        WHEN is_measured AND pg_stat_get_live_tuples(id) > 0 THEN pg_stat_get_live_tuples(id)::text
        ELSE greatest(pg_stat_get_live_tuples(id), reltuples::bigint, 1)::text END,
    bytes = 0 OR is_counted, pg_get_userbyid(relowner), relrowsecurity, relforcerowsecurity)
FROM (
    SELECT *, (bytes <= 8 * 2 ^ 20 AND sum(bytes) OVER (ORDER BY bytes, name) <= 128 * 2 ^ 20
            OR abs(pg_stat_get_live_tuples(id) - reltuples) > reltuples / 10)
        AND has_schema_privilege(relnamespace, 'USAGE') AND has_table_privilege(id, 'SELECT')
        AND NOT row_security_active(id) AS is_counted,
        -- A crash or a restore resets the server's counter, which then has only the later rows.
        coalesce(pg_stat_get_last_analyze_time(id), pg_stat_get_last_autoanalyze_time(id),
            pg_stat_get_last_vacuum_time(id), pg_stat_get_last_autovacuum_time(id)) IS NOT NULL AS is_measured
    FROM (:own) AS own, pg_relation_size(id) AS bytes WHERE relkind IN ('r', 'p', 'f')
) AS tables \gexec

-- Expressions are not compared, because a dump and a load can change their text.
SET search_path = '';
WITH own AS (:own)
SELECT json_build_array('views', '', name, relkind) FROM own WHERE relkind IN ('v', 'm')
UNION ALL
SELECT json_build_array('columns', name, attname, concat(format_type(atttypid, atttypmod), attnotnull))
FROM own JOIN pg_attribute ON attrelid = id WHERE attnum > 0 AND NOT attisdropped
UNION ALL
SELECT json_build_array('constraints', name, conname,
    CASE WHEN contype IN ('p', 'u', 'f') THEN pg_get_constraintdef(pg_constraint.oid) END)
FROM own JOIN pg_constraint ON conrelid = id WHERE contype <> 'n'
UNION ALL
SELECT json_build_array('indexes', name, (SELECT relname FROM pg_class WHERE oid = indexrelid),
    concat(indisunique, indisvalid, CASE WHEN indexprs IS NULL AND indpred IS NULL THEN pg_get_indexdef(indexrelid) END))
FROM own JOIN pg_index ON indrelid = id
WHERE indexrelid NOT IN (SELECT conindid FROM pg_constraint WHERE contype IN ('p', 'u', 'x'))
UNION ALL
SELECT json_build_array('policies', name, polname, concat(polcmd, polpermissive))
FROM own JOIN pg_policy ON polrelid = id;

SELECT json_build_array('extensions', '', extname, concat(extversion, extnamespace::regnamespace)) FROM pg_extension;

SELECT json_build_array('settings', '', lower(key), json_agg(substr(setting, length(key) + 2) ORDER BY setrole))
FROM pg_db_role_setting JOIN pg_database ON pg_database.oid = setdatabase,
    unnest(setconfig) AS setting, split_part(setting, '=', 1) AS key
WHERE datname = current_database() GROUP BY lower(key);

-- The row is read as JSON, because its columns differ between versions.
SELECT json_build_array('locale', '', key, value)
FROM pg_database, to_jsonb(pg_database) AS fields, LATERAL (VALUES
    ('encoding', pg_encoding_to_char(encoding)::text),
    ('lc_collate', datcollate::text),
    ('lc_ctype', datctype::text),
    (CASE fields->>'datlocprovider' WHEN 'b' THEN 'builtin_locale' ELSE 'icu_locale' END,
        coalesce(fields->>'datlocale', fields->>'daticulocale'))
) AS options (key, value)
WHERE datname = current_database() AND value IS NOT NULL;
