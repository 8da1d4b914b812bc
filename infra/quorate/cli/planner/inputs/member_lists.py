"""Parse the member lists of other quorum systems, detecting the format from the content."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import Any

from quorate.cli.command import complain, nearest
from quorate.cli.planner.files import read_text
from quorate.cli.planner.inputs.arguments import shortened
from quorate.cli.planner.json_files import unique_keys
from quorate.contract.labels import LABEL_ZONE
from quorate.errors import UsageError
from quorate.layout import bounds
from quorate.layout.quorum_systems import Peer

FORMS = "JSON lines, etcdctl's JSON, zoo.cfg, `operator raft list-peers` or `docker node inspect`"
FIELDS = {"name": str, "zone": str, "weight": int, "groups": list, "reachable": bool, "arbiter": bool}
KINDS = {str: "a string", int: "an integer", list: "a list", bool: "true or false"}
NODE_LS = re.compile(r'^\s*ID\s+HOSTNAME\s|^\s*\{"Availability":', re.MULTILINE)
"""The output of `docker node ls`, as a table or as JSON."""
LONGEST_NAME = 253
"""The maximum length of a hostname."""


def read_peers(name: str, zone_file: str | None) -> list[Peer]:
    """Read the peers in a file, with `zone_file` overriding their zones. Raise UsageError if invalid."""
    content = read_text(name, "the member list")
    try:
        located = list(_parse(content))
        bounds.whole(len(located), "the count of members", 1, bounds.MAX_MANAGERS)
        peers: list[Peer] = []
        for line, peer in located:
            with _at_line(line):
                _check_names(peer, peers, zones=not zone_file)
            peers.append(peer)
    except json.JSONDecodeError as error:
        raise UsageError(
            f"the member list {name!r}, line {error.lineno}: {error.msg}. It is truncated or not in a "
            f"supported format: {FORMS}"
        ) from None
    except UsageError as error:
        raise UsageError(f"the member list {name!r}: {error}") from None
    except (AttributeError, LookupError, RecursionError, TypeError, ValueError):
        raise UsageError(
            f"the member list {name[:80]!r} is truncated or not in a supported format: {FORMS}"
        ) from None
    zones = _zones(zone_file, peers) if zone_file else {}
    peers = [peer._replace(zone=zones.get(peer.id) or zones.get(peer.name, peer.zone)) for peer in peers]
    for peer in peers:
        if not peer.zone:
            raise UsageError(
                f"member {peer.name!r} has no zone: give --zone-of FILE with lines `MEMBER ZONE`"
            )
    # several servers may share a host
    names = [peer.name for peer in peers]
    return [p._replace(name=p.id) if p.id and names.count(p.name) > 1 else p for p in peers]


@contextmanager
def _at_line(line: int | None) -> Iterator[None]:
    """Add the line number, if known, to any error about an entry."""
    where = f"line {line}: " if line else ""
    try:
        yield
    except json.JSONDecodeError:
        raise  # It has a more precise line.
    except UsageError as error:
        raise UsageError(f"{where}{error}") from None
    except (AttributeError, LookupError, TypeError, ValueError):
        raise UsageError(f"{where}the entry is truncated or not in a supported format: {FORMS}") from None


def _check_names(peer: Peer, earlier: Sequence[Peer], *, zones: bool) -> None:
    if not 0 < len(peer.name) <= LONGEST_NAME:
        raise UsageError(f"{shortened(peer.name)}: names must have 1 to {LONGEST_NAME} printable characters")
    for text in (peer.name, peer.id, peer.zone, *peer.groups):
        if not text.isprintable():
            raise UsageError(f"{text[:40]!r} has control characters: use only printable characters")
    peers = [*earlier, peer]
    bounds.check_spelling((peer.name for peer in peers), "members")
    bounds.check_spelling((group for peer in peers for group in peer.groups), "groups")
    if zones:
        bounds.check_spelling((peer.zone for peer in peers), "zones")


def _parse(content: str) -> Iterator[tuple[int | None, Peer]]:
    """Yield each peer with its line number, where the format has one."""
    if NODE_LS.search(content):
        raise UsageError(
            "it is the output of `docker node ls`, which has no zone labels. Save the output of "
            "`docker node inspect $(docker node ls -q)` instead"
        )
    if re.match(r"\s*Node\s", content):
        yield from _raft_peers(content)
        return
    if re.search(r"^[ \t]*server\.\d", content, re.MULTILINE):
        yield from _zookeeper(content)
        return
    located = list(_entries(content))
    entries = [entry for _, entry in located]
    if any("members" in entry or "Endpoint" in entry for entry in entries):
        yield from ((None, peer) for peer in _etcd(entries))
    elif any("Spec" in entry for entry in entries):
        yield from ((None, peer) for peer in _swarm(entries))
    else:
        for line, entry in located:
            with _at_line(line):
                yield line, _own(entry)


def _entries(content: str) -> Iterator[tuple[int, Any]]:
    """Yield concatenated JSON documents with their line numbers, flattening top-level lists."""
    decoder = json.JSONDecoder(object_pairs_hook=unique_keys)
    gap = re.compile(r"[\s,]*")
    line = 1
    counted = 0
    at = 0

    def advance(position: int) -> int:
        nonlocal line, counted
        start = match.end() if (match := gap.match(content, position)) else position
        line = line + content.count("\n", counted, start)
        counted = start
        return start

    while (start := advance(at)) < len(content):
        with _at_line(line):
            document, at = decoder.raw_decode(content, start)
        if not isinstance(document, list):
            yield line, document
            continue
        end = start + 1
        for entry in document:
            _, end = decoder.raw_decode(content, advance(end))
            yield line, entry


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
    if len(lists) != 1 or len({entry["header"]["cluster_id"] for entry in (*lists, *statuses)}) != 1:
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
    from quorate.cli.planner.packages import require_package

    require_package("docker", "reading a swarm")
    from quorate.swarm.docker.client import read_nodes

    for node in read_nodes(entries):
        if node.role_changing:
            raise UsageError(
                f"{shortened(node.hostname_or_id)} is being promoted or demoted: list the members again"
            )
        if node.member:
            zone = node.labels.get(LABEL_ZONE, "")
            yield Peer(node.hostname_or_id, zone, reachable=node.reachable, id=node.id)


def _raft_peers(content: str) -> Iterator[tuple[int, Peer]]:
    """Parse a Consul, Nomad or Vault peer table. The state `follower` does not imply reachability."""
    (_, head), *rows = (
        (n, row.split()) for n, row in enumerate(content.splitlines(), 1) if row.strip("- \t")
    )
    for line, row in rows:
        cells = dict(zip(head, row, strict=False))
        with _at_line(line):
            weight = ("false", "true").index(cells["Voter"])
        yield line, Peer(cells["Node"], weight=weight, id=cells.get("ID", ""))


def _zookeeper(content: str) -> Iterator[tuple[int, Peer]]:
    found: dict[str, dict[int, str]] = {"server": {}, "group": {}, "weight": {}}
    lines: dict[tuple[str, int], int] = {}
    for line, text in enumerate(content.splitlines(), 1):
        if match := re.fullmatch(r"(server|group|weight)\.(\d+)\s*[=:]?\s*(.*)", text.strip()):
            lines[match[1], int(match[2])] = line
            if found[match[1]].setdefault(int(match[2]), match[3]) != match[3]:
                raise UsageError(f"line {line}: duplicate key {match[1]}.{match[2]}: remove one")
    for number in sorted(found["weight"].keys() - found["server"].keys()):
        raise UsageError(f"line {lines['weight', number]}: weight.{number} matches no server: remove it")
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
        with _at_line(lines["server", number]):
            host = address[1 : address.index("]")] if address[0] == "[" else address[: address.index(":")]
        with _at_line(lines.get(("weight", number))):
            weight = int(found["weight"].get(number, 1)) if number in voters else 0
        peer = Peer(host, weight=weight, groups=groups.get(number, ()), id=str(number))
        yield lines["server", number], peer


def _zones(name: str, peers: Sequence[Peer]) -> dict[str, str]:
    """Read the zone of each member, and report entries that match none of `peers`."""
    known = {key for peer in peers for key in (peer.name, peer.id)}
    zones: dict[str, str] = {}
    unmatched: dict[str, int] = {}
    used: dict[str, str] = {}
    for number, line in enumerate(read_text(name, "the zone list").splitlines(), start=1):
        where = f"line {number} of {name!r}"
        if not (cells := line.partition("#")[0].replace(",", " ").split()):
            continue
        if len(cells) != 2 or zones.setdefault(cells[0], cells[1]) != cells[1]:
            raise UsageError(f"{where} is {shortened(line)}: write each member once, with its zone")
        if not "".join(cells).isprintable():
            raise UsageError(f"{where} has control characters: use only printable characters")
        if cells[0] in known:
            used[cells[0]] = cells[1]
            bounds.check_spelling(used.values(), f"{where}: zones")
        else:
            unmatched[cells[0]] = number
    if not zones:
        raise UsageError(f"the zone list {name!r} is empty: add `MEMBER ZONE` lines, or omit --zone-of")
    # One list can serve several clusters, so only an entry that resembles an unlisted member is an error.
    unlisted = [peer.name.lower() for peer in peers if not {peer.name, peer.id} & used.keys()]
    for member, number in unmatched.items():
        if hint := nearest(member[:LONGEST_NAME].lower(), unlisted):
            raise UsageError(f"line {number} of {name!r}: {shortened(member)} matches no member{hint}")
    if unmatched:
        listed = ", ".join(f"{member} (line {number})" for member, number in list(unmatched.items())[:3])
        more = f" and {len(unmatched) - 3} more" if len(unmatched) > 3 else ""
        complain("warning", f"{name!r}: no member matches {listed:.300}{more}")
    return used
