"""The `status` warnings about services whose tasks get no credentials."""

from dataclasses import replace

import pytest

from quorate.agent.steward.reporting.role_warnings import role_warnings
from quorate.contract.service_roles import PlannedRole
from quorate.placement.inputs import Occupancy, Task
from quorate.swarm.state.demand import Demand
from quorate.swarm.state.services import SwarmService

from ....deploy.role_specs import MANAGER, OLD_WORKER, TOKEN, URI, WORKER, spec
from ..volumes.world import PLAN

WITH_ROLE = replace(PLAN, service_roles=(PlannedRole("uploads", "arn"),))


@pytest.mark.parametrize(
    ("given", "node", "expected"),
    [
        (spec(env=[TOKEN, URI]), WORKER, []),
        (spec(None), OLD_WORKER, []),
        (spec(), WORKER, [("role-variables", URI)]),
        (spec("deleted", [TOKEN, URI]), WORKER, [("role-unknown", "'deleted'")]),
        (spec(None, [TOKEN, URI]), OLD_WORKER, [("role-nodes-outdated", "batch-1")]),
    ],
)
def test_status_warns_only_about_a_service_whose_tasks_get_no_credentials(given, node, expected):
    occupancy = Occupancy((MANAGER, WORKER, OLD_WORKER), (), (Task("id", node.id),))

    warnings = list(role_warnings(Demand(occupancy, (SwarmService("id", 1, given),)), WITH_ROLE))

    assert len(warnings) == len(expected)
    for warning, (code, text) in zip(warnings, expected, strict=True):
        assert (warning.code, warning.subject) == (code, "shop_api") and text in warning.message
