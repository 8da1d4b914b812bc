"""Each Prometheus rule fires and clears like its CloudWatch alarm, according to `promtool test rules`."""

import json
import subprocess

import pytest

from quorate.contract.metrics import Metric
from quorate.settings import Settings
from quorate.settings.alarms import alarms_of

from .alert_rules import RULES

pytestmark = pytest.mark.part("operations")
STACK = {"zones": ["use1-az1", "use1-az2", "use1-az4"], "image": "ami-12345678", "backup": True}
POOL = {"name": "general", "min": 1, "max": 1, "instanceTypes": ["t3.small"]}
ALARMS = alarms_of(Settings.model_validate(STACK | {"workers": [POOL], "durableVolumes": True}))


def case(changed, firing, follower="_"):
    """`changed` overrides healthy series. `firing` gives the only alert at each minute, or None."""
    values = {alarm.metric: f"{alarm.threshold}+0x30" for alarm in ALARMS} | changed
    series = {
        f'{metric.series}{{cluster="shop",instance="a"}}': samples for metric, samples in values.items()
    }
    series['quorate_leader_present{cluster="shop",instance="b"}'] = follower
    return {
        "interval": "1m",
        "input_series": [{"series": name, "values": samples} for name, samples in series.items()],
        "promql_expr_test": [
            {
                "expr": 'count by (alertname) (ALERTS{alertstate="firing"})',
                "eval_time": f"{minute}m",
                "exp_samples": [{"labels": f'{{alertname="Quorate{name}"}}', "value": 1}] if name else [],
            }
            for minute, name in firing.items()
        ],
    }


def test_prometheus_alert_rules_match_the_cloudwatch_alarms(prometheus, tmp_path):
    assert {alarm.metric for alarm in ALARMS} == set(Metric)
    cases = [
        case({}, {20: None}, follower="0+0x30"),
        case({Metric.LEADER_PRESENT: "1 stale _ _ _ 1"}, {2: None, 4: "NoMetrics", 6: None}),
        case(
            {Metric.CRASH_LOOPING_SERVICES: "0 1 0 1 0+0x20"},
            {0: None, 2: "CrashLoop", 7: "CrashLoop", 10: None},
        ),
        case({Metric.FAILED_JOBS: "0 1 0+0x20"}, {0: None, 2: "JobFailed", 5: "JobFailed", 8: None}),
    ]
    for alarm in (alarm for alarm in ALARMS if not alarm.any_value):
        minutes, bad = (
            alarm.periods * alarm.period_seconds // 60,
            alarm.threshold + (-1 if alarm.below else 1),
        )
        firing = {minutes - 1: None, minutes: alarm.name.title().replace("-", ""), 17: None}
        cases.append(case({alarm.metric: f"{bad}+0x15 {alarm.threshold}+0x5"}, firing))
    path = tmp_path / "tests.yml"
    path.write_text(json.dumps({"rule_files": [str(RULES)], "evaluation_interval": "15s", "tests": cases}))
    subprocess.run([prometheus / "promtool", "test", "rules", path], check=True)
