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


def test_a_dataclass_alone_defines_how_a_json_record_is_encoded_and_decoded():
    lease = Lease("i-1", 5, ("a",))
    assert edited(lease, added_later=[1]) == lease
    assert edited(lease, "seconds", "zones") == Lease("i-1")


def test_a_decoding_error_names_the_document_the_field_and_the_remedy():
    with pytest.raises(Unknown, match=r"^Lease: invalid table item: .*\$\.zones.*Delete it and try again$"):
        edited(Lease("i-1"), zones="abc")


def test_a_json_integer_field_accepts_a_float_without_a_fraction():
    assert repr(edited(Lease("i-1"), seconds=2.0).seconds) == "2"
    with pytest.raises(Unknown):
        edited(Lease("i-1"), seconds=2.5)


@pytest.mark.parametrize("value", [1, 1.0, "true", "false", [True], {}, None], ids=repr)
@pytest.mark.parametrize(
    ("record", "flag"),
    [(REQUEST, "force"), (REQUEST, "interrupt"), (REQUEST, "accept_exposure"), (RESTORE, "source_is_down")],
)
def test_a_consent_flag_in_a_stored_request_accepts_only_a_json_boolean(record, flag, value):
    assert getattr(edited(record, **{flag: True}), flag)
    with pytest.raises(Unknown, match=flag):
        edited(record, **{flag: value})


def test_consent_flags_are_dropped_when_reading_a_request_with_a_newer_schema():
    newer = edited(REQUEST, schema=2, force=True, delete_volumes=[], nodes={"changed": "type"})
    assert newer == Request("r", "drain", schema=2)


def test_a_drain_forecast_without_its_refused_field_is_an_error_not_an_approval():
    with pytest.raises(Unknown, match="refused"):
        edited(DrainForecast("r"), "refused")


def test_a_json_field_that_an_older_release_omits_defaults_to_its_old_behavior():
    assert edited(REQUEST, "protocol").protocol == edited(DrainForecast("r"), "protocol").protocol == 1
    assert edited(StewardAnswer("r"), "changed").changed


def test_a_scaling_report_may_have_numbers_as_json_strings_but_not_nan():
    assert edited(ScalingReport(0.0), at="1.5", nodes="3") == ScalingReport(1.5, nodes=3)
    with pytest.raises(Unknown):
        edited(ScalingReport(0.0), at="nan")
