"""The rules that protect nodes with the awslogs driver. test_log_guard.py runs them in whole updates."""

from types import SimpleNamespace

import pytest

from quorate.components.lookup import deployed_stack
from quorate.contract.user_data import UNSET
from quorate.settings.changes.logs import LaunchedNodes, LogChanges, plan_log_changes
from quorate.settings.problems import SettingsRefused

from ..cluster.drill.surveys import PLAN
from .conftest import ACCEPTED

POOL = ACCEPTED["workers"][0]["name"]
AWSLOGS = {"logDriver": "awslogs", "logOptions": {"awslogs-group": "swarm"}}


def user_data(driver="awslogs", pool=POOL, **options):
    groups = {"agent_log_group": UNSET, "container_log_group": UNSET}
    return SimpleNamespace(
        engine_log_driver=driver, log_options=options, pool=pool, region="us-east-1", **groups
    )


def plan(settings, template, node, record):
    return plan_log_changes(settings, template, lambda: [LaunchedNodes(node, ["i-1"])], "quorate", record)


def test_a_nat_gateway_stays_while_nodes_send_logs_to_another_region(settings):
    node = user_data(**{"awslogs-region": "eu-west-1"})
    with pytest.raises(SettingsRefused, match="must be nat while nodes send logs to another region"):
        plan(settings(egress="endpoints", endpoints=["logs"]), node, node, None)


@pytest.mark.parametrize("options", [{"awslogs-region": "eu-west-1"}, {}], ids=["one update", "two updates"])
def test_a_nat_gateway_also_stays_if_only_the_drivers_region_has_changed(settings, options):
    node = user_data(**{"awslogs-region": "eu-west-1"})
    with pytest.raises(SettingsRefused, match="must be nat while nodes send logs to another region"):
        plan(settings(egress="endpoints", engine=AWSLOGS), user_data(**options), node, ())


def test_a_region_that_is_still_configured_is_left_to_preflight(settings):
    options = {"awslogs-group": "swarm", "awslogs-region": "eu-west-1"}
    configured = settings(egress="endpoints", engine=AWSLOGS | {"logOptions": options})
    assert not plan(configured, user_data(**options), user_data(**options), ()).warnings


@pytest.mark.parametrize("template", [None, user_data()], ids=["new stack", "existing stack"])
def test_a_stack_with_the_driver_has_a_record(settings, template):
    assert plan(settings(engine=AWSLOGS), template, user_data(), None).awslogs_policies == ()


@pytest.mark.parametrize("deployed_plan", [None, PLAN], ids=["no plan", "plan"])
def test_the_next_update_reads_the_record_from_the_outputs(monkeypatch, deployed_plan):
    records = SimpleNamespace(previous={"prod": {"awslogs": {"policies": [POOL]}}})
    monkeypatch.setattr(deployed_stack, "stack_records", lambda: records)
    monkeypatch.setattr(deployed_stack, "_read_plan", lambda _: deployed_plan)
    monkeypatch.setattr(deployed_stack, "_read_report", lambda _: None)
    assert deployed_stack.read_deployed_stack("prod").awslogs_policies == (POOL,)


def test_the_record_lasts_until_no_node_has_the_driver(settings):
    plain = user_data(UNSET)
    assert plan(settings(), plain, user_data(), ()).awslogs_policies == ()
    assert plan(settings(), plain, plain, (POOL,)) == LogChanges()


def test_a_pool_may_lose_its_policies_if_only_other_nodes_have_the_driver(settings):
    assert plan(settings(), user_data(UNSET), user_data(pool="other"), (POOL,)).warnings


@pytest.mark.parametrize(
    ("keys", "driver"), [({"egress": "endpoints"}, UNSET), ({"engine": AWSLOGS}, "awslogs")]
)
def test_an_update_that_removes_nothing_reads_no_instances(settings, keys, driver):
    template = user_data(driver, **AWSLOGS["logOptions"])
    assert not plan_log_changes(settings(**keys), template, None, "quorate", None).warnings
