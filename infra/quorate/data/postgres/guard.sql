-- Follows space.sql. Reports the size of :new, and ends its load if the space is used up or cannot be measured.
CREATE FUNCTION pg_temp.require_space(allocated bigint, loading name) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    IF pg_temp.spare_bytes(allocated) < 0 THEN
        RAISE 'quorate: no space';
    END IF;
    RAISE INFO 'quorate: size %', pg_database_size(loading);
END $$;

SELECT pg_temp.require_space(:allocated, :'new') \watch 0.5

ALTER DATABASE :"new" ALLOW_CONNECTIONS false;
SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = :'new' AND usename = session_user \watch 0.5
