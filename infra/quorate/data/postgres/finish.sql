-- Gives the loaded database :new the settings of :live, and its final name :copy.
BEGIN;
SET LOCAL synchronous_commit = on;
SELECT format('ALTER %s DATABASE %I SET %I = %s',
    CASE WHEN setrole <> 0 THEN format('ROLE %s IN', setrole::regrole) END, :'new', key,
    -- The elements of these lists are quoted already.
    CASE WHEN key ~ '^(search_path|temp_tablespaces|\w+_preload_libraries)$' AND value <> ''
        THEN regexp_replace(value, '(^|, )""(?=,|$)', '\1''''', 'g')
        ELSE quote_literal(value) END)
FROM pg_db_role_setting JOIN pg_database ON pg_database.oid = setdatabase,
    unnest(setconfig) AS setting, split_part(setting, '=', 1) AS key, substr(setting, length(key) + 2) AS value
WHERE datname = :'live' \gexec

SELECT format('ALTER DATABASE %I CONNECTION LIMIT %s', :'new', datconnlimit),
    format('COMMENT ON DATABASE %I IS %L', :'new', shobj_description(oid, 'pg_database'))
FROM pg_database WHERE datname = :'live' \gexec

ALTER DATABASE :"new" RENAME TO :"copy";
COMMIT;
