"""VPC flow logs, delivered to a new log group or an existing bucket.

Sources: "Publish flow logs to CloudWatch Logs" and "Publish flow logs to Amazon S3" (VPC User Guide).
"""

from __future__ import annotations

import pulumi
from pulumi_aws import cloudwatch, ec2, iam

from quorate.components.iam.arns import Arns
from quorate.components.iam.statements import allow, policy_document, service_trust_policy
from quorate.components.naming import child, named_child
from quorate.contract.cluster_names import fit_role_name
from quorate.settings import Settings
from quorate.settings.schema.egress import FLOW_LOG_DAYS, FlowLogTarget

# With CreateLogGroup, a late delivery would recreate the log group after `pulumi destroy`.
WRITING = ("logs:CreateLogStream", "logs:DescribeLogStreams", "logs:PutLogEvents")


def delivery_policy(arns: Arns, group: str) -> str:
    """Return the policy that lets AWS deliver flow logs to a log group."""
    write = allow("Write", WRITING, f"{arns.regional('logs')}:log-group:{group}:*")
    return policy_document([write, allow("Look", ["logs:DescribeLogGroups"], "*")])


class FlowLogs(pulumi.ComponentResource):
    """A flow log of accepted and rejected traffic, and the resources that deliver it."""

    def __init__(
        self,
        name: str,
        *,
        settings: Settings,
        vpc: pulumi.Input[str],
        arns: Arns,
        opts: pulumi.ResourceOptions | None = None,
    ) -> None:
        super().__init__("quorate:components:FlowLogs", name, None, opts)
        self._name = name
        self._arns = arns
        full = f"{arns.naming.cluster}-flow-logs"
        self._tags = arns.naming.tags(full)
        destination: pulumi.Input[str]
        if settings.flow_logs is FlowLogTarget.S3:
            kind = "s3"
            role = None
            bucket = arns.naming.input(settings.flow_logs_bucket)
            destination = pulumi.Output.concat(f"arn:{arns.region.partition}:s3:::", bucket)
        else:
            group = cloudwatch.LogGroup(
                name, name=full, retention_in_days=FLOW_LOG_DAYS, tags=self._tags, opts=named_child(self)
            )
            kind = "cloud-watch-logs"
            role = self._delivery_role(full, settings.permissions_boundary)
            destination = group.arn
        ec2.FlowLog(
            name,
            vpc_id=vpc,
            traffic_type="ALL",
            log_destination_type=kind,
            log_destination=destination,
            iam_role_arn=role,
            tags=self._tags,
            opts=child(self),
        )
        self.register_outputs({})

    def _delivery_role(self, group: str, boundary: str) -> pulumi.Output[str]:
        """Declare the delivery role. The returned ARN resolves once the policy is attached."""
        arns = self._arns
        full = fit_role_name(group)
        flow_logs = f"{arns.regional('ec2')}:vpc-flow-log/*"
        role = iam.Role(
            self._name,
            name=full,
            description=f"The delivery of the flow logs of {arns.naming.cluster}",
            assume_role_policy=service_trust_policy("vpc-flow-logs", arns.region.account, flow_logs),
            force_detach_policies=True,
            permissions_boundary=arns.naming.input(boundary) if boundary else None,
            tags=self._tags,
            opts=named_child(self),
        )
        policy = iam.RolePolicy(
            self._name, name=full, role=role.name, policy=delivery_policy(arns, group), opts=named_child(self)
        )
        return policy.id.apply(lambda _: role.arn)
