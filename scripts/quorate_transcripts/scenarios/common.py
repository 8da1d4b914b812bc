"""Steps and patterns that several scenarios use."""

from quorate_transcripts.steps import Run, Scenario, Wait

# Debian's AWS CLI does not read AWS_ENDPOINT_URL.
USE_LAB_AWS = Run(
    'exports=$(quorate lab env) && eval "$exports" && '
    'aws() { command aws --endpoint-url "$AWS_ENDPOINT_URL" "$@"; }'
)
DEPLOY_HELLO = Run("quorate lab image busybox && quorate cluster deploy hello compose.yaml")
HEALTHY = Wait("quorate cluster status | grep '^mine-lab: healthy'")
CHOOSE_WORKER = Run("node=$(quorate cluster nodes general | awk 'NR == 2 {print $1}')")


def start_lab(managers: int) -> Scenario:
    return (
        Run("quorate init mine --lab && cd mine"),
        Run(f"sed -i 's/managers: 5/managers: {managers}/' Pulumi.lab.yaml && quorate lab up --timeout 10m"),
        USE_LAB_AWS,
    )


def unless(*patterns: str) -> str:
    """Return a value for `omit` that keeps only the lines which contain one of these patterns."""
    return f"^(?!.*(?:{'|'.join(patterns)}))"
