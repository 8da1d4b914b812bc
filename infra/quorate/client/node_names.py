"""Translate between a node's names for a command, without a login or a leader."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field

from quorate.client.access.find_nodes import running_nodes
from quorate.client.aws.errors import translate_aws_errors
from quorate.client.aws.instances import describe_instances
from quorate.client.aws.session import CALLS
from quorate.client.request_table import RequestTable
from quorate.contract.cluster_names import TAG_CLUSTER
from quorate.contract.hostnames import INSTANCE_ID, NODE_ID, hostname_of, ids_in, with_hostnames
from quorate.contract.node_list import ListedNode
from quorate.errors import QuorateError, Unknown


@dataclass
class NodeNames:
    """A callable that replaces a message's IDs with hostnames. An ID stays if it cannot be looked up.

    It remembers names, so keep one for a whole command that terminates nodes. `keep_ids` also shows the IDs,
    for a command whose remedies are in EC2. Without `ask_ec2`, only the leader's node list is read.
    """

    table: RequestTable
    keep_ids: bool = False
    ask_ec2: bool = True
    hostnames: dict[str, str] = field(default_factory=dict)
    _searched: set[str] = field(default_factory=set)
    _unlisted: set[str] = field(default_factory=set)
    """Instances that are not in the swarm, such as failed launches. Their logs are found by ID."""

    def __call__(self, text: str) -> str:
        self.look_up(text)
        shown_with_id = self.hostnames if self.keep_ids else self._unlisted
        return with_hostnames(text, self.hostnames, shown_with_id)

    def look_up(self, text: str) -> None:
        """Add the names for the IDs in `text` to `hostnames`. Each ID is searched for only once."""
        if unknown := ids_in(text) - self.hostnames.keys() - self._searched:
            self._searched |= unknown
            self._read_list()
            if self.ask_ec2:
                unnamed = unknown - self.hostnames.keys()
                self._describe(sorted(filter(INSTANCE_ID.fullmatch, unnamed)))

    def wrap(self, report: Callable[[str, str], None]) -> Callable[[str, str], None]:
        """Translate the subject and the text of each progress line."""
        return lambda subject, text: report(self(subject), self(text))

    @contextmanager
    def in_errors(self) -> Iterator[None]:
        """Translate the message of an error that leaves the block."""
        try:
            yield
        except QuorateError as error:
            error.args = (self(str(error)),)
            raise

    def instance_of(self, name: str) -> str:
        """Return the instance ID for any name of a node, or the name itself if no single node has it."""
        if INSTANCE_ID.fullmatch(name):
            return name
        matches: set[str] = set()
        if not NODE_ID.fullmatch(name):
            # EC2 comes first, because an address in an old list may belong to another instance by now.
            with suppress(Unknown):
                matches = {node.instance for node in running_nodes(self.table) if name in node.names}
        if not matches:
            matches = {node.instance for node in self._read_list() if name in node.names and node.instance}
        return matches.pop() if len(matches) == 1 else name

    def _read_list(self) -> tuple[ListedNode, ...]:
        with suppress(Unknown):
            if listed := self.table.node_list():
                self.hostnames |= listed.hostnames
                self._unlisted -= listed.hostnames.keys()
                return listed.nodes
        return ()

    def _describe(self, instances: list[str]) -> None:
        if not instances:
            return
        try:
            with translate_aws_errors("ec2 DescribeInstances"):
                described = describe_instances(self.table.session.client("ec2", config=CALLS), instances)
        except Unknown:
            self.ask_ec2 = False  # Each further attempt could delay a message by half a minute.
            return
        cluster_tag = {"Key": TAG_CLUSTER, "Value": self.table.cluster}
        for raw in described:
            if cluster_tag in raw.get("Tags", ()) and raw.get("PrivateIpAddress"):
                self.hostnames[raw["InstanceId"]] = hostname_of(raw["PrivateIpAddress"])
                self._unlisted.add(raw["InstanceId"])
