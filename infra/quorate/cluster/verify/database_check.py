"""Check that each RDS instance has its standby and backups, and that every node reaches it."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial

from quorate.client.background import for_each
from quorate.client.request_table import RequestTable
from quorate.cluster.status.databases import database_state, read_databases
from quorate.cluster.verify.probe_nodes import NodeLogin
from quorate.cluster.verify.results import CheckResult, NodeProblem, failed, passed
from quorate.contract.databases import POSTGRES_PORT
from quorate.errors import Unknown
from quorate.plurals import counted

_NAME = "database"


def check_databases(table: RequestTable, logins: Sequence[NodeLogin], seconds: float) -> CheckResult:
    instances = read_databases(table).instances
    for instance in instances:
        state = database_state(table, instance)
        if state.error:
            raise Unknown(state.problem)
        if state.problem:
            return failed(_NAME, "degraded", state.problem, "See `quorate docs databases alarms`")
        outcomes = for_each(partial(_connect, instance.host, seconds), logins)
        if problems := [problem for problem in outcomes if problem]:
            fix = f"Allow TCP {POSTGRES_PORT} from the nodes to the instance with `pulumi up --refresh`"
            return failed(_NAME, "unreachable", f"cannot connect to database {instance.name}", fix, problems)
    return passed(
        _NAME,
        f"{counted(len(instances), 'database')} with backups, reachable from {counted(len(logins), 'node')}",
    )


def _connect(host: str, seconds: float, login: NodeLogin) -> NodeProblem | None:
    try:
        # Bash opens a TCP connection for a redirection to /dev/tcp/HOST/PORT.
        # `:` does nothing else, and $0 and $1 are the two arguments after the script.
        connect_script = ': >"/dev/tcp/$0/$1"'
        login.run(["bash", "-c", connect_script, host, str(POSTGRES_PORT)], seconds)
    except Unknown:
        if login.tunnel.lost:
            raise
        return NodeProblem(login.node.name, "no-connection")
    return None
