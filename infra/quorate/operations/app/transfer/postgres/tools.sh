#!/bin/bash
# Runs one of these functions, or any command, with the application's login. It must work with BusyBox.
# shellcheck disable=SC2317,SC2119,SC2120 # The last line calls the functions.
set -eo pipefail

if [ -n "$QUORATE_CONTAINER" ]; then # For RDS, setup.sh has set the login.
    for name in POSTGRES_USER POSTGRES_PASSWORD POSTGRES_DB; do
        file=${name}_FILE
        [ -z "${!file}" ] || export "$name=$(<"${!file}")"
    done
    export PGUSER=${POSTGRES_USER:-postgres} PGPASSWORD=${POSTGRES_PASSWORD%%[$'\r\n']*}
    export PGDATABASE=${POSTGRES_DB:-$PGUSER}
fi
unset PGCLIENTENCODING
export LC_ALL=C PGCONNECT_TIMEOUT=10 PGAPPNAME=quorate
export PGOPTIONS="$PGOPTIONS -c statement_timeout=0 -c lock_timeout=0 -c default_transaction_read_only=off \
    -c standard_conforming_strings=on -c client_min_messages=warning"

live_name() { printf %s "$PGDATABASE"; }

using() { # DATABASE COMMAND...
    export PGDATABASE=$1
    "${@:2}"
}

sql() { PGCLIENTENCODING=UTF8 psql -XAtqw -v ON_ERROR_STOP=1 -v SHOW_CONTEXT=never "$@"; }

beside() { # SQL COMMAND...: runs SQL in a second session, until the command has ended.
    PGCLIENTENCODING=UTF8 psql -XAtqw -v VERBOSITY=terse <<<"$1" >/dev/null &
    session=$!
    trap 'kill "$session" 2>/dev/null || true; wait' EXIT
    ("${@:2}")
}

elsewhere() ( # COMMAND...: reads another server's variables from standard input.
    unset "${!PG@}"
    export PGCONNECT_TIMEOUT=10 PGAPPNAME=quorate
    while IFS= read -r -d '' variable; do
        export "${variable?}"
    done
    "$@"
)

unzipped() { gzip -dc | "$@"; }

load_script() { sql >/dev/null; }

load_archive() { # Prints the archive's schema, which has the owners, grants and settings that were left out.
    work=$(mktemp -d 2>/dev/null || mktemp -d -p /dev/shm)
    trap 'rm -rf "$work"' EXIT
    # Only the archive's start is stored, until it includes the table of contents.
    local blocks=4
    while true; do
        dd bs=65536 count="$blocks" of="$work/part" 2>/dev/null
        cat "$work/part" >>"$work/start"
        if pg_restore -Fc --list "$work/start" >"$work/all" 2>"$work/error"; then
            break
        elif [ ! -s "$work/part" ] || ! grep -q 'end of file' "$work/error"; then
            cat "$work/error" >&2
            exit 1
        fi
        blocks=$((blocks * 2))
    done
    # A new database has the schema `public`, and only a superuser may comment on most extensions.
    grep -Eva '^[0-9]+; [0-9]+ [0-9]+ (SCHEMA - public|COMMENT - (EXTENSION|SCHEMA public)) ' "$work/all" >"$work/list"
    cat "$work/start" - | {
        pg_restore -Fc -w --exit-on-error --no-owner --no-acl --no-tablespaces --no-subscriptions \
            --use-list="$work/list" --dbname=application_name=quorate
        cat >/dev/null
    }
    pg_restore --schema-only --create --no-subscriptions --file=- "$work/start"
}

load_server() { elsewhere pg_dump -w -Fc -Z0 --no-subscriptions | load_archive; }

"$@"
