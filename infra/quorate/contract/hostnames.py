"""Name nodes by hostname in text for operators.

The steward and AWS identify a node by its instance ID or Swarm node ID, which never change and are never
reused. Messages are translated where they are shown or recorded, which also covers those of older agents.
"""

from __future__ import annotations

import re
from collections.abc import Container, Mapping

INSTANCE_ID = re.compile(r"i-[0-9a-f]{8,17}")
NODE_ID = re.compile(r"[0-9a-z]{25}")
_TOKEN = re.compile(
    # A quoted command, or an ID that is not part of a constraint, path or longer name.
    r"`[^`]*`"
    rf"|(?<![\w./=:-])(?<!= )(?P<id>{INSTANCE_ID.pattern}|{NODE_ID.pattern})(?![\w/-])(?P<details> \()?"
)


def hostname_of(address: str) -> str:
    """Return the hostname that the image derives from a private IP address, whatever EC2's DNS name is."""
    return f"ip-{address.replace('.', '-')}"


def ids_in(text: str) -> set[str]:
    """Return the words that could be instance IDs or node IDs."""
    return set(re.findall(rf"\b(?:{INSTANCE_ID.pattern}|{NODE_ID.pattern})\b", text))


def with_hostnames(text: str, hostnames: Mapping[str, str], keep: Container[str] = ()) -> str:
    """Replace the known IDs with hostnames.

    An ID follows its hostname in parentheses if it is in `keep`, or if the hostname would be ambiguous: an
    address can be reused, and an instance that joins again becomes a new node. A quoted command keeps an ID
    whose hostname any other node has, and one that deletes data always does, because it may be run later.
    """
    known = {key: hostnames[key] for key in ids_in(text) if key in hostnames}
    owners: dict[tuple[str, bool], list[str]] = {}
    for key, hostname in known.items():
        owners.setdefault((hostname, key.startswith("i-")), []).append(key)
    ambiguous = {key for keys in owners.values() if keys[1:] for key in keys}

    def in_command(word: str) -> str:
        if word not in known or word in keep:
            return word
        namesakes = (key for key, hostname in hostnames.items() if hostname == known[word] and key != word)
        is_shared = any(key.startswith("i-") == word.startswith("i-") for key in namesakes)
        return word if is_shared else known[word]

    def translate(match: re.Match[str]) -> str:
        if match[0].startswith("`"):
            if not match[0].startswith("`quorate cluster ") or " -- " in match[0]:
                return match[0]  # Only Quorate's own commands accept a hostname.
            words = match[0][1:-1].split(" ")
            return match[0] if "--delete-volumes" in words else f"`{' '.join(map(in_command, words))}`"
        key = match["id"]
        details = match["details"] or ""
        if key not in known:
            return match[0]
        earlier = text[max(0, match.start() - 300) : match.start()]
        previous = earlier.removesuffix(" (").rpartition(" ")[2]
        if earlier.endswith(" (") and known.get(previous, previous) == known[key]:
            return match[0]  # It already follows its node's name.
        if key in keep or key in ambiguous:
            return f"{known[key]} ({key}{', ' if details else ')'}"
        return known[key] + details

    return _TOKEN.sub(translate, text) if known else text
