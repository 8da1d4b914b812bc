"""Give a stopping relay's queries a minute to finish, if another relay takes its place.

Swarm takes a task out of DNS before it sends the stop signal, so new connections already go to other relays.
Without another relay, as in a switch, the application is down until this one has stopped. It does not wait.
"""

from __future__ import annotations

from quorate.deploy.stack_specs import container_of, with_container
from quorate.swarm.state.services import Raw

_GRACE_NANOSECONDS = 70 * 10**9
# $0 is the DNS name of the relays, and the arguments are HAProxy's command.
# In /proc/net/tcp, 1538 is port 5432 and 01 is ESTABLISHED. relay.cfg adds five seconds after the signal.
# `haproxy -c` fails for a name that does not resolve, so the image needs no DNS client.
_SCRIPT = r"""
has_clients() {
  while read -r _ address _ state _; do
    [ "${address#*:} $state" = "1538 01" ] && return
  done </proc/net/tcp
  return 1
}
has_peers() {
  printf 'listen peers\n bind :1\n server peer ipv4@%s:1\n' "$0" >/dev/shm/peers.cfg
  haproxy -c -f /dev/shm/peers.cfg >/dev/null 2>&1
}
stop() {
  left=55
  while [ $left -gt 0 ] && has_clients && has_peers; do
    sleep 1
    left=$((left - 1))
  done
  kill -USR1 $!
  wait $!
  exit $?
}
trap stop USR1
"$@" &
wait $!
"""


def with_graceful_stop(relay: Raw) -> Raw:
    """Return a relay's spec with the script around HAProxy. This replaces a script that it already has."""
    command = ["sh", "-c", _SCRIPT, f"tasks.{relay['Name']}", *_haproxy_command(relay)]
    return with_container(relay, {"Command": command, "StopGracePeriod": _GRACE_NANOSECONDS})


def with_present_stop(relay: Raw, live: Raw) -> Raw:
    """Return a relay's spec with the command and the stop period of the running relay."""
    present = container_of(live)
    return with_container(relay, {key: present.get(key) for key in ("Command", "StopGracePeriod")})


def _haproxy_command(relay: Raw) -> list[str]:
    command: list[str] = container_of(relay)["Command"]
    return command[command.index("haproxy") :]
