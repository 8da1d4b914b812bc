#!/bin/sh
# Commit one entry every second and log how many there are. Each attempt reconnects, because the database moves.
PGPASSWORD=$(cat /run/secrets/postgres-password)
export PGPASSWORD

while sleep 1; do
    count=$(psql --quiet --tuples-only --no-align --set=ON_ERROR_STOP=1 <<'SQL'
SET client_min_messages = warning;
CREATE TABLE IF NOT EXISTS entries (at timestamptz NOT NULL DEFAULT now());
INSERT INTO entries DEFAULT VALUES;
SELECT count(*) FROM entries;
SQL
    ) && echo "$count entries"
done
