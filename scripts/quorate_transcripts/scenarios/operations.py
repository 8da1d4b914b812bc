"""The transcripts of docs/operations."""

from quorate_transcripts.scenarios.common import (
    CHOOSE_WORKER,
    DEPLOY_HELLO,
    HEALTHY,
    start_lab,
    unless,
)
from quorate_transcripts.steps import Run, Scenario, Show, Wait


def _terminate_managers(count: int) -> Run:
    instances = f"quorate cluster nodes manager | awk 'NR > 1 {{print $2}}' | head -n {count}"
    return Run(f"aws ec2 terminate-instances --instance-ids $({instances})")


MAINTENANCE: Scenario = (
    *start_lab(managers=3),
    DEPLOY_HELLO,
    HEALTHY,
    CHOOSE_WORKER,
    Show("drain", 'quorate cluster drain "$node"'),
)

CHECKS: Scenario = (
    *start_lab(managers=3),
    Run('HELLO_IMAGE=$(quorate lab image busybox) && export HELLO_IMAGE && ln -s "$CHECKOUT/docs" docs'),
    Run("quorate cluster deploy hello docs/examples/hello.yaml"),
    HEALTHY,
    Show("drill", "quorate cluster drill --zone use1-az1 --duration 75s --yes", omit=r"^cluster|Z  "),
)

RECOVERY: Scenario = (
    *start_lab(managers=3),
    DEPLOY_HELLO,
    HEALTHY,
    Run("quorate cluster backup"),
    _terminate_managers(3),
    Wait("quorate cluster restore latest --check"),
    Show("restore", "quorate cluster restore latest --check", omit=r"^(New managers|Surviving workers)"),
    Show(
        "restore",
        "quorate cluster restore latest --yes",
        omit=unless("the swarm is restored", "3 of 3 managers", "^restored"),
    ),
)
