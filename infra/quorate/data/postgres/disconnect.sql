-- Keeps ending the sessions in :first and :second. A client can reconnect until a rename has locked its database.
SELECT pg_terminate_backend(pid)
FROM pg_stat_activity JOIN pg_roles ON pg_roles.oid = usesysid
WHERE datname IN (:'first', :'second') AND (NOT rolsuper OR current_setting('is_superuser')::bool)
\watch 0.1
