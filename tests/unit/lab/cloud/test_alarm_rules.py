"""The lab evaluates alarms by CloudWatch's rules for missing data and warm-up."""

import pytest

from quorate_lab.cloud.alarm_rules import Evaluation, next_state

ALARM = {
    "Period": 30,
    "EvaluationPeriods": 2,
    "Statistic": "Maximum",
    "ComparisonOperator": "LessThanThreshold",
    "Threshold": 1,
    "TreatMissingData": "breaching",
    "WarmUpConfiguration": {"WarmUpPeriodDurationInMinutes": 30},
}


@pytest.mark.parametrize(
    ("oldest_first", "needed", "states"),
    [
        ("0-X-X", 3, "OK OK OK OK"),
        ("0----", 3, "OK OK OK OK"),
        ("-----", 3, "INSUFFICIENT_DATA kept ALARM OK"),
        ("0XX-X", 3, "ALARM ALARM ALARM ALARM"),
        ("--X--", 3, "ALARM kept ALARM OK"),
        ("0-X-X", 2, "ALARM ALARM ALARM ALARM"),
        ("0-X--", 2, "OK OK ALARM OK"),
        ("---X-", 2, "ALARM kept ALARM OK"),
    ],
)
def test_simulated_cloudwatch_alarms_evaluate_real_data_points_before_missing_ones(
    oldest_first, needed, states
):
    points = [{"0": False, "X": True, "-": None}[point] for point in reversed(oldest_first)]
    treatments = ("missing", "ignore", "breaching", "notBreaching")
    assert [next_state(points, 3, needed, missing, "kept") for missing in treatments] == states.split()


@pytest.mark.parametrize(
    ("samples", "changes"),
    [
        ([], [(1800, "ALARM")]),
        ([(300, 1), (330, 1)], [(330, "OK"), (540, "ALARM")]),
        ([(300, 1), (330, 1), (331, 0), (370, 0), (400, 0)], [(330, "OK"), (390, "ALARM")]),
    ],
)
def test_a_cloudwatch_alarm_warms_up_and_fires_sooner_on_bad_than_on_missing_data(samples, changes):
    evaluation = Evaluation(ALARM, created=0)
    evaluation.advance(samples, now=2000)
    assert [(at, state) for at, _, state in evaluation.history] == changes
