#!/bin/bash
# Creates the login and the database that the postgres image would, and runs its init scripts once.
# With arguments, runs them as a client that has the application's login. The steps are listed at the end.
# It deletes nothing, and can be repeated. No password appears in a command line or a statement.
#
# Inputs, besides libpq's variables, TZ, and the image's POSTGRES_USER, _PASSWORD and _DB or their _FILE forms:
#   QUORATE_STACK, QUORATE_SERVICE        the stack, and this service's name in it
#   QUORATE_INSTANCE, QUORATE_IDENTIFIER  the instance's resource ID, and its name in RDS
#   QUORATE_MASTER_USER, QUORATE_MASTER_PASSWORD_FILE  RDS's master login
#   QUORATE_CANDIDATES, QUORATE_CANDIDATES_FILE        passwords that clients may have, one on each line
#   QUORATE_USABLE          how many of the first candidates may become the password
#   QUORATE_SET_PASSWORD    `false` keeps an existing role's password, and `restore` returns to an earlier one
#   QUORATE_NEEDS_DECLARED  set if a client needs POSTGRES_PASSWORD to work
#   QUORATE_SOURCE          the host of the database that the clients are leaving
#   QUORATE_ALLOW_CHANGE    `true` takes over any claim, and recreates a dropped database
#   QUORATE_RECLAIM         `true` takes over this stack's claim for another database
#   QUORATE_INIT_SCRIPTS    a directory in place of /docker-entrypoint-initdb.d
#   QUORATE_CHECK_LOGIN     set to ask only which password works
#
# Exit codes, besides those of a client, or of psql or an init script that fails:
#   0       the database is ready; for a login check, POSTGRES_PASSWORD works
#   1       refused, or no connection; the reason is on standard error
#   28      login check: the server rejects every password
#   32 + N  login check: candidate N works, counted from 0
set -eo pipefail
shopt -s nullglob

fail() { echo "error: $*" >&2; exit 1; }

read_login() {
    for name in POSTGRES_USER POSTGRES_PASSWORD POSTGRES_DB; do
        file=${name}_FILE
        if [ -n "${!file}" ]; then
            value=$(<"${!file}")
            export "$name=$value"
        fi
    done
    export POSTGRES_USER=${POSTGRES_USER:-postgres}
    export POSTGRES_DB=${POSTGRES_DB:-$POSTGRES_USER}
    export PGUSER=$POSTGRES_USER PGPASSWORD=${POSTGRES_PASSWORD%%[$'\r\n']*} PGDATABASE=$POSTGRES_DB
    export PGCONNECT_TIMEOUT=10

    # The candidates come from the clients' settings. None becomes the password unless a server has accepted it.
    declared=$PGPASSWORD
    candidates=()
    [ -z "$QUORATE_CANDIDATES_FILE" ] || mapfile -t candidates <"$QUORATE_CANDIDATES_FILE"
    [ -z "$QUORATE_CANDIDATES" ] || mapfile -t -O "${#candidates[@]}" candidates <<<"$QUORATE_CANDIDATES"
    usable=("${candidates[@]:0:${QUORATE_USABLE:-0}}") # The others belong to the tasks that will be replaced.
}

working_password() { # Prints the one that the server accepts, if any. Fails if the server does not tell.
    local password output
    for password in "$declared" "${candidates[@]}"; do
        # The server looks for the database only after it has accepted the password.
        if output=$(PGPASSWORD=$password LC_ALL=C psql -Xw -c '' 2>&1 </dev/null) ||
            [[ $output == *'database "'*'" does not exist'* ]]; then
            printf %s "$password"
            return
        fi
        [[ $output == *"password authentication failed"* ]] || return 1
    done
}
digest() { printf '%s\n' "$QUORATE_STACK" "$POSTGRES_USER" "$1" | sha256sum | cut -c-64; }
history_entry() { # EVENT PASSWORD: prints SQL. The server does not log the data of COPY.
    printf '%s\n' 'COPY passwords (login, event, digest) FROM STDIN (FORMAT csv);' \
        "\"${POSTGRES_USER//\"/\"\"}\",$1,$(digest "$2")" '\.'
}

exec_client() {
    if [ "${#candidates[@]}" != 0 ] && working=$(working_password) && [ -n "$working" ]; then
        export PGPASSWORD=$working POSTGRES_PASSWORD=$working
    fi
    exec "$@"
}

check_login_and_exit() {
    working=$(working_password) || fail "cannot connect to $PGHOST"
    [ -n "$working" ] || exit 28
    # An instance that 0.5.0 has prepared has no history yet.
    history_entry accepted "$working" | PGPASSWORD=$working psql -Xqw -v ON_ERROR_STOP=1 quorate_setup || true
    for index in "${!candidates[@]}"; do
        [ "${candidates[index]}" != "$working" ] || exit $((32 + index))
    done
    exit 0
}

require_own_login() {
    [ -n "$PGPASSWORD" ] || fail "POSTGRES_PASSWORD is empty"
    [ "$PGUSER" != "$QUORATE_MASTER_USER" ] || fail "POSTGRES_USER must not be RDS's master user"
}

master() { # DATABASE [OPTION...]: runs the statements on standard input
    PGPASSWORD=$(<"$QUORATE_MASTER_PASSWORD_FILE") PGOPTIONS='-c client_min_messages=error' PGDATABASE=$1 \
        psql -XAtqw -U "$QUORATE_MASTER_USER" -v ON_ERROR_STOP=1 -v user="$POSTGRES_USER" -v db="$POSTGRES_DB" \
        -v stack="$QUORATE_STACK" -v instance="$QUORATE_INSTANCE" -v identifier="$QUORATE_IDENTIFIER" "${@:2}"
}

wait_for_server() {
    until PGPASSWORD='' pg_isready -q -U "$QUORATE_MASTER_USER" -d postgres; do # A failover can take two minutes.
        [ "$SECONDS" -lt 180 ] || fail "$PGHOST does not respond. Run: quorate cluster status"
        sleep 2
    done
}

# The records have their own database, so that the application's dumps do not contain them.
create_records() {
    master postgres <<'SQL'
SELECT 'CREATE DATABASE quorate_setup' WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = 'quorate_setup') \gexec
SQL
    master quorate_setup <<'SQL'
CREATE TABLE IF NOT EXISTS claim (single bool PRIMARY KEY, instance text, identifier text, stack text, db text);
CREATE TABLE IF NOT EXISTS databases (
    db text PRIMARY KEY, initialized bool, scripts text[] DEFAULT '{}', tables text[] DEFAULT '{}');
CREATE TABLE IF NOT EXISTS passwords (id bigint GENERATED ALWAYS AS IDENTITY, login text, event text, digest text);
SQL
}

# An instance that has a past on its first use was restored. Nobody restores one to get an empty database.
require_restored_data() {
    uses_default=$(master postgres <<<'SELECT EXISTS (SELECT FROM pg_stat_user_tables)')
    others=$(master quorate_setup -v uses_default="$uses_default" <<'SQL'
SELECT coalesce(string_agg(datname, ', '), 'none') FROM pg_database
    WHERE NOT datistemplate AND datname NOT IN ('rdsadmin', 'quorate_setup')
        AND (datname <> 'postgres' OR :'uses_default' OR datname IN (SELECT db FROM databases))
    HAVING NOT EXISTS (SELECT FROM claim WHERE instance = :'instance')
        AND coalesce(bool_and(datname <> :'db'), EXISTS (SELECT FROM databases));
SQL
    )
    [ -z "$others" ] || fail "the restored instance has no data in database $POSTGRES_DB. Its databases: $others." \
        "Correct POSTGRES_DB, or restore an earlier time"
}

# Any stack may claim a copy under another name. After `down` and `up`, the name and its owner are the same.
claim_instance() {
    conflict=$(master quorate_setup -v allowed="${QUORATE_ALLOW_CHANGE:-false}" -v reclaim="${QUORATE_RECLAIM:-false}" <<'SQL'
INSERT INTO claim VALUES (true, :'instance', :'identifier', :'stack', :'db')
    ON CONFLICT (single) DO UPDATE SET instance = :'instance', identifier = :'identifier', stack = :'stack', db = :'db'
    WHERE :'allowed' OR (:'reclaim' AND claim.stack = :'stack')
        OR (claim.db = :'db' AND (claim.stack = :'stack' OR claim.identifier <> :'identifier'));
SELECT format('database %s of stack %s', db, stack) FROM claim WHERE (stack, db) <> (:'stack', :'db');
SQL
    )
    [ -z "$conflict" ] || fail "this instance holds $conflict, not $POSTGRES_DB of $QUORATE_STACK." \
        "Correct POSTGRES_DB or x-quorate.database, or pass --allow database-change"
}

create_role() { # Sets has_role, which says whether it existed before.
    has_role=$(master postgres <<<"SELECT EXISTS (SELECT FROM pg_roles WHERE rolname = :'user')")
    master quorate_setup <<'SQL'
SELECT format('CREATE ROLE %I LOGIN CREATEDB CREATEROLE', :'user')
    WHERE NOT EXISTS (SELECT FROM pg_roles WHERE rolname = :'user') \gexec
GRANT rds_superuser TO :"user";
GRANT :"user" TO CURRENT_USER;
GRANT INSERT ON passwords TO rds_superuser;
SQL
}

create_database() {
    dropped=$(master quorate_setup <<<"SELECT db FROM databases WHERE db = :'db' AND initialized
        AND db NOT IN (SELECT datname FROM pg_database)")
    [ -z "$dropped" ] || [ -n "$QUORATE_ALLOW_CHANGE" ] ||
        fail "database $dropped was dropped. Restore it, or pass --allow database-change to create an empty one"
    master quorate_setup <<'SQL'
DELETE FROM databases WHERE db = :'db' AND db NOT IN (SELECT datname FROM pg_database);
SELECT format('CREATE DATABASE %I OWNER %I', :'db', :'user')
    WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = :'db') \gexec
-- The master user owns `postgres`. Any other owner is an earlier POSTGRES_USER, which also owns the tables.
SELECT CASE WHEN pg_get_userbyid(datdba) = CURRENT_USER THEN format('ALTER DATABASE %I OWNER TO %I', :'db', :'user')
    ELSE format('GRANT %s TO %I', datdba::regrole, :'user') END
    FROM pg_database WHERE datname = :'db' AND NOT pg_has_role(:'user', datdba, 'MEMBER') \gexec
SQL
}

is_usable() {
    local password
    for password in "${usable[@]}"; do
        [ "$password" != "$1" ] || return 0
    done
    return 1
}
earlier_password() { # Prints the password that a revision's clients had, or nothing if there is none to undo.
    local history entry password
    history=$(master quorate_setup <<<"SELECT digest FROM passwords WHERE login = :'user' GROUP BY 1 ORDER BY max(id) DESC")
    for entry in $history; do
        for password in "${usable[@]}" ${QUORATE_NEEDS_DECLARED:+"$declared"}; do
            if [ "$(digest "$password")" = "$entry" ]; then
                printf %s "$password"
                return
            fi
        done
    done
    if [ -z "$QUORATE_NEEDS_DECLARED$QUORATE_SOURCE" ] && [ "$has_role" = t ]; then
        # Undo only what this script has done, and not the user's ALTER ROLE.
        entry=$(master quorate_setup <<<"SELECT digest FROM passwords WHERE login = :'user' AND event = 'set' ORDER BY id DESC LIMIT 1")
        [[ -n $entry && $history == "$entry"* && $entry != "$(digest "$declared")" ]] || return 0
    fi
    printf %s "$declared"
}

find_passwords() { # Sets present and serving, which work here and on the clients' server, and is_unseen.
    present=''
    if [ "$has_role" = t ]; then
        [ "$QUORATE_SET_PASSWORD" = false ] || master postgres <<'SQL'
SELECT format('ALTER ROLE %I LOGIN', rolname) FROM pg_roles WHERE rolname = :'user' AND NOT rolcanlogin \gexec
SQL
        present=$(working_password) || true
    fi
    serving=$present
    is_unseen=false
    if [ -n "$QUORATE_SOURCE" ]; then # A container may have no TLS.
        if serving=$(PGHOST=$QUORATE_SOURCE PGSSLMODE=prefer working_password); then
            [ -n "$serving$QUORATE_NEEDS_DECLARED" ] || is_unseen=true
        fi
    fi
    [ -z "$serving" ] || history_entry accepted "$serving" | master quorate_setup
}

choose_password() { # Sets wanted.
    if [ "$has_role" = t ] && [ "$QUORATE_SET_PASSWORD" = false ]; then
        wanted=$present
    elif [ "$has_role" = t ] && [ "$is_unseen" = true ]; then
        wanted=$present # The source rejects every known password, so only a copy's own can be right.
    elif is_usable "${serving:-$present}"; then
        wanted=${serving:-$present}
    elif [ "$QUORATE_SET_PASSWORD" = restore ]; then
        wanted=$(set -e; earlier_password)
        wanted=${wanted:-$present}
    else
        wanted=$declared
    fi
}

set_password() {
    if [ "$wanted" != "$present" ]; then
        event="set"
        [ "$wanted" != "$serving" ] || event=copied
        # psql hashes the password, so that the server cannot log it.
        output=$(printf '%s\n' "$wanted" "$wanted" |
            master quorate_setup -1 -f <(history_entry "$event" "$wanted"; printf '%s\n' '\password :"user"') 2>&1) ||
            fail "cannot set the password: $output"
    fi
    if [ -n "$wanted" ] && [ "$wanted" != "$declared" ]; then
        export PGPASSWORD=$wanted POSTGRES_PASSWORD=$wanted
    fi
}

report_password() {
    if [ "$wanted" != "$declared" ]; then
        echo "warning: POSTGRES_PASSWORD is not the database's password, so a client that uses it cannot log in." \
            "Use one password there and in every service"
    elif [ -n "$QUORATE_SOURCE" ] && [ -z "$serving" ]; then
        echo "warning: POSTGRES_PASSWORD is now the password, but the old database has not confirmed that the clients use it"
    elif [ "$QUORATE_SET_PASSWORD" = restore ] && [ "$wanted" != "$present" ] && [ -z "$QUORATE_NEEDS_DECLARED" ]; then
        echo "warning: POSTGRES_PASSWORD is the password again, but Quorate cannot see whether the clients use it"
    fi
}

# Init scripts often drop tables, so they never run on data that came from elsewhere.
record_database() { # Sets is_initialized.
    has_tables=$(master "$POSTGRES_DB" <<<'SELECT EXISTS (SELECT FROM pg_stat_user_tables)')
    master quorate_setup -v has_tables="$has_tables" \
        <<<"INSERT INTO databases VALUES (:'db', :'has_tables') ON CONFLICT DO NOTHING"
    is_initialized=$(master quorate_setup <<<"SELECT initialized FROM databases WHERE db = :'db'")
}

set_time_zone() { # As in the image, an unknown zone is no error.
    [ -n "$TZ" ] || return 0
    master postgres -v zone="${TZ#:}" <<<"ALTER DATABASE :\"db\" SET timezone = :'zone'" || true
}

report_time_zone() { # Two names are the same zone if they agree in winter and in summer.
    [ -n "$TZ" ] || return 0
    unset PGTZ
    local times="SELECT to_timestamp(1735689600), to_timestamp(1751328000)"
    [ "$(master "$POSTGRES_DB" <<<"$times")" = "$(PGTZ=${TZ#:} master "$POSTGRES_DB" <<<"$times")" ] ||
        echo "warning: TZ is $TZ, but the database uses $(master "$POSTGRES_DB" <<<'SHOW timezone')." \
            "To change that, run ALTER DATABASE with SET timezone"
}

# TCP sends no keepalives while a response is unacknowledged, so only this timeout frees such a session's locks.
# The role's value covers later databases, and a database's value covers other roles. Existing values stay in effect.
set_user_timeout() {
    master quorate_setup -v milliseconds=20000 <<'SQL'
WITH existing AS (
    SELECT setrole, setdatabase, split_part(setting, '=', 2) AS value
    FROM pg_db_role_setting, unnest(setconfig) AS setting WHERE split_part(setting, '=', 1) = 'tcp_user_timeout'
), targets AS (
    SELECT format('ROLE %I', rolname) AS target FROM pg_roles
    WHERE rolname = :'user' AND oid NOT IN (SELECT setrole FROM existing WHERE setdatabase = 0)
        -- A role's value would override that of a database.
        AND NOT EXISTS (SELECT FROM existing WHERE setrole = 0 AND value <> :'milliseconds')
    UNION ALL
    SELECT format('DATABASE %I', datname) FROM pg_database
    WHERE pg_has_role(datdba, 'USAGE') AND NOT datistemplate AND datname NOT IN ('rdsadmin', 'quorate_setup')
        AND oid NOT IN (SELECT setdatabase FROM existing WHERE setrole = 0)
)
SELECT format('ALTER %s SET tcp_user_timeout = %s', target, :milliseconds)
    FROM targets, pg_settings WHERE name = 'tcp_user_timeout' AND source = 'default' \gexec
SQL
}

list_tables() { # Prints each table's ID, and a value that changes with its rows.
    psql -XAtw -v ON_ERROR_STOP=1 <<'SQL'
SELECT ARRAY(
    SELECT concat(relid, ':', CASE WHEN has_schema_privilege(relnamespace, 'USAGE') AND has_table_privilege(relid, 'SELECT')
            AND NOT row_security_active(relid)
        THEN xpath('//n/text()', query_to_xml('SELECT sum(xmin::text::bigint) n FROM ' || relid::regclass, false, true, ''))::text
        ELSE pg_relation_size(relid)::text END)
    FROM pg_stat_user_tables JOIN pg_class ON oid = relid WHERE relkind = 'r' AND relpersistence <> 't');
SQL
}
record_tables() {
    master quorate_setup -v tables="$(list_tables)" <<<"UPDATE databases SET tables = :'tables' WHERE db = :'db'"
}

# Only a member of a role can give objects to it. Before version 16, its creator must join it explicitly.
join_new_roles() { # Adds a GRANT to each CREATE USER that begins a line, except in strings and COPY data.
    awk -v q="'" '
        BEGIN { create = "^[ \t]*create +(user|role) +"; name = "(\"[^\"]+\"|[a-z0-9_]+)" }
        { line = tolower($0) }
        copying { copying = line !~ /^\\\./; print; next }
        !quoted && line !~ /user +mapping/ && match(line, create name "( ([^;" q "]|" q "[^" q "]*" q ")*)?;") {
            end = RLENGTH
            match(line, create); start = RLENGTH
            match(line, create name); role = substr($0, start + 1, RLENGTH - start)
            $0 = substr($0, 1, end) " GRANT " role " TO CURRENT_USER;" substr($0, end + 1)
        }
        quoted || line !~ /^[ \t]*--/ { quoted = (quoted + gsub(q, q, line)) % 2 }
        { copying = line ~ /copy .*from +stdin/; print }'
}
prepare_role_grants() {
    if [ "$(master postgres <<<'SHOW server_version_num')" -ge 160000 ]; then
        export PGOPTIONS="$PGOPTIONS -c createrole_self_grant=set,inherit"
    elif grep -Eirqsw 'owner|authorization' "$scripts" && grep -Eirqs 'create +(user|role)' "$scripts"; then
        psql() {
            if [[ " $*" =~ \ (-[a-zA-Z]*[cfl]|--command|--file|--list) ]]; then
                command psql "$@"
            else
                join_new_roles | command psql "$@"
            fi
        }
        export -f psql join_new_roles
        joins_roles=true
    fi
}

# A table's new owner needs this privilege, unless a superuser assigns it. It lasts for one script.
lend_schema() {
    lent=f
    if grep -Eiq 'owner +to' "$1" && ! grep -Eiq 'schema +public +to +public' "$1"; then
        lent=$(psql -XAtw -c "SELECT NOT has_schema_privilege('public', to_regnamespace('public'), 'CREATE')")
    fi
    [ "$lent" != t ] || psql -Xqw -c 'GRANT CREATE ON SCHEMA public TO PUBLIC'
}
return_schema() {
    [ "$lent" != t ] || psql -Xqw <<<"SELECT 'REVOKE CREATE ON SCHEMA public FROM PUBLIC'
        WHERE to_regnamespace('public') IS NOT NULL \\gexec"
}

# shellcheck disable=SC2317 # A trap calls it.
explain_failure() {
    echo "RDS has no superuser, no access to the server's files, and only its own extensions." \
        "If the script needs those, change it, or remove x-quorate.database to keep the container."
    echo "To give objects to another role, first run: GRANT that_role TO CURRENT_USER"
    [[ $script != *postgis* ]] ||
        echo "If template_postgis already exists, see: quorate docs databases setup-and-init-scripts"
    echo "The next release repeats this script. To undo a part: quorate run $QUORATE_SERVICE -- psql"
}

# Init scripts may use this function and this array, which the image's entrypoint defines.
# shellcheck disable=SC2317
docker_process_sql() { psql -Xw -v ON_ERROR_STOP=1 "$@"; }
psql=(docker_process_sql)

run_sql() { # In one transaction if the file allows it, so that a corrected script can run again.
    local own='(create|drop|alter|reindex)\s+(database|tablespace|system|subscription)|add\s+value'
    local options=(--single-transaction)
    if grep -Eiqw "$own|concurrently|vacuum|cluster|commit|rollback|call" "$1" || grep -Eq '\\(c|i|gexec)' "$1"; then
        options=()
    fi
    if [ -n "$joins_roles" ] && grep -Eiq 'create +(user|role)' "$1" && ! grep -Eq '\\(ir|include_relative)' "$1"; then
        join_new_roles <"$1" | "${psql[@]}" "${options[@]}" -f -
    else
        "${psql[@]}" "${options[@]}" -f "$1"
    fi
}

run_init_scripts() {
    scripts=${QUORATE_INIT_SCRIPTS:-/docker-entrypoint-initdb.d}
    prepare_role_grants
    for script in "$scripts"/*; do
        due=$(master quorate_setup -v script="$script" \
            <<<"SELECT NOT initialized AND :'script' <> ALL (scripts) FROM databases WHERE db = :'db'")
        [ "$due" = t ] || continue
        tables=$(list_tables)
        is_loaded=$(master quorate_setup -v tables="$tables" <<<"SELECT NOT tables @> :'tables' FROM databases WHERE db = :'db'")
        [ "$is_loaded" = f ] || fail "$script has not completed, and could drop tables that were created or filled since." \
            "To keep them, deploy without the init scripts. Otherwise drop them: quorate run $QUORATE_SERVICE -- psql"
        trap 'explain_failure >&2; return_schema; record_tables' EXIT
        lend_schema "$script"
        echo "running $script"
        # shellcheck source=/dev/null
        case $script in
            *.sh) if [ -x "$script" ]; then "$script"; else (. "$script"); fi ;;
            *.sql) run_sql "$script" ;;
            *.sql.gz) gzip -dc "$script" | "${psql[@]}" ;;
            *.sql.xz) xzcat "$script" | "${psql[@]}" ;;
            *.sql.zst) zstd -dc "$script" | "${psql[@]}" ;;
            *) echo "skipped: it is neither a shell script nor SQL" ;;
        esac
        return_schema
        record_tables
        master quorate_setup -v script="$script" \
            <<<"UPDATE databases SET scripts = array_append(scripts, :'script') WHERE db = :'db'"
    done
    trap - EXIT
    master quorate_setup <<<"UPDATE databases SET initialized = true WHERE db = :'db'"
}

# Never call a step as a condition, or before || or &&: Bash would ignore `set -e` inside it.
read_login
[ $# = 0 ] || exec_client "$@"
[ -z "$QUORATE_CHECK_LOGIN" ] || check_login_and_exit
require_own_login
wait_for_server
create_records
require_restored_data
claim_instance
create_role
create_database
find_passwords
choose_password
set_password
record_database
if [ "$is_initialized" = f ]; then
    set_time_zone
    run_init_scripts
fi
set_user_timeout
report_password
report_time_zone
echo "the database is ready"
