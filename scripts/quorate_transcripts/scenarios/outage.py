"""examples/app in three zones: the AWS tutorial, the picture of an outage and a password change."""

from quorate_transcripts.scenarios.common import USE_LAB_AWS, unless
from quorate_transcripts.scenarios.example import (
    COPY_EXAMPLE,
    CURL,
    PUSH_BASE_IMAGES,
    UP_DETAILS,
    URL,
)
from quorate_transcripts.steps import Run, Scenario, Show, Wait

_ACCOUNT = "us-east-1:123456789012"
_SUBSCRIPTION = (
    f"--topic-arn arn:aws:sns:{_ACCOUNT}:shop-lab-alarms --notification-endpoint arn:aws:sqs:{_ACCOUNT}:pager"
)
_ZONES = unless("^shop is", "^Whether", "^shop-lab", "^The swarm", "^Databases")
_NEW_PASSWORD = "openssl rand -hex 16 | quorate variables set DB_PASSWORD"  # noqa: S105 - a command
_LAB_STEPS = r"^\$ |^  destroy|^The lab"

OUTAGE: Scenario = (
    COPY_EXAMPLE,
    Run("quorate init . --lab --size small"),
    PUSH_BASE_IMAGES,
    Run(_NEW_PASSWORD),
    Show("small-up", "quorate up", omit=UP_DETAILS, terminal=True),
    USE_LAB_AWS,
    Show("password", _NEW_PASSWORD),
    Show("password", "quorate deploy", terminal=True),
    Run(f"aws sns subscribe --protocol sqs {_SUBSCRIPTION}"),
    Wait("quorate status | grep '^shop-lab: healthy'"),
    Show("status", "quorate status"),
    Show("ps", "quorate ps"),  # The manual shows both together, so they need the same cluster.
    Run("quorate status | grep 'db: available in use1-az1'"),
    Run(f'curl() {{ {CURL} --fail --max-time 5 "$@"; }}'),
    Show("picture", "quorate status", omit=_ZONES),
    Show("picture", f"curl --data 'Uploaded before the outage' {URL}/files"),
    Show("picture", f"curl {URL}"),
    Show("picture", "quorate lab zone down use1-az1"),
    Wait("quorate status | grep 'zone use1-az1 has no reachable manager'"),
    Wait(f"(for _ in 1 2 3 4 5 6 7 8; do curl {URL}/files/1 || exit; done)"),
    Show("picture", f"curl {URL}"),
    Show("picture", f"curl {URL}/files/1"),
    Show("picture", "quorate status", code=1, omit=_ZONES),
    Run("quorate lab zone up use1-az1"),
    Wait("quorate status"),
    Show("efs-list", "quorate run efs-directories --no-entrypoint -- /.quorate/busybox ls /efs"),
    Show("site-request", f"curl -sSi --max-time 90 {URL}/"),
    Show("small-down", "quorate down --yes", omit=_LAB_STEPS),
    Show("small-down", "quorate down --delete-data --yes", omit=unless("deleted", "is removed")),
)
