"""Cut nodes off with a packet filter that starts and ends by itself.

Two set elements expire in the kernel: one at the start of the cut, and one at its end. No process has to
survive, and the rules match nothing afterwards. Packets are dropped, because a refusal counts as a response.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import ExitStack
from ipaddress import IPv4Address
from typing import Self

from boto3.session import Session

from quorate.client.access.engine_tunnel import EngineTunnel, engine_tunnel
from quorate.client.access.find_nodes import RunningNode
from quorate.errors import Unknown

LEAD_SECONDS = 15.0  # from arming the nodes until the cut
COMMAND_SECONDS = 6.0  # Arming and disarming both fit in the lead.
_CHECK_SECONDS = 30.0
_SKEW_SECONDS = 5.0
_HEAD_START_SECONDS = 20.0  # longer than an engine takes to reconnect
_NFT = "sudo -n /usr/sbin/nft"
_DELETE = "table inet quorate_drill\ndelete table inet quorate_drill"
"""Declaring the table first makes this succeed if it does not exist."""
DISARM_SCRIPT = f"{_NFT} -f - <<EOF\n{_DELETE}\nEOF\n"


def head_start(seconds: float) -> float:
    """Return how much sooner a cut of this length ends for the nodes that return first."""
    return min(_HEAD_START_SECONDS, seconds / 3)


def arm_script(
    address: str, peers: Sequence[str], start: float, seconds: float, *, check: bool = False
) -> str:
    """Return the shell script that cuts off the node at `address` for `seconds` from the Unix time `start`.

    The node still reaches `peers`, ARP, DHCP, and Amazon's metadata, time and DNS addresses. EC2's status
    checks use ARP, so Auto Scaling sees a healthy instance. `check` only lets the kernel validate the rules.
    """
    peer_addresses = [str(IPv4Address(peer)) for peer in peers]
    kept = ", ".join([*peer_addresses, "169.254.169.0/24"])
    nft = f"{_NFT} --check" if check else _NFT
    # The node computes the delay, so a script that arrives late cannot outlast the record.
    # The kernel rounds a timeout down, and one of 0 never expires.
    if check:
        delay = "delay=1000"
    else:
        max_delay_ms = int((LEAD_SECONDS + _SKEW_SECONDS) * 1000)
        delay = f"""\
delay=$(({int(start * 1000)} - $(date +%s%3N)))
[ "$delay" -ge 1000 ] && [ "$delay" -le {max_delay_ms} ] ||
  {{ echo "the command arrived late, or the node's clock is wrong" >&2; exit 1; }}"""
    # `set --` splits ip's output, such as "2: ens5 inet 10.0.0.5/24", so "$2" is the interface's name.
    return f"""\
set -- $(ip -o -4 address show to {IPv4Address(address)})
[ -n "$2" ] || {{ echo "no interface has the address {address}" >&2; exit 1; }}
{delay}
end=$((delay + {int(seconds * 1000)}))
{nft} -f - <<EOF
{_DELETE}
table inet quorate_drill {{
  set waiting {{ type ifname; flags timeout; elements = {{ "$2" timeout ${{delay}}ms }}; }}
  set cut {{ type ifname; flags timeout; elements = {{ "$2" timeout ${{end}}ms }}; }}
  chain inbound {{
    type filter hook prerouting priority -350;
    iifname @waiting accept
    ip saddr {{ {kept} }} accept
    udp sport 67 udp dport 68 accept
    iifname @cut drop
  }}
  chain outbound {{
    type filter hook postrouting priority 350;
    oifname @waiting accept
    ip daddr {{ {kept} }} accept
    udp sport 68 udp dport 67 accept
    oifname @cut drop
  }}
}}
EOF
"""


class ZoneCut:
    """Sessions to the nodes of one zone, as a context manager. Methods return one message per failed node."""

    def __init__(self, session: Session, nodes: Sequence[RunningNode]) -> None:
        self._session = session
        self._nodes = nodes
        self._peers = [node.address for node in nodes]
        self._tunnels: list[tuple[EngineTunnel, ExitStack]] = []
        self._in_doubt = False
        """Whether some command has not returned, and so may still take effect."""
        self.may_be_armed = False

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def connect(self) -> list[str]:
        """Log in to one node at a time, which stays within Session Manager's rate limit."""
        problems = []
        for node in self._nodes:
            stack = ExitStack()
            try:
                tunnel = stack.enter_context(engine_tunnel(self._session, node))
                self._tunnels.append((tunnel, stack))
            except Unknown as error:
                problems.append(str(error))
        return problems

    def close(self) -> None:
        """End the sessions. Do this before the cut starts, which would leave them hanging."""
        tunnels = self._tunnels
        self._tunnels = []
        with ThreadPoolExecutor(len(tunnels) or 1) as pool:
            list(pool.map(ExitStack.close, [stack for _, stack in tunnels]))

    def check(self, seconds: float) -> list[str]:
        """Test that every node accepts the rules, without applying them."""
        return self._run(
            lambda node: arm_script(node.address, self._peers, 0.0, seconds, check=True), _CHECK_SECONDS
        )

    def arm(self, start: float, seconds: float, first_back: Collection[str]) -> list[str]:
        """Schedule the cut. `start` is a Unix time by the nodes' clocks, LEAD_SECONDS from now."""

        def script(node: RunningNode) -> str:
            early = head_start(seconds) if node.instance in first_back else 0.0
            return arm_script(node.address, self._peers, start, seconds - early)

        self.may_be_armed = True
        return self._run(script, COMMAND_SECONDS)

    def disarm(self) -> list[str]:
        """Remove the rules."""
        in_doubt = self._in_doubt or len(self._tunnels) < len(self._nodes)
        problems = self._run(lambda _: DISARM_SCRIPT, COMMAND_SECONDS)
        if not in_doubt and not problems:
            self.may_be_armed = False
        return problems

    def _run(self, script: Callable[[RunningNode], str], timeout: float) -> list[str]:
        in_doubt = self._in_doubt
        self._in_doubt = True
        pool = ThreadPoolExecutor(len(self._tunnels) or 1)
        runs = {
            pool.submit(tunnel.run, "sh", script(tunnel.running_node).encode()): tunnel.node
            for tunnel, _ in self._tunnels
        }
        pool.shutdown(wait=False)
        done, late = wait(runs, timeout)
        self._in_doubt = in_doubt or bool(late)
        failed = [str(run.exception()) for run in done if run.exception()]
        silent = [f"{runs[run]} did not respond within {timeout:.0f} s" for run in late]
        return sorted(failed + silent)
