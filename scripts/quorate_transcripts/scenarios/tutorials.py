"""The README's picture of a zone outage."""

from quorate_transcripts.scenarios.common import HEALTHY
from quorate_transcripts.steps import Run, Scenario, Show, Wait

_CURL_OUTSIDE = "quorate lab outside -- curl --silent --insecure https://app.example.com/"
_ZONE_IS_DOWN = Wait(
    "quorate lab status >status.txt; grep leader status.txt && grep 'worker *down' status.txt && "
    "[ $(grep -c 'manager  unreachable' status.txt) = 2 ]"
)

OUTAGE: Scenario = (
    Run("quorate init mine --lab --domain app.example.com && cd mine && quorate lab up --timeout 10m"),
    Run("quorate lab image busybox && quorate lab image web"),
    Run("quorate cluster deploy hello compose.yaml ingress.yaml"),
    Wait("quorate cluster ingress"),
    Run(_CURL_OUTSIDE),
    Show("picture", "quorate lab zone down use1-az1"),
    _ZONE_IS_DOWN,
    Show("picture", "quorate lab status", code=1, omit=r"problem:", prefix="FORCE_COLOR=1"),
    Show("picture", _CURL_OUTSIDE),
    Show("picture", "quorate lab zone up use1-az1"),
    HEALTHY,
    Show("picture", "quorate cluster status", omit=r"^(Versions|Services|Backups|Alarms)"),
)
