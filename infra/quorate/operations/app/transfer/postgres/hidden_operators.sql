-- Lists the stored values that the dump's empty search path may have changed without an error.
-- A function that cannot see the operators of a type such as citext uses those of a built-in type instead.
SET search_path = '';
SELECT DISTINCT pg_describe_object(classid, objid, objsubid) || ' calls ' || pg_proc.oid::regprocedure
FROM pg_depend JOIN pg_proc ON (refclassid, refobjid) = (pg_proc.tableoid, pg_proc.oid)
WHERE probin IS NULL AND prosrc <> ''
    AND NOT EXISTS (SELECT FROM unnest(proconfig) AS setting WHERE setting LIKE 'search_path=%')
    AND pg_proc.oid NOT IN (SELECT objid FROM pg_depend WHERE deptype = 'e' AND classid = 'pg_proc'::regclass)
    AND proargtypes::oid[] && ARRAY(
        SELECT castsource FROM pg_cast JOIN pg_operator ON oprleft = castsource
        WHERE castcontext = 'i' AND oprnamespace <> 'pg_catalog'::regnamespace
            AND castsource NOT IN (SELECT oid FROM pg_type WHERE typnamespace = 'pg_catalog'::regnamespace))
    AND (classid = ANY ('{pg_attrdef, pg_class}'::regclass[]) OR classid = 'pg_rewrite'::regclass
        AND objid IN (SELECT r.oid FROM pg_rewrite r JOIN pg_class c ON c.oid = ev_class WHERE relkind = 'm'))
ORDER BY 1;
