-- Lists the objects whose meaning search_path.sql may have changed. pg_dump does not qualify a built-in name,
-- and an overload for exact types wins over a polymorphic function or operator.
SET search_path = '';
WITH callable (catalog, id, name, is_built_in, types) AS (
    SELECT tableoid, oid, proname, pronamespace = 'pg_catalog'::regnamespace, proargtypes::oid[] FROM pg_proc
    UNION ALL
    SELECT tableoid, oid, oprname, oprnamespace = 'pg_catalog'::regnamespace, ARRAY[oprleft, oprright] FROM pg_operator
)
SELECT DISTINCT pg_describe_object(classid, objid, objsubid) || ' uses ' || pg_describe_object(catalog, id, 0)
FROM callable JOIN pg_depend ON (refclassid, refobjid) = (catalog, id)
WHERE NOT is_built_in
    AND classid = ANY ('{pg_attrdef, pg_class, pg_constraint, pg_policy, pg_proc, pg_rewrite, pg_trigger}'::regclass[])
    AND (classid, objid) NOT IN (SELECT classid, objid FROM pg_depend WHERE deptype = 'e')
    -- An overload for an extension's type, such as citext, is as old as that type.
    AND NOT types && ARRAY(SELECT objid FROM pg_depend WHERE deptype = 'e' AND classid = 'pg_type'::regclass)
    AND name IN (
        SELECT name FROM callable WHERE is_built_in AND types && ARRAY(SELECT oid FROM pg_type WHERE typtype = 'p'))
ORDER BY 1;
