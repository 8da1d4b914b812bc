"""The lab's Pulumi resource types for VPC flow logs and CloudWatch log groups."""

from __future__ import annotations

from typing import Any, ClassVar, Final

from quorate_lab.provider.row import Created, InputChange, ResourceType, Wait, pick
from quorate_lab.provider.rows.ec2 import PAGE, TAGS, Ec2Row, retag, tag_map
from quorate_lab.provider.schema import Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients, AwsRefused

GONE: Final = ("ResourceNotFoundException",)


class FlowLog(Ec2Row):
    token = "aws:ec2/flowLog:FlowLog"
    page = PAGE + "flow_log"
    kind = "vpc-flow-log"
    describe = ("describe_flow_logs", "FlowLogIds", "FlowLogs")
    absent = ("InvalidFlowLogId.NotFound",)
    properties: ClassVar = {
        "vpcId": Property(Shape.TEXT, replaces="aws_flow_log schema: vpc_id is ForceNew"),
        "trafficType": Property(Shape.TEXT, replaces="aws_flow_log schema: traffic_type is ForceNew"),
        "logDestinationType": Property(
            Shape.TEXT,
            default="cloud-watch-logs",
            replaces="aws_flow_log schema: log_destination_type is ForceNew",
        ),
        "logDestination": Property(
            Shape.TEXT, computed=True, replaces="aws_flow_log schema: log_destination is ForceNew"
        ),
        "iamRoleArn": Property(Shape.TEXT, replaces="aws_flow_log schema: iam_role_arn is ForceNew"),
        "tags": TAGS,
    }

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        response = aws.call(
            "ec2",
            "create_flow_logs",
            ResourceType="VPC",
            ResourceIds=[inputs["vpcId"]],
            **pick(
                inputs,
                TrafficType="trafficType",
                LogDestinationType="logDestinationType",
                LogDestination="logDestination",
                DeliverLogsPermissionArn="iamRoleArn",
            ),
            **self.tagged(inputs, client_token),
        )
        # EC2 returns status 200 and lists any rejections in the response.
        for failure in response.get("Unsuccessful", []):
            raise AwsRefused("ec2 create-flow-logs", failure["Error"]["Code"], failure["Error"]["Message"])
        return Created(response["FlowLogIds"][0], finished=True)

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        found = self.seen(aws, id_)
        if found is None:
            return None
        return {
            "vpcId": found["ResourceId"],
            "trafficType": found["TrafficType"],
            "logDestinationType": found["LogDestinationType"],
            "logDestination": found.get("LogDestination"),
            "iamRoleArn": found.get("DeliverLogsPermissionArn", ""),
            "tags": tag_map(found.get("Tags")),
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        retag(aws, id_, change.old, change.new)
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        aws.lookup("ec2", "delete_flow_logs", self.absent, FlowLogIds=[id_])

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        return [flow_log["FlowLogId"] for flow_log in self.marked(aws, client_token)]


class LogGroup(ResourceType):
    token = "aws:cloudwatch/logGroup:LogGroup"
    page = PAGE + "cloudwatch_log_group"
    properties: ClassVar = {
        "name": Property(
            Shape.TEXT, computed=True, replaces="aws_cloudwatch_log_group schema: name is ForceNew"
        ),
        "retentionInDays": Property(Shape.WHOLE, default=0),
        "tags": TAGS,
    }
    outputs = frozenset({"arn"})
    name_property = "name"

    @staticmethod
    def _arn(aws: AwsClients, name: str) -> str:
        return aws.arn("logs", f"log-group:{name}")

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        aws.call("logs", "create_log_group", **pick(inputs, logGroupName="name", tags="tags"))
        return Created(inputs["name"], {"arn": self._arn(aws, inputs["name"])})

    def finish_create(self, aws: AwsClients, id_: str, inputs: Values, outputs: Values, wait: Wait) -> Values:
        if days := inputs.get("retentionInDays"):
            aws.call("logs", "put_retention_policy", logGroupName=id_, retentionInDays=days)
        return {}

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        listed: list[dict[str, Any]] = aws.call("logs", "describe_log_groups", logGroupNamePrefix=id_)[
            "logGroups"
        ]
        found = next((group for group in listed if group["logGroupName"] == id_), None)
        if found is None:
            return None
        arn = self._arn(aws, id_)
        tags = aws.call("logs", "list_tags_for_resource", resourceArn=arn).get("tags", {})
        return {"arn": arn, "name": id_, "retentionInDays": found.get("retentionInDays", 0), "tags": tags}

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        if "retentionInDays" in change.names and not change.new.get("retentionInDays"):
            aws.call("logs", "delete_retention_policy", logGroupName=id_)
        before = change.old.get("tags", {})
        after = change.new.get("tags", {})
        if removed := [key for key in before if key not in after]:
            aws.call("logs", "untag_resource", resourceArn=self._arn(aws, id_), tagKeys=removed)
        if after and "tags" in change.names:
            aws.call("logs", "tag_resource", resourceArn=self._arn(aws, id_), tags=after)
        return self.finish_create(aws, id_, change.new, {}, wait)

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        aws.lookup("logs", "delete_log_group", GONE, logGroupName=id_)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        found = self.read(aws, inputs["name"], inputs)
        return [inputs["name"]] if found and found["tags"] == inputs.get("tags", {}) else []
