"""The predicted effects of a drain and of a zone outage."""

from quorate.cli.cluster.render.forecast import shown
from quorate.contract.forecasts import DrainForecast, ServiceForecast
from quorate.deploy.check.capacity import describe
from quorate.placement.scheduler import PlacementOutcome


def test_a_move_warns_that_connections_close():
    text = "\n".join(shown(DrainForecast("r1", services=(ServiceForecast("shop_db", 1, "moves"),))))
    assert "Connections to a moved task close" in text and "without downtime" not in text


def test_nodes_that_fail_a_constraint_are_not_said_to_have_it():
    outcome = PlacementOutcome("redis", 1, 0, reasons=(("constraint zone==a", 2),))
    assert describe(outcome) == "1 of 1 task of redis (2 nodes ruled out: constraint zone==a)"
