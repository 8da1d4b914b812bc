-- Adds the live database's extensions that the dump has not created, and their schemas.
-- The dump may not need one that fails, so that is only a warning.
DO $$
DECLARE
    live record;
BEGIN
    FOR live IN
        SELECT * FROM json_to_recordset(current_setting('quorate.extensions')::json) AS _ (name text, schema text)
        WHERE name NOT IN (SELECT extname FROM pg_extension)
    LOOP
        BEGIN
            IF NOT EXISTS (SELECT FROM pg_namespace WHERE nspname = live.schema) THEN
                EXECUTE format('CREATE SCHEMA %I', live.schema);
            END IF;
            EXECUTE format('CREATE EXTENSION %I SCHEMA %I', live.name, live.schema);
        EXCEPTION WHEN OTHERS THEN
            RAISE INFO 'quorate: the live extension % cannot be created in the copy: %', live.name, SQLERRM;
        END;
    END LOOP;
END $$;
