"""The codec ignores unknown keys, applies defaults, and never turns a malformed value into consent."""

import json
from dataclasses import dataclass

import pytest

from quorate.contract.codec import Record
from quorate.contract.forecasts import DrainForecast
from quorate.contract.requests import Request, StewardAnswer
from quorate.contract.restore import RestoreRequest
from quorate.contract.scaling_reports import ScalingReport
from quorate.errors import Unknown

REQUEST, RESTORE = Request("r", "drain"), RestoreRequest("r", 1.0)


@dataclass(frozen=True)
class Lease(Record):
    holder: str
    seconds: int = 60
    zones: tuple[str, ...] = ()


def edited(record, *without, **changes):
    raw = {key: value for key, value in json.loads(record.to_json()).items() if key not in without}
    return type(record).from_json(json.dumps(raw | changes))


def test_a_dataclass_is_a_complete_declaration():
    lease = Lease("i-1", 5, ("a",))
    assert edited(lease, added_later=[1]) == lease
    assert edited(lease, "seconds", "zones") == Lease("i-1")


def test_an_error_names_the_document_the_field_and_the_remedy():
    with pytest.raises(Unknown, match=r"^Lease: invalid table item: .*\$\.zones.*Delete it and try again$"):
        edited(Lease("i-1"), zones="abc")


def test_an_integer_field_accepts_a_float_without_a_fraction():
    assert repr(edited(Lease("i-1"), seconds=2.0).seconds) == "2"
    with pytest.raises(Unknown):
        edited(Lease("i-1"), seconds=2.5)


@pytest.mark.parametrize("value", [1, 1.0, "true", "false", [True], {}, None], ids=repr)
@pytest.mark.parametrize(
    ("record", "flag"),
    [(REQUEST, "force"), (REQUEST, "interrupt"), (REQUEST, "accept_exposure"), (RESTORE, "source_is_down")],
)
def test_only_true_sets_a_consent_flag(record, flag, value):
    assert getattr(edited(record, **{flag: True}), flag)
    with pytest.raises(Unknown, match=flag):
        edited(record, **{flag: value})


def test_a_request_with_a_newer_schema_keeps_no_consent():
    newer = edited(REQUEST, schema=2, force=True, delete_volumes=[], nodes={"changed": "type"})
    assert newer == Request("r", "drain", schema=2)


def test_a_forecast_without_a_refusal_field_is_not_an_approval():
    with pytest.raises(Unknown, match="refused"):
        edited(DrainForecast("r"), "refused")


def test_a_field_that_an_older_release_omits_takes_that_releases_meaning():
    assert edited(REQUEST, "protocol").protocol == edited(DrainForecast("r"), "protocol").protocol == 1
    assert edited(StewardAnswer("r"), "changed").changed


def test_a_recorded_scaling_report_may_quote_its_numbers():
    assert edited(ScalingReport(0.0), at="1.5", nodes="3") == ScalingReport(1.5, nodes=3)
    with pytest.raises(Unknown):
        edited(ScalingReport(0.0), at="nan")
