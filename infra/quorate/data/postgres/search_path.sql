-- Sets the wide search path. It lets functions find each other, which pg_dump's empty path prevents.
-- The live database's path comes first. Another schema is left out if that would choose between two functions.
DO $$ BEGIN
    SET LOCAL search_path = pg_catalog;
    PERFORM set_config('search_path', concat_ws(', ',
        'pg_catalog', nullif(current_setting('quorate.search_path', true), ''), 'public',
        string_agg(quote_ident(nspname), ', ' ORDER BY nspname)), false)
    FROM pg_namespace
    WHERE nspname !~ '^(pg_|information_schema$)' AND oid NOT IN (
        SELECT unnest(array_agg(pronamespace)) FROM pg_proc
        WHERE pronamespace::regnamespace::text NOT IN ('pg_catalog', 'public') AND prorettype <> 'trigger'::regtype
        GROUP BY proname, proargtypes HAVING count(*) > 1);
END $$;
