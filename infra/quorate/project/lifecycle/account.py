"""Call AWS on behalf of one cluster, and check that a stack is the one that manages it."""

from __future__ import annotations

from collections.abc import Collection
from functools import cache
from typing import Any

import jmespath
from botocore.exceptions import ClientError

from quorate.aws_pages import all_pages
from quorate.client.aws.errors import translate_aws_errors
from quorate.client.aws.session import CALLS
from quorate.client.request_table import RequestTable
from quorate.client.stack_clusters import StackCluster
from quorate.client.stack_state import require_account
from quorate.contract.cluster_names import TAG_CLUSTER
from quorate.errors import Failed
from quorate.project.lifecycle.pulumi_stack import StackState

_ALWAYS_LISTED = frozenset(
    {
        "autoscaling.describe_auto_scaling_groups",
        "dynamodb.list_tables",
        "ec2.describe_instances",
        "ec2.describe_snapshots",
        "ec2.describe_volumes",
        "ecr.describe_repositories",
        "efs.describe_file_systems",
        "kms.list_keys",
        "rds.describe_db_instances",
        "rds.describe_db_snapshots",
        "s3.list_buckets",
        "ssm.get_parameters_by_path",
    }
)
"""These prove that data is unused or gone, so a missing list is an error. Others may omit an empty list."""


class Account:
    """The account and region of a cluster, which need not exist. All methods can raise Unknown."""

    def __init__(self, table: RequestTable) -> None:
        self.table = table
        self.cluster = table.cluster
        self.region = str(table.session.region_name)
        self.id = table.caller().split(":")[4]
        self._client = cache(table.session.client)

    def call(self, action: str, query: str = "@", ignore: Collection[str] = (), **arguments: Any) -> Any:
        """Return `query` of all pages of `service.operation`, or [] for an error code in `ignore`."""
        service, operation = action.split(".")
        with translate_aws_errors(f"{service} {operation}"):
            try:
                client = all_pages(self._client(service, config=CALLS), checked=action in _ALWAYS_LISTED)
                response = getattr(client, operation)(**arguments)
            except ClientError as error:
                if error.response.get("Error", {}).get("Code") not in ignore:
                    raise
                return []
        return jmespath.search(query, response) or []

    def instances(self, tag: str = TAG_CLUSTER, value: str = "") -> list[str]:
        """Return the instances that are not terminated: the cluster's, or those with another tag."""
        query = "Reservations[].Instances[?State.Name!='terminated'][].InstanceId"
        filters = [{"Name": f"tag:{tag}", "Values": [value or self.cluster]}]
        return list(self.call("ec2.describe_instances", query, Filters=filters))

    def has_table(self) -> bool:
        return self.table.table in self.call("dynamodb.list_tables", "TableNames")

    def of(self, cluster: StackCluster) -> Account:
        """Return the account for any cluster of the stack. Raises Failed if it needs other credentials."""
        require_account(cluster.state, self.id)
        region = cluster.region or self.region
        if (cluster.name, region) == (self.cluster, self.region):
            return self
        return Account(RequestTable(cluster.name, region))

    def require_managed_by(self, state: StackState) -> None:
        """Raise Failed if the stack's state and the cluster of this name do not belong together."""
        require_account(state.document, self.id)
        regions = {cluster.name: cluster.region for cluster in state.clusters}
        for key, configured, deployed in (
            ("cluster", self.cluster, state.cluster(self.cluster)),
            ("region", self.region, regions.get(self.cluster) or state.region),
        ):
            if deployed and deployed != configured:
                raise Failed(
                    f"the stack was created with {key} {deployed}, but now selects {configured}. "
                    "Nothing was changed. Restore that setting in the stack file"
                )
        self.require_own_table(state)

    def require_own_table(self, state: StackState) -> None:
        """Raise Failed if a cluster of this name exists, but belongs to another stack."""
        tables = [entry["inputs"].get("name") for entry in state.of_type("aws:dynamodb/table:Table")]
        if self.table.table not in tables and self.has_table():
            raise Failed(
                f"cluster {self.cluster} exists in {self.region}, but is not in this stack's state. Nothing "
                "was changed. Run `pulumi login` for the backend that created it, or choose another name "
                "(quorate:cluster, or the first argument of Cluster) if it belongs to another project"
            )
