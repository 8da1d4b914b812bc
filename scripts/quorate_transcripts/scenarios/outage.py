"""examples/app in three zones: the AWS tutorial, the README's picture and the database's procedures."""

from quorate_transcripts.scenarios.common import USE_LAB_AWS, unless
from quorate_transcripts.scenarios.example import COPY_EXAMPLE, CURL, PROGRESS, PUSH_BASE_IMAGES, URL
from quorate_transcripts.steps import Run, Scenario, Show, Wait

_PRIMARY = "aws rds describe-db-instances --output text --query 'DBInstances[0].AvailabilityZone'"
_ZONE_ID = "aws ec2 describe-availability-zones --output text --query 'AvailabilityZones[0].ZoneId'"
_RESULT = unless("^shop: ", "^https", "database-change")

OUTAGE: Scenario = (
    COPY_EXAMPLE,
    Run("quorate init . --lab --size small"),
    PUSH_BASE_IMAGES,
    Show("small-up", "quorate up", omit=PROGRESS),
    USE_LAB_AWS,
    Show("password", "openssl rand -hex 16 | quorate variables set DB_PASSWORD"),
    Show("password", "quorate deploy", omit=_RESULT),
    Run(f'zone=$({_ZONE_ID} --zone-names "$({_PRIMARY})")'),
    Run(f'curl() {{ {CURL} --fail --max-time 5 "$@"; }}'),
    Show("picture", "quorate status"),
    Show("picture", f"curl --data 'Uploaded before the outage' {URL}/files"),
    Show("picture", f"curl {URL}"),
    Show("picture", "quorate lab zone down $zone"),
    Wait("quorate status | grep '2 of 3'"),
    Wait(f"(for _ in 1 2 3 4 5 6 7 8; do curl {URL}/files/1 || exit; done)"),
    Show("picture", f"curl {URL}"),
    Show("picture", f"curl {URL}/files/1"),
    Show("picture", "quorate status", code=1),
    Run("quorate lab zone up $zone"),
    Wait("quorate status"),
    Show("move-dump", "quorate scale web=0", omit=PROGRESS),
    Show("move-dump", "quorate exec db -- pg_dump -U shop --clean --if-exists shop >shop.sql"),
    Run("sed -i '/database: db/d' compose.quorate.yaml"),
    Show("move-load", "quorate deploy --allow database-change", omit=_RESULT),
    Show(
        "move-load",
        "quorate exec db -- psql -U shop -1 -v ON_ERROR_STOP=1 -f - shop <shop.sql",
        omit=unless("^COPY"),
    ),
    Show("move-load", "quorate scale web=2", omit=PROGRESS),
    Show("efs-list", "quorate run efs-directories --no-entrypoint -- ls /efs"),
    Show("small-down", "quorate down --yes"),
    Show("small-down", "quorate down --delete-data --yes"),
)
