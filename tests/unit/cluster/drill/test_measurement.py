"""What a drill predicts for each service, and when a measurement contradicts it."""

from dataclasses import replace

import pytest

from quorate.cluster.drill.measure import Measurement, Sample
from quorate.cluster.drill.prediction import predict

from .surveys import CUT_OFF, ELECTED, NODES, nodes_with, service, survey

INSTANCES = [node.instance for node in NODES]


@pytest.mark.parametrize(
    ("deployed", "remaining", "twice"),
    [
        (service("web", "a1 a2 b1"), 3, 2),
        (service("single", "a1"), 1, 1),
        (service("zonal", "a1", Constraints=["node.labels.quorate.zone==a"]), 0, 0),
        (service("large", "a1 a2 b1 b2 c1", cpus=2), 4, 1),
        (service("agent", "a1 a2 b1", mode="Global"), 1, 0),
        (service("slow", "a1 b1", restart={"Condition": "on-failure", "Delay": 300 * 10**9}), 1, 1),
    ],
    ids=lambda value: value[0].name if isinstance(value, tuple) else "",
)
def test_a_drill_predicts_how_many_tasks_remain_and_how_many_run_twice(deployed, remaining, twice):
    prediction = predict(survey(deployed, service("elsewhere", "c2")))
    assert [(effect.remaining, effect.twice) for effect in prediction.services] == [(remaining, twice)]
    assert (prediction.instances, prediction.election) == (("i-a0", "i-a1", "i-a2"), True)


@pytest.mark.parametrize(("on", "first_back"), [("a1", ("i-a1",)), ("a1 a2", ()), ("b1", ())])
def test_a_durable_volumes_node_returns_first_if_another_could_take_its_task(on, first_back):
    mount = {"Type": "volume", "Source": "db", "VolumeOptions": {"DriverConfig": {"Name": "quorate-ebs"}}}
    assert predict(survey(service("db", on, mounts=[mount]))).first_back == first_back


def test_only_a_new_kind_of_effect_invalidates_a_confirmed_prediction():
    confirmed = predict(survey(service("web", "a1 b1")))
    assert not predict(survey(service("web", "a1 a2 b1"))).adds_risk_to(confirmed)
    assert predict(survey(service("web", "a1 b1"), service("cron", "a1"))).adds_risk_to(confirmed)


def measure(*steps, seconds=180, outcomes=(), instances=INSTANCES):
    """Each step is a time, the nodes, and where the tasks of a service with two replicas run."""
    web = service("web", "a1 b1")
    measurement = Measurement(survey(web), predict(survey(web)), seconds, lambda _: None)
    for at, nodes, on in steps:
        measurement.add(Sample(at, nodes, [web[0]], service("web", on)[1]))
    return measurement.result(outcomes, instances)


BEFORE, LED = (1, NODES, "a1 b1"), (12, nodes_with(**ELECTED), "a1 b1")
MOVED, STILL_OUT, BACK = (40, CUT_OFF, "b1 c1"), (181, CUT_OFF, "b1 c1"), (187, NODES, "b1 c1")


def test_a_drill_does_not_count_the_leader_or_the_tasks_that_are_cut_off():
    result = measure(BEFORE, LED, MOVED, STILL_OUT, BACK, outcomes=[(3, True), (50, False), (183, True)])
    assert (result.seconds_to_leader, result.seconds_to_full_count, result.seconds_to_recovery) == (12, 40, 7)
    assert (result.failed_requests, result.requests, result.seconds_to_last_failure) == (2, 3, 3)
    assert result.as_predicted


@pytest.mark.parametrize(
    ("result", "mismatch"),
    [
        (measure(BEFORE, BACK), "observed no leader"),
        (measure((70, CUT_OFF, "b1 c1"), BACK), "the election took 70 s"),
        (measure(LED, (170, CUT_OFF, "b1"), BACK), "did not reach its predicted replica count"),
        (measure(LED, (130, CUT_OFF, "b1 c1"), BACK), "rescheduling took 130 s"),
        (measure(LED, MOVED, BACK, outcomes=[(150, True)]), "failures took 150 s"),
        (measure((12, nodes_with(**ELECTED), "b1 c1"), BACK), "never listed a0, a1, a2 as down"),
        (measure(LED, MOVED, STILL_OUT), "did not recover"),
        (measure(LED, MOVED, (187, NODES, "b1")), "did not recover"),
        (measure(LED, MOVED, BACK, instances=INSTANCES[1:]), "lost a0"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_a_drill_names_each_difference_from_its_prediction(result, mismatch):
    (found,) = result.to_json()["differences"]
    assert mismatch in found and not result.as_predicted


def test_failures_after_the_first_nodes_have_returned_are_not_attributed_to_the_cut():
    measurement = Measurement(survey(), replace(predict(survey()), first_back=("i-a1",)), 180, print)
    result = measurement.result([(8, True), (170, True)], INSTANCES)
    assert (result.failed_requests, result.seconds_to_last_failure) == (2, 8)


def test_a_cut_that_is_too_short_for_rescheduling_does_not_contradict_the_prediction():
    result = measure(LED, (31, NODES, "a1 b1"), seconds=30)
    assert result.seconds_to_full_count is None and result.as_predicted
    assert not replace(result, outage_seconds=None).as_predicted
