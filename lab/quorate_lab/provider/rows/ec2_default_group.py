"""The lab's Pulumi resource type for a VPC's default security group, which is adopted and never deleted."""

from __future__ import annotations

from typing import Any, ClassVar, Final

from quorate.errors import Failed
from quorate_lab.provider.row import Created, InputChange, Wait
from quorate_lab.provider.rows.ec2 import PAGE, TAGS, Ec2Row, retag, tag_map
from quorate_lab.provider.schema import CheckFailure, Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients

SIDES: Final = {"ingress": "IpPermissions", "egress": "IpPermissionsEgress"}
RULES: Final = Property(
    Shape.BLOCK_SET,
    computed=True,
    fields={
        "protocol": Property(Shape.TEXT, required=True),
        "fromPort": Property(Shape.WHOLE, required=True),
        "toPort": Property(Shape.WHOLE, required=True),
    },
)


class DefaultSecurityGroup(Ec2Row):
    token = "aws:ec2/defaultSecurityGroup:DefaultSecurityGroup"
    page = PAGE + "default_security_group"
    kind = "security-group"
    describe = ("describe_security_groups", "GroupIds", "SecurityGroups")
    absent = ("InvalidGroup.NotFound",)
    properties: ClassVar = {
        "vpcId": Property(
            Shape.TEXT, computed=True, replaces="aws_default_security_group schema: vpc_id is ForceNew"
        ),
        "ingress": RULES,
        "egress": RULES,
        "tags": TAGS,
    }

    def check(self, inputs: Values) -> list[CheckFailure]:
        failures = [
            CheckFailure(side, "the lab takes only an empty list") for side in SIDES if inputs.get(side)
        ]
        return failures if "vpcId" in inputs else [CheckFailure("vpcId", "the lab needs it"), *failures]

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        groups = self.where(aws, group_name="default", vpc_id=inputs["vpcId"])
        if not groups:
            raise Failed(f"VPC {inputs['vpcId']} has no default security group; run a refresh first")
        retag(aws, groups[0]["GroupId"], {}, inputs)
        return Created(groups[0]["GroupId"])

    def finish_create(self, aws: AwsClients, id_: str, inputs: Values, outputs: Values, wait: Wait) -> Values:
        # The official provider "immediately removes all ingress and egress rules".
        self._revoke(aws, id_, list(SIDES))
        return {}

    @staticmethod
    def _revoke(aws: AwsClients, id_: str, sides: list[str]) -> None:
        filters = [{"Name": "group-id", "Values": [id_]}]
        rules = aws.call("ec2", "describe_security_group_rules", Filters=filters)["SecurityGroupRules"]
        for side in sides:
            if ids := [
                rule["SecurityGroupRuleId"] for rule in rules if rule["IsEgress"] == (side == "egress")
            ]:
                aws.call("ec2", f"revoke_security_group_{side}", GroupId=id_, SecurityGroupRuleIds=ids)

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        group = self.seen(aws, id_)
        if group is None:
            return None
        rules = {side: [_as_input(rule) for rule in group[listed]] for side, listed in SIDES.items()}
        return {"vpcId": group["VpcId"], "tags": tag_map(group.get("Tags")), **rules}

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        self._revoke(aws, id_, [side for side in SIDES if side in change.names])
        retag(aws, id_, change.old, change.new)
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        """Do nothing. The default security group is deleted with its VPC."""

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        groups = self.where(aws, group_name="default", vpc_id=inputs["vpcId"])
        return [group["GroupId"] for group in groups if tag_map(group.get("Tags")) == inputs.get("tags", {})]


def _as_input(rule: dict[str, Any]) -> Values:
    return {
        "protocol": rule["IpProtocol"],
        "fromPort": rule.get("FromPort", 0),
        "toPort": rule.get("ToPort", 0),
    }
