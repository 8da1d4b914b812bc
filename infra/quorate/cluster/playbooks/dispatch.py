"""Decide whether a command needs its playbook. Starting Ansible takes most of a short command's time.

Every change runs in its playbook. A check changes nothing, so it runs the playbook's task in this process,
with the task's rules and messages. Such a check also refuses a node that the leader does not list.
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from typing import Any

from quorate.client.find_cluster import find_region
from quorate.client.request_table import RequestTable
from quorate.cluster.playbooks.playbook_task import run_task
from quorate.cluster.playbooks.request_task import answer_result
from quorate.cluster.playbooks.run_playbook import FAILED, PlaybookRun, run_playbook, task_options
from quorate.cluster.pools.group import PoolGroup
from quorate.contract.requests import REFUSED, ReasonCode, Request, StewardAnswer
from quorate.errors import QuorateError, Unknown, UsageError


def dispatch(
    name: str, variables: Mapping[str, Any], *, check: bool, verbose: bool, say: Callable[[str], None]
) -> tuple[Mapping[str, Any] | None, QuorateError | None]:
    """Like `run_playbook`, and raises UsageError for an unknown pool. `verbose` always runs Ansible."""
    _require_utf8(variables)
    if verbose or not (check or _has_unknown_name(variables)):
        return run_playbook(name, variables, check=check, verbose=verbose, say=say)
    # `level` selects a second task of scale.yml, which a check skips.
    options = {option: value for option, value in variables.items() if option != "level"}
    result = run_task(**task_options({"kind": name, **options}), check=True, say=say)
    if not check:
        if result["code"] != ReasonCode.INVALID:  # The node may have joined after the list was written.
            return run_playbook(name, variables, check=False, verbose=False, say=say)
        if forecast := result.get("forecast"):
            result = _as_refused_request(name, variables["nodes"], forecast)
    return result, PlaybookRun(result=result).error(f"{name}.yml", FAILED if result["failed"] else 0)


def _require_utf8(variables: Mapping[str, Any]) -> None:
    for name, value in variables.items():
        # Python decodes the bytes of an argument that are not UTF-8 as surrogates.
        if re.search(r"[\ud800-\udfff]", json.dumps(value, ensure_ascii=False)):
            raise UsageError(f"invalid {name} {value!r:.80}: expected UTF-8 text")


def _as_refused_request(kind: str, nodes: Sequence[str], forecast: Mapping[str, Any]) -> dict[str, Any]:
    """Without --check, scripts expect the document of a request, and not that of a forecast."""
    request = Request(id=forecast["request"], kind=kind, nodes=tuple(nodes))
    response = StewardAnswer(request.id, REFUSED, code=forecast["code"], reason=forecast["refused"])
    return answer_result(request, response)


def _has_unknown_name(variables: Mapping[str, Any]) -> bool:
    """Return whether the leader does not list a named node. The steward decides, as the list can lag."""
    pool, nodes = variables.get("pool"), variables.get("nodes")
    if not pool and not nodes:
        return False
    with suppress(Unknown):  # The playbook reports a failed call.
        table = RequestTable(variables["cluster"], find_region(variables["region"]))
        if pool:
            PoolGroup(table.cluster, table.session, pool).size()
        if nodes and (listed := table.node_list()) and not listed.omitted:
            return not {name for node in listed.nodes for name in node.names}.issuperset(nodes)
    return False
