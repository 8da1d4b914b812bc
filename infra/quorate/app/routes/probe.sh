#!/bin/sh
# shellcheck disable=SC2016,SC2086
# The health check of a routed task; see readiness.py. $0 is the node's BusyBox.
# Arguments: TERMS ROUTER PORT ADDRESSES MARK [OWN_CHECK...]

own_check() {
    shift 5
    # This shell would prefer its own applets to the image's programs.
    quorate_program=$("$0" which "$1") || { echo "$1 is not found"; exit 1; }
    shift
    exec "$quorate_program" "$@"
}

# Report the furthest step that has failed. A probe that runs while the task stops fails at an earlier one.
fail() {
    "$0" grep -hs . "$1.status" "$1.request" "$1.connect" | "$0" head -n 1
    exit 1
}

if [ $# -gt 5 ]; then
    [ -e "$5" ] && own_check "$@"
    (own_check "$@") || fail "$5"
fi

set -f
router=$2 port=$3 addresses=$4 mark=$5
set -- $1
expires=$2 strict=$3
shift 3
predecessors=$*

resolve() {
    "$0" nslookup -type=a -timeout=1 -retry=1 "$1" 127.0.0.11 2>/dev/null | "$0" sed -n 's/^Address: //p' | "$0" head -n 1
}

# Find this task's address on the router's network. Without a router, use one that only 0.0.0.0 covers.
connect() {
    ip=
    [ -s "$mark" ] && read -r ip <"$mark"
    if [ -z "$ip" ] && [ -n "$router" ] && peer=$(resolve "$router") && [ -n "$peer" ]; then
        ip=$("$0" ip route get "$peer" | "$0" sed -n 's/.* src \([0-9.]*\).*/\1/p')
    fi
    "$0" nc -w 2 "${ip:=127.0.0.2}" "$port" -e "$0" true 2>/dev/null && return
    echo "the router cannot connect to $ip:$port. Listen on 0.0.0.0:$port; for a server that binds its host name, set HOSTNAME=0.0.0.0"
    return 1
}

needs_response() {
    [ "$("$0" date +%s)" -lt "$expires" ] || [ -n "$(for name in $predecessors; do resolve "$name" & done; wait)" ]
}

# Describe a redirect that cannot work, from its address and headers. visit.py follows longer ones later.
redirect_fault() {
    location=$(echo "$2" | "$0" sed -n 's/^location: *//Ip')
    if echo "$location" | "$0" grep -Eiq '^(https?:)?//(localhost|127\.0\.0\.1|0\.0\.0\.0)(:[0-9]+)?([/?#]|$)'; then
        echo "redirects to localhost"
    elif ! echo "$2" | "$0" grep -iq '^set-cookie:'; then
        case $location in "https://$1" | "http://$1" | "/${1#*/}") echo "redirects endlessly" ;; esac
    fi
}

request() {
    echo "GET $1 gets no response on port $port" >"$mark.request"
    response=$("$0" nc -w 2 "$ip" "$port" -e "$0" sh -c '
        printf "GET /%s HTTP/1.1\r\nHost: %s\r\nUser-Agent: quorate\r\nAccept: */*\r\nX-Forwarded-For: %s\r\nX-Forwarded-Proto: https\r\nConnection: close\r\n\r\n" "${0#*/}" "${0%%/*}" "$1"
        while read -t 25 -r version status _; do
            case "$version $status" in "HTTP/"*" "[2-9][0-9][0-9]*) printf "%.3s\n" "$status" >&3; break ;; esac
        done
        case $status in 3*) while read -t 2 -r line && [ ${#line} -gt 1 ]; do echo "$line" >&3; done ;; esac' "$1" "$ip" 3>&1 2>/dev/null | "$0" tr -d '\r')
    status=${response%%[!0-9]*}
    case $status$strict in
        30[12378]*",$1,"*)
            fault=$(redirect_fault "$1" "$response")
            [ -n "$fault" ] || return 0
            echo "GET $1 $fault, unlike the serving release. If that is intended, pass --allow status-change" >"$mark.status" ;;
        [23]*) return ;;
        4*",$1,"*) echo "GET $1 returns $status, unlike the serving release. If that is intended, pass --allow status-change" >"$mark.status" ;;
        4*) return ;;
        [5-9]*) echo "GET $1 returns $status" >"$mark.status" ;;
    esac
    return 1
}

prove() {
    # An earlier probe may have finished its proof just before this one took the lock.
    [ -e "$mark" ] && return
    connect || return
    if needs_response; then
        for address in $addresses; do request "$address" || return; done
    fi
    echo "$ip" >"$mark"
}

if [ -e "$mark" ]; then
    connect
    exit
fi
# The proof runs in the background, so that a slow first response can outlast the check's timeout.
if "$0" mkdir "$mark.busy" 2>/dev/null; then
    { prove; "$0" rmdir "$mark.busy"; } >>"$mark.connect" 2>&1 &
    polls=0
    while [ -d "$mark.busy" ] && [ $((polls += 1)) -le 100 ]; do "$0" usleep 50000; done
    [ -d "$mark.busy" ] || wait
fi
[ -e "$mark" ] || fail "$mark"
