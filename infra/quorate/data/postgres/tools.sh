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

session_sql() { # PRELUDE COMMAND...: prints a load's whole input. psql_input.py describes it.
    # A dump of INSERTs would wait for the disk after each row.
    printf '%s\n' "$1" 'SET synchronous_commit = off;'
    "${@:2}"
    printf '%s\n' '\set ON_ERROR_STOP 0' 'SET client_min_messages = error;' :quorate_wide_path :quorate_analyze
    # DISCARD fails in an open transaction. One synchronous write makes all earlier ones durable.
    printf '%s\n' '\set ON_ERROR_STOP 1' 'DISCARD ALL;' 'SET synchronous_commit = on;' \
        'SELECT lo_unlink(lo_create(0));' '\echo quorate: loaded'
}

load_script() { # PRELUDE COMMAND...: runs the SQL that COMMAND prints, and prints the failed statements.
    session_sql "$@" | sql -v ECHO=errors -v VERBOSITY=verbose --output=/dev/null --file=- 2>&1
}

section_sql() { # SECTION LIST [ARCHIVE]
    pg_restore -Fc --no-owner --no-acl --no-tablespaces --no-subscriptions --file=- \
        --section="$1" --use-list="$2" "${@:3}" | {
        while IFS= read -r line; do # Only the header is edited.
            case $line in
            "SELECT pg_catalog.set_config('search_path'"*) printf '%s\n' "$line" :quorate_load_path ;;
            'SET transaction_timeout'*) ;;
            *) printf '%s\n' "$line" ;;
            esac
            [[ $line != 'SET check_function_bodies'* ]] || break
        done
        cat
    }
}

# psql takes the name `begin` in a function for the start of a block, and then holds back all later statements.
# This prints the IDs of the entries that may have that name. pg_dump writes keywords in uppercase.
entries_with_begin() { # SECTION LIST ARCHIVE
    local line id=
    pg_restore -Fc --verbose --file=- --section="$1" --use-list="$2" "$3" 2>/dev/null |
        { grep -Ea '^-- TOC entry |^    AS [$]|(^|[^[:alnum:]_])begin([^[:alnum:]_]|$)' || true; } |
        while IFS= read -r line; do
            if [[ $line =~ ^--\ TOC\ entry\ ([0-9]+)\ \(class\ 1255\  ]]; then
                id=${BASH_REMATCH[1]}
            elif [[ $line == '-- TOC entry '* || $line == '    AS $'* ]]; then # psql skips a body in quotes.
                id=
            elif [ -n "$id" ]; then
                echo "$id"
                id=
            fi
        done
}

schema_sql() { # SECTION LIST ARCHIVE: makes psql send each of those entries, with `\g`.
    local ids id line first=1
    ids=$(entries_with_begin "$@")
    for id in $ids; do
        line=$(grep -na "^$id;" "$2" | cut -d: -f1) || line=0
        [ "$line" -ge "$first" ] || continue # A body has quoted another dump.
        sed -n "$first,${line}p" "$2" >"$2.part"
        section_sql "$1" "$2.part" "$3"
        printf '%s\n' 'SELECT \g'
        first=$((line + 1))
    done
    tail -n "+$first" "$2" >"$2.part"
    section_sql "$1" "$2.part" "$3"
}

# pg_dump does not see the calls in a function's body, so it can put a generated column before a function
# that the column needs. This moves the types and functions that need no table to the start of a list.
functions_first() { # ARCHIVE LIST
    local early=() later=() words line id dependency
    pg_restore -Fc --list --verbose "$1" >"$2.dependencies"
    while read -ra words; do
        if [[ ${words[0]} =~ ^([0-9]+)\;$ ]]; then
            id=${BASH_REMATCH[1]}
            case ${words[3]} in SCHEMA | EXTENSION | TYPE | DOMAIN | FUNCTION) early[id]=true ;; esac
        elif [[ ${words[*]} =~ ^\;\ depends\ on:[0-9\ ]+$ ]]; then
            for dependency in "${words[@]:3}"; do
                [ -n "${early[dependency]}" ] || early[id]=
            done
        fi
    done <"$2.dependencies"
    while IFS= read -r line; do
        if [[ $line =~ ^([0-9]+)\; && ${early[BASH_REMATCH[1]]} ]]; then
            printf '%s\n' "$line"
        else
            later+=("$line")
        fi
    done <"$2"
    printf '%s\n' "${later[@]}"
}

archive_sql() { # DIRECTORY: has the archive's start and its contents. The rest is on standard input.
    local entry='^[0-9]+; [0-9]+ [0-9]+'
    # A new database has the schema `public`, and only a superuser may comment on most extensions.
    grep -Ea "^;|$entry (SCHEMA|EXTENSION) " "$1/all" | grep -Eva "$entry SCHEMA - public " >"$1/first"
    grep -Eva "$entry (SCHEMA|EXTENSION|COMMENT - (EXTENSION|SCHEMA \"?public\"?)) " "$1/all" >"$1/rest"
    functions_first "$1/start" "$1/rest" >"$1/ordered"
    printf '%s\n' '\set ON_ERROR_STOP 0'
    section_sql pre-data "$1/first" "$1/start"
    echo :quorate_extensions
    schema_sql pre-data "$1/ordered" "$1/start"
    printf '%s\n' '\set ON_ERROR_STOP 1'
    cat "$1/start" - | {
        section_sql data "$1/rest"
        cat >/dev/null
    }
    printf '%s\n' '\set ON_ERROR_STOP 0'
    schema_sql post-data "$1/rest" "$1/start"
}

load_archive() { # PRELUDE: also prints the schema, which has the owners, grants and settings that were left out.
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
    load_script "$1" archive_sql "$work"
    pg_restore --schema-only --create --no-subscriptions --file=- "$work/start"
}

load_server() { elsewhere pg_dump -w -Fc -Z0 --no-subscriptions | load_archive "$1"; }

"$@"
