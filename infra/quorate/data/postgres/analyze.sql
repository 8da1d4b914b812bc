-- Without statistics, the first queries after the switch can take minutes.
-- The session first reports the rows that it has inserted. Otherwise, they are added to the count of ANALYZE.
DO $$ BEGIN
    IF current_setting('server_version_num')::int >= 150000 THEN
        PERFORM pg_stat_force_next_flush();
    ELSE
        PERFORM pg_sleep(0.6); -- Earlier versions report at most every 500 ms.
    END IF;
END $$;
ANALYZE;
