"""Ask the leader whether it pins services, for a pipeline that has no access to the table."""

from __future__ import annotations

import shlex

from quorate.client.access.engine_tunnel import EngineTunnel
from quorate.client.access.leader_calls import LeaderCalls
from quorate.client.request_table import RequestTable
from quorate.contract.items import PLAN_ITEM
from quorate.errors import Unknown
from quorate.swarm.volume_copy import PYTHON

# Takes a region, a table, the plan's key and an endpoint as arguments, and prints True or False.
_SCRIPT = """\
import json, sys, botocore.session
endpoint = sys.argv[4] or None
client = botocore.session.get_session().create_client("dynamodb", sys.argv[1], endpoint_url=endpoint)
item = client.get_item(TableName=sys.argv[2], Key={"id": {"S": sys.argv[3]}}, ConsistentRead=True)["Item"]
print(json.loads(item["document"]["S"]).get("pin_volumes", False))"""
_AGENTS_ENDPOINT = '"$(sed -n s/^AWS_ENDPOINT_URL=//p /etc/quorate/environment)"'


def read_pin_setting(table: RequestTable, leader: LeaderCalls | None) -> bool | None:
    """Return the cluster's `pinVolumes`, or None if the leader does not tell."""
    tunnel = leader.connection if leader else None
    if not isinstance(tunnel, EngineTunnel):
        return None
    program = shlex.join([PYTHON, "-c", _SCRIPT, table.session.region_name, table.table, PLAN_ITEM])
    try:
        printed = tunnel.run(f"sudo -n {program} {_AGENTS_ENDPOINT}", b"")
    except Unknown:
        return None
    return {b"True": True, b"False": False}.get(printed.strip())
