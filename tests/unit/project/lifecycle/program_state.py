"""Builds the state and the previews of a stack whose own program calls `Cluster`."""

import json
from pathlib import Path

from quorate.client.stack_clusters import CLUSTER_TYPE

ACCOUNT = "123456789012"
PROGRAM = "from quorate.components import Cluster\n"


def use_own_program(config="aws:region: us-east-1"):
    Path("__main__.py").write_text(PROGRAM)
    Path("Pulumi.trial.yaml").write_text(f"config:\n  {config}\n")


def declared(kind, name, parent=None, **fields):
    """Return an entry of the state. As in Pulumi, its URN has the types of its ancestors."""
    types = f"{parent['urn'].split('::')[2]}${kind}" if parent else kind
    entry = {"urn": f"urn:pulumi:trial::shop::{types}::{name}", "type": kind, "id": name, "inputs": {}}
    return (
        entry | {"custom": kind.startswith(("aws:", "pulumi:")), "parent": parent and parent["urn"]} | fields
    )


def cluster_entries(name, *, protect=False, region="us-east-1", account=ACCOUNT, pools=("web",)):
    """Return a cluster's component, an inner component, its table and a group for each pool."""
    exports = {"cluster": name, "region": region, "groups": {"workers": dict.fromkeys(pools, "group")}}
    component = declared(CLUSTER_TYPE, name, outputs=exports)
    inner = declared("quorate:components:Rendezvous", f"{name}/rendezvous", component)
    table = declared(
        "aws:dynamodb/table:Table",
        f"{name}/rendezvous",
        inner,
        inputs={"name": name},
        outputs={"arn": f"arn:aws:dynamodb:{region}:{account}:table/{name}"},
        protect=protect,
    )
    groups = [declared("aws:autoscaling/group:Group", f"{name}-worker-{pool}", inner) for pool in pools]
    return [component, inner, table, *groups]


def store_preview(*, create=(), delete=(), update=(), warnings=()):
    steps = [{"op": "create", "urn": entry["urn"], "newState": entry} for entry in create]
    steps += [{"op": "delete", "urn": entry["urn"], "oldState": entry} for entry in delete]
    steps += [{"op": "update", "urn": entry["urn"], "oldState": entry, "newState": entry} for entry in update]
    diagnostics = [{"message": f"warning: {text}\n", "severity": "warning"} for text in warnings]
    Path("preview.json").write_text(json.dumps({"steps": steps, "diagnostics": diagnostics}))
