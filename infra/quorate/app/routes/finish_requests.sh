#!/bin/sh
# shellcheck disable=SC2016,SC3045
# Starts a routed task's watcher, unless it is running; see finish_requests.py. $0 is the node's BusyBox.
# Arguments: SIGNAL SECONDS HEX_PORT TASKS ROUTERS MARK

signal=$1 seconds=$2 port=$3 tasks=$4 routers=$5 mark=$6
program=1
peers=none
listener=

# Without CAP_KILL, root must first become the user to which the entrypoint has changed.
send() {
    kill "-$1" $program 2>/dev/null && return
    user=$("$0" awk '/^Uid:/ { print $2 }' /proc/$program/status)
    "$0" nsenter -F -S "$user" "$0" kill "-$1" $program 2>/dev/null
}

is_stopped() {
    read -r -n 32 stat </proc/$program/stat
    case ${stat##*) } in T*) return 0 ;; esac
    return 1
}

# Nothing is ever written to this pipe. Unlike `sleep`, reading it starts no process.
pause() {
    read -r -t 0.1 _ <&9
}

resolve() {
    "$0" nslookup -type=a -timeout=1 -retry=1 "$1" 127.0.0.11 | "$0" sed -n 's/^Address: //p'
}

# A replaced router leaves DNS before its requests end, so no address is forgotten. Fails if none is listed.
find_routers() {
    found=$(resolve "$routers" | "$0" awk -F. '{ printf "%02X%02X%02X%02X\n", $4, $3, $2, $1 }')
    for peer in $found; do
        case $peers in *"$peer"*) ;; *) peers="$peers|$peer" ;; esac
    done
    [ -n "$found" ]
}

# 01 is ESTABLISHED. 04 is FIN_WAIT1, in which the end of a response is still on its way.
has_requests() {
    "$0" grep -Eq ":$port [0-9A-F]*($peers):[0-9A-F]{4} 0[14] " /proc/net/tcp /proc/net/tcp6
}

is_in_dns() {
    for address in $(resolve "$tasks"); do
        "$0" ip -o -4 address | "$0" grep -Fq " $address/" && return
    done
    return 1
}

read_clock() {
    read -r uptime _ </proc/uptime
    hundredths=${uptime%.*}${uptime#*.}
}

# `docker stop` leaves the task in DNS, and an engine that shuts down lists no router.
# Both allow only ten seconds, so neither waits. Nor does a second order to stop.
finish_requests() {
    read_clock
    deadline=$((hundredths + seconds * 100 - 30)) # The polls must not use the program's own period.
    find_routers || find_routers || return # A busy engine can miss one query's timeout.
    has_requests && ! is_in_dns || return
    # Another node can miss that this task has left DNS. Strict checks see that their closed port is open.
    "$0" nc -ll -p 1 -e "$0" true &
    listener=$!
    while [ "$hundredths" -lt $deadline ] && has_requests && ! is_stopped; do
        pause
        read_clock
    done
}

# PID 1 may adopt a child of the listener, so this follows the signal.
close_port() {
    [ -z "$listener" ] || kill "$listener"
    wait
}

# Succeeds if PID 1 does nothing but wait for a child, and has only the health check's processes left.
is_awaited() {
    read -r call </proc/$program/wchan
    [ "$call" = do_wait ] || return
    set -- /proc/$program/task/*
    [ $# -eq 1 ] || return
    children=
    read -r children <"$1/children"
    for child in $children; do
        # shellcheck disable=SC3013
        [ "/proc/$child/exe" -ef "$0" ] || return
    done
    [ -n "$children" ]
}

# PID 1 adopts the watcher, and may exit when any child ends or only when all have.
# So every watcher ends right after the signal, and before it only if no other child is left.
# The link leads to the active watcher's pipe for as long as that process lives.
watch() {
    read -r self _ </proc/self/stat
    polls=0
    while [ -d /proc/$program ]; do
        [ -p "$mark.watcher" ] || "$0" ln -sf "/proc/$self/fd/9" "$mark.watcher"
        # shellcheck disable=SC3013
        if [ ! "$mark.watcher" -ef /proc/self/fd/9 ]; then
            # This returns when the active watcher ends.
            read -r _ <"$mark.watcher"
            [ -e "$mark.sent" ] && return
        elif is_stopped; then
            send CONT
            finish_requests
            is_stopped && send CONT
            send "$signal" && "$0" touch "$mark.sent" && close_port && return
        fi
        # A single look could fall between the end of one child and the start of the next.
        if [ $((polls % 10)) -eq 0 ] && is_awaited; then
            pause
            is_awaited && return
        fi
        [ $((polls % 50)) -eq 0 ] && find_routers
        polls=$((polls + 1))
        pause
    done
}

if [ ! -e "$mark" ] && ! send 0; then
    echo "the container's user may not signal its PID 1, which quorate.finish-requests needs. Set that label to false"
    exit 1
fi
[ -p "$mark.watcher" ] && exit
[ -e "$mark.sent" ] && ! is_stopped && exit
exec >/dev/null 2>&1
# This shell waits for both sides of the pipe, so PID 1 adopts only the watcher.
: | {
    exec 9<>/proc/self/fd/0
    watch &
}
