-- Defines, for this session, the bytes that a load may still use. The rest is reserved for the live database.
-- `allocated` is the storage of an RDS instance, or 0 for a container. The result is NULL if it is unknown.
CREATE TEMPORARY TABLE df (line text);

CREATE FUNCTION pg_temp.spare_bytes(allocated bigint) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    gib CONSTANT bigint := 2 ^ 30;
    used bigint;
    kib bigint[];
BEGIN
    IF allocated = 0 THEN
        TRUNCATE df;
        COPY df FROM PROGRAM 'df -Pk base';
        SELECT regexp_match(string_agg(line, ' '), '(\d+) +\d+ +(\d+) +\d+%') INTO kib FROM df;
        RETURN kib[2] * 1024 - least(gib, kib[1] * 1024 / 5);
    END IF;
    SELECT sum(pg_database_size(oid)) INTO used FROM pg_database WHERE has_database_privilege(oid, 'CONNECT');
    BEGIN
        used := used + (SELECT sum(size) FROM pg_ls_waldir()) + (SELECT coalesce(sum(size), 0) FROM pg_ls_tmpdir());
    EXCEPTION WHEN insufficient_privilege THEN
        used := used + 2 * pg_size_bytes(current_setting('max_wal_size'));
    END;
    -- SQL cannot see the server's logs or the file system's own blocks.
    RETURN allocated * 0.95 - used - gib;
EXCEPTION WHEN insufficient_privilege THEN
    RETURN NULL;
END $$;
