"""`quorate variables copy`: store the variables of another stack, without printing any."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace

from quorate.cli.app import common
from quorate.cli.cluster.common import add_check
from quorate.cli.command import Parser, complain
from quorate.errors import Failed, UsageError

DESCRIPTION = """\
Copy another stack's stored variables, without printing their values. Variables
that it lacks are kept. Its cluster must be in this account, but need not run."""
EXAMPLES = """\
quorate variables copy --from shop-staging --env demo --check
quorate variables copy --from shop --cluster shop-trial"""


def parser() -> Parser:
    parser = common.new_parser("variables copy", DESCRIPTION, EXAMPLES)
    add = parser.add_argument
    add("--from", dest="source", metavar="STACK", required=True, help="Stack to copy from")
    add("--cluster", dest="source_cluster", metavar="NAME", help="Its cluster (default: this application's)")
    add("--region", dest="source_region", metavar="REGION", help="Its region (default: this application's)")
    add("--yes", action="store_true", help="Replace different values without asking")
    add_check(parser)
    return parser


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    from quorate.app.variables.store import VariableStore
    from quorate.cli.app.variables.change import change_variables
    from quorate.cli.confirmation import confirm

    stack = arguments.source
    region = arguments.source_region or ""
    given = {"from": stack, "cluster": arguments.source_cluster, "region": arguments.source_region}
    for option, value in given.items():
        if value is not None and not re.fullmatch(r"[A-Za-z0-9][\w-]{0,62}", value, re.ASCII):
            raise UsageError(f"invalid --{option} {value!r:.80}: expected up to 63 letters, digits, - and _")
    application, table = common.open_application(arguments)
    cluster = arguments.source_cluster or table.cluster
    if (stack, cluster) == (application.stack, table.cluster) and region in {"", application.region}:
        raise UsageError(
            f"{stack} is also the destination. Choose that with --env, or the source with --cluster"
        )
    source = VariableStore(table, replace(application, name=stack, env=""), cluster=cluster, region=region)
    if not (stored := source.read(any_owner=True)).in_use:
        raise Failed(
            f"{stack} has no stored variables on cluster {cluster}. Name a stack, such as "
            f"{application.name} or {application.name}-staging, and check --cluster and --region"
        )
    before = VariableStore(table, application).read().values
    replaced = ", ".join(name for name, value in stored.values.items() if before.get(name, value) != value)
    complain("quorate variables copy", f"from {stack} on {cluster} to {application.stack} on {table.cluster}")
    if replaced and not arguments.check:
        complain("quorate variables copy", f"{application.stack} has other values of {replaced}")
        confirm(arguments, "Replace them?")
    return change_variables(arguments, stored.values, unset_if_absent=stored.unset)
