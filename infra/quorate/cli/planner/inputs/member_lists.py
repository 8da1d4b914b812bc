"""Parse the member lists of other quorum systems, detecting the format from the content."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from quorate.cli.command import nearest
from quorate.cli.planner.files import read_text
from quorate.cli.planner.inputs.arguments import shortened
from quorate.contract.labels import LABEL_ZONE
from quorate.errors import UsageError
from quorate.layout import bounds
from quorate.layout.quorum_systems import Peer

FORMS = "JSON lines, etcdctl's JSON, zoo.cfg, `operator raft list-peers` or `docker node inspect`"
FIELDS = {"name": str, "zone": str, "weight": int, "groups": list, "reachable": bool, "arbiter": bool}
KINDS = {str: "a string", int: "an integer", list: "a list", bool: "true or false"}
LONGEST_NAME = 253
"""The maximum length of a hostname."""


def read_peers(name: str, zone_file: str | None) -> list[Peer]:
    """Read the peers in a file, with `zone_file` overriding their zones. Raise UsageError if invalid."""
    content = read_text(name, "the member list").strip()
    try:
        peers = list(_parse(content))
        bounds.whole(len(peers), "the count of members", 1, bounds.MAX_MANAGERS)
        for peer in peers:
            if not 0 < len(peer.name) <= LONGEST_NAME or not (peer.name + peer.id + peer.zone).isprintable():
                raise UsageError(
                    f"{shortened(peer.name)}: names must have 1 to {LONGEST_NAME} printable characters"
                )
    except UsageError as error:
        raise UsageError(f"the member list {name[:80]!r}: {error}") from None
    except (AttributeError, LookupError, RecursionError, TypeError, ValueError):
        raise UsageError(
            f"the member list {name[:80]!r} is truncated or not in a supported format: {FORMS}"
        ) from None
    zones = _zones(zone_file) if zone_file else {}
    peers = [peer._replace(zone=zones.get(peer.id) or zones.get(peer.name, peer.zone)) for peer in peers]
    for peer in peers:
        if not peer.zone:
            raise UsageError(
                f"member {peer.name!r} has no zone: give --zone-of FILE with lines `MEMBER ZONE`"
            )
    # several servers may share a host
    names = [peer.name for peer in peers]
    return [p._replace(name=p.id) if p.id and names.count(p.name) > 1 else p for p in peers]


def _parse(content: str) -> Iterator[Peer]:
    if re.match(r"Node\s", content):
        return _raft_peers(content)
    if re.search(r"^[ \t]*server\.\d", content, re.MULTILINE):
        return _zookeeper(content)
    entries = list(_entries(content))
    if any("members" in entry or "Endpoint" in entry for entry in entries):
        return _etcd(entries)
    return _swarm(entries) if any("Spec" in entry for entry in entries) else map(_own, entries)


def _entries(content: str) -> Iterator[Any]:
    """Yield concatenated JSON documents, flattening top-level lists."""
    decoder, gap, at = json.JSONDecoder(), re.compile(r"\S"), 0
    while start := gap.search(content, at):
        document, at = decoder.raw_decode(content, start.start())
        yield from document if isinstance(document, list) else [document]


def _own(entry: Mapping[str, Any]) -> Peer:
    for key, value in entry.items():
        if key not in FIELDS:
            raise UsageError(f"unknown field {shortened(key)}{nearest(key, FIELDS)}: use {', '.join(FIELDS)}")
        if type(value) is not FIELDS[key]:
            raise UsageError(f"{key} is {shortened(str(value))}: expected {KINDS[FIELDS[key]]}")
    if "name" not in entry:
        raise UsageError("a member has no name: every member needs one")
    return Peer(**entry)._replace(groups=tuple(sorted({str(group) for group in entry.get("groups", ())})))


def _etcd(entries: Sequence[Any]) -> Iterator[Peer]:
    lists = [entry for entry in entries if "members" in entry]
    statuses = [entry["Status"] for entry in entries if "members" not in entry]
    if len(lists) != 1 or len({one["header"]["cluster_id"] for one in (*lists, *statuses)}) != 1:
        raise UsageError("it needs one `member list`, and at most the `endpoint status` of the same cluster")
    # A partitioned member still responds to clients, but reports no leader.
    answering = {status["header"]["member_id"] for status in statuses if status.get("leader")}
    for member in lists[0]["members"]:
        number = f"{member['ID']:x}"
        yield Peer(
            member.get("name") or number,  # it has no name until it has started
            weight=int(not member.get("isLearner")),
            reachable=member["ID"] in answering if statuses else None,
            id=number,
        )


def _swarm(entries: Sequence[Any]) -> Iterator[Peer]:
    from quorate.cli.planner.packages import enable

    enable("docker", "reading a swarm")
    from quorate.swarm.docker.client import read_nodes

    for node in read_nodes(entries):
        if node.role_changing:
            raise UsageError(
                f"{shortened(node.hostname_or_id)} is being promoted or demoted: list the members again"
            )
        if node.member:
            zone = node.labels.get(LABEL_ZONE, "")
            yield Peer(node.hostname_or_id, zone, reachable=node.reachable, id=node.id)


def _raft_peers(content: str) -> Iterator[Peer]:
    """Parse a Consul, Nomad or Vault peer table. The state `follower` does not imply reachability."""
    head, *rows = (line.split() for line in content.splitlines() if line.strip("- "))
    for row in rows:
        cells = dict(zip(head, row, strict=False))
        yield Peer(cells["Node"], weight=("false", "true").index(cells["Voter"]), id=cells.get("ID", ""))


def _zookeeper(content: str) -> Iterator[Peer]:
    found: dict[str, dict[int, str]] = {"server": {}, "group": {}, "weight": {}}
    for line in content.splitlines():
        if match := re.fullmatch(r"(server|group|weight)\.(\d+)\s*[=:]?\s*(.*)", line.strip()):
            found[match[1]][int(match[2])] = match[3]
    addresses = {number: value.partition(";")[0].strip() for number, value in found["server"].items()}
    voters = {n for n, value in addresses.items() if not re.search(r"(?i):observer(\||$)", value)}
    grouped = [(int(n), str(group)) for group, listed in found["group"].items() for n in listed.split(":")]
    if (grouped or found["weight"]) and sorted(n for n, _ in grouped) != sorted(voters):
        raise UsageError(
            "with groups or weights, each participant must be in exactly one group, and groups may "
            "contain only participants"
        )
    groups = {number: (group,) for number, group in grouped}
    for number, address in addresses.items():
        host = address[1 : address.index("]")] if address.startswith("[") else address[: address.index(":")]
        weight = int(found["weight"].get(number, 1)) if number in voters else 0
        yield Peer(host, weight=weight, groups=groups.get(number, ()), id=str(number))


def _zones(name: str) -> dict[str, str]:
    zones: dict[str, str] = {}
    for number, line in enumerate(read_text(name, "the zone list").splitlines(), start=1):
        cells = line.partition("#")[0].replace(",", " ").split()
        if cells and (len(cells) != 2 or zones.setdefault(cells[0], cells[1]) != cells[1]):
            raise UsageError(
                f"line {number} of {name[:80]!r} is {shortened(line)}: write each member once, with its zone"
            )
    return zones
