"""The transcripts of docs/clusters, with a stack that has a database and a job."""

from quorate_transcripts.scenarios.common import HEALTHY, start_lab
from quorate_transcripts.steps import Run, Scenario, Show

# Lab nodes cannot pull the official image, so use the one that the stack's test builds.
_PUSH_POSTGRES = """
from quorate_lab.lab import Lab
from lab.cluster.postgres import OFFICIAL_START, push_postgres
print(push_postgres(Lab().hosts()[0].docker_host, "postgres", OFFICIAL_START, ["psql", "pg_isready"]))
"""
_DEPLOY = "quorate cluster deploy shop compose.yaml --content-names"

APPLICATION: Scenario = (
    *start_lab(managers=5),
    Run(f"POSTGRES_IMAGE=$(PYTHONPATH=$CHECKOUT/tests python -c '{_PUSH_POSTGRES}')"),
    Run("WEB_IMAGE=$(quorate lab image busybox) && export POSTGRES_IMAGE WEB_IMAGE"),
    Run('cp "$CHECKOUT/tests/lab/cluster/shop_stack.yaml" compose.yaml'),
    Run("""aws secretsmanager create-secret --name shop/db --secret-string '{"password": "lab-only"}'"""),
    Run("echo 'CREATE TABLE carts (created timestamptz);' >schema.sql"),
    Run(f"RELEASE=1 {_DEPLOY}"),
    Run("quorate cluster run shop_cleanup"),
    HEALTHY,
    Show("inspect-status", "quorate cluster status"),
    Show("inspect-services", "quorate cluster services shop"),
)
