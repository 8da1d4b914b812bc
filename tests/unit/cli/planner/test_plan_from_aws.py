"""`plan --from-aws` on moto, whose offerings are a copy of AWS's: use1-az3 has no Nitro types."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from moto import mock_aws

from quorate.cli.quorum_layout import run
from quorate.errors import Failed, Unknown, UsageError


@pytest.fixture(autouse=True)
def _account(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    for name in ("ENDPOINT_URL", "REGION", "DEFAULT_REGION", "PROFILE"):
        monkeypatch.delenv(f"AWS_{name}", raising=False)
    monkeypatch.setenv("AWS_CONFIG_FILE", "/nonexistent")
    with mock_aws():
        yield


def plan(options: str, capsys: pytest.CaptureFixture[str]) -> Any:
    assert run(["plan", "--from-aws", "--json", *options.split()]) == 0
    return json.loads(capsys.readouterr().out)


def test_the_planner_excludes_and_names_a_zone_without_the_instance_type(
    capsys: pytest.CaptureFixture[str],
) -> None:
    found = plan("--managers 5 --region us-east-1", capsys)
    assert found["question"]["zone"] == ["use1-az1", "use1-az2", "use1-az4", "use1-az5", "use1-az6"]
    assert found["layouts"][0]["layout"] == [1, 1, 1, 1, 1]
    assert "excluded because t3.small is not offered there: use1-az3" in found["advice"]


def test_the_planner_uses_no_more_zones_than_there_are_managers_or_than_requested(
    capsys: pytest.CaptureFixture[str],
) -> None:
    assert plan("--managers 3 --region us-east-1", capsys)["layouts"][0]["layout"] == [1, 1, 1]
    assert plan("--managers 5 --zones 3 --region us-east-1", capsys)["layouts"][0]["layout"] == [2, 2, 1]


def test_the_planner_notes_in_other_regions_that_prices_are_for_us_east_1(
    capsys: pytest.CaptureFixture[str],
) -> None:
    advice = plan("--managers 3 --region eu-central-1", capsys)["advice"]
    assert "prices are for us-east-1: pass --prices FILE for eu-central-1" in advice


def test_given_a_round_trip_time_file_the_planner_uses_the_measured_zones(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    zones = ["use1-az2", "use1-az4", "use1-az6"]
    (tmp_path / "rtt").write_text(json.dumps({"zones": zones, "rtt_ms": [[0, 1, 2], [1, 0, 3], [2, 3, 0]]}))
    best = plan(f"--managers 3 --region us-east-1 --rtt {tmp_path}/rtt", capsys)["layouts"][0]
    latencies = {latency["leader_zone"]: latency["whole"] for latency in best["commit_latency_ms"]}
    assert latencies == {"use1-az2": 1, "use1-az4": 1, "use1-az6": 2}


@pytest.mark.parametrize(
    ("options", "error", "message"),
    [
        (
            "--from-aws --region us-east-1 --zone use1-az3",
            Failed,
            "offers t3.small in use1-az1, use1-az2, use1-az4",
        ),
        ("--from-aws --region us-east-1 --zones 6", Failed, "6 or more are needed"),
        ("--from-aws --region Frankfurt", UsageError, "invalid --region"),
        ("--from-aws --region us-east-1 --together a+b=0.1", UsageError, "--from-aws"),
        ("--region us-east-1 --zones 3", UsageError, "--region has no effect without --from-aws"),
        ("--from-aws", Unknown, "no AWS region is set"),
    ],
)
def test_a_failed_attempt_to_plan_a_layout_from_aws_data_is_a_one_line_error(
    options: str, error: type[Exception], message: str
) -> None:
    with pytest.raises(error, match=message):
        run(["plan", "--managers", "3", *options.split()])
