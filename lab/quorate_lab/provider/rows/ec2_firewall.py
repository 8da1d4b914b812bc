"""The lab's Pulumi resource types for security groups and their rules."""

from __future__ import annotations

from typing import Any, ClassVar, Final

from quorate_lab.provider.row import Created, InputChange, Wait, in_use, pick
from quorate_lab.provider.rows.ec2 import PAGE, TAGS, Ec2Row, retag, tag_map
from quorate_lab.provider.rows.ec2_network import interfaces
from quorate_lab.provider.schema import CheckFailure, Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients

ALL_EGRESS: Final = [{"IpProtocol": "-1", "IpRanges": [{"CidrIp": "0.0.0.0/0"}]}]


class SecurityGroup(Ec2Row):
    token = "aws:ec2/securityGroup:SecurityGroup"
    page = PAGE + "security_group"
    kind = "security-group"
    describe = ("describe_security_groups", "GroupIds", "SecurityGroups")
    absent = ("InvalidGroup.NotFound",)
    # The official documentation, "Recreating a Security Group": "A simple security group name change forces
    # new the security group ... Likewise, description, name_prefix, or vpc_id cannot be changed".
    properties: ClassVar = {
        "name": Property(
            Shape.TEXT, computed=True, replaces='the page: a name change "forces new" the group'
        ),
        "description": Property(
            Shape.TEXT,
            default="Managed by Pulumi",
            replaces="the page: likewise, description cannot be changed",
        ),
        "vpcId": Property(Shape.TEXT, computed=True, replaces="the page: likewise, vpc_id cannot be changed"),
        "tags": TAGS,
    }
    outputs = frozenset({"arn", "ownerId"})
    name_property = "name"
    delete_seconds = 900.0

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        response = aws.call(
            "ec2",
            "create_security_group",
            Description=inputs.get("description", "Managed by Pulumi"),
            **pick(inputs, GroupName="name", VpcId="vpcId"),
            **self.tagged(inputs),
        )
        return Created(response["GroupId"], {"arn": response["SecurityGroupArn"], "ownerId": aws.account})

    def finish_create(self, aws: AwsClients, id_: str, inputs: Values, outputs: Values, wait: Wait) -> Values:
        # AWS gives a new group an allow-all egress rule, which the official provider revokes.
        not_found = ("InvalidPermission.NotFound",)
        aws.lookup("ec2", "revoke_security_group_egress", not_found, GroupId=id_, IpPermissions=ALL_EGRESS)
        return {}

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        group = self.seen(aws, id_)
        if group is None:
            return None
        return {
            "arn": group["SecurityGroupArn"],
            "ownerId": group["OwnerId"],
            "name": group["GroupName"],
            "description": group["Description"],
            "vpcId": group["VpcId"],
            "tags": tag_map(group.get("Tags")),
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        retag(aws, id_, change.old, change.new)
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        dependents = interfaces(aws, "group-id", id_) + self._referers(aws, id_)
        if dependents:
            raise in_use(
                f"security group {id_}", ", ".join(dependents), "Delete these first (DependencyViolation)"
            )
        aws.lookup("ec2", "delete_security_group", self.absent, GroupId=id_)

    @staticmethod
    def _referers(aws: AwsClients, id_: str) -> list[str]:
        groups = aws.call("ec2", "describe_security_groups")["SecurityGroups"]
        return [
            group["GroupId"]
            for group in groups
            if group["GroupId"] != id_
            for rule in (*group["IpPermissions"], *group["IpPermissionsEgress"])
            if any(pair.get("GroupId") == id_ for pair in rule.get("UserIdGroupPairs", []))
        ]

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        return [
            group["GroupId"]
            for group in self.where(aws, group_name=inputs["name"], vpc_id=inputs["vpcId"])
            if tag_map(group.get("Tags")) == inputs.get("tags", {})
        ]


class _Rule(Ec2Row):
    """The base class for security group ingress and egress rules, each with one source or destination."""

    kind = "security-group-rule"
    describe = ("describe_security_group_rules", "SecurityGroupRuleIds", "SecurityGroupRules")
    absent = ("InvalidSecurityGroupRuleId.NotFound", "InvalidGroup.NotFound")
    properties: ClassVar = {
        "securityGroupId": Property(
            Shape.TEXT,
            required=True,
            replaces="vpc_security_group_*_rule schema: security_group_id RequiresReplace",
        ),
        "ipProtocol": Property(Shape.TEXT, required=True),
        "fromPort": Property(Shape.WHOLE),
        "toPort": Property(Shape.WHOLE),
        "cidrIpv4": Property(Shape.TEXT),
        "prefixListId": Property(Shape.TEXT),
        "referencedSecurityGroupId": Property(Shape.TEXT),
        "description": Property(Shape.TEXT),
        "tags": TAGS,
    }
    outputs = frozenset({"arn", "securityGroupRuleId"})
    peers: ClassVar = ("cidrIpv4", "prefixListId", "referencedSecurityGroupId")
    egress: ClassVar[bool]

    def check(self, inputs: Values) -> list[CheckFailure]:
        given = [peer for peer in self.peers if peer in inputs]
        return (
            []
            if len(given) == 1
            else [CheckFailure("cidrIpv4", f"exactly one of {', '.join(self.peers)} names the peer")]
        )

    def forces_new(self, old: Values, new: Values, changed: list[str]) -> set[str]:
        # vpc_security_group_*_rule, ModifyPlan: the kind of peer of a rule cannot be modified.
        before = {peer for peer in self.peers if old.get(peer)}
        after = {peer for peer in self.peers if new.get(peer)}
        return before | after if before != after else set()

    def _ports(self, inputs: Values) -> dict[str, int]:
        # AWS stores -1 for protocols without ports. moto needs that value to be passed explicitly.
        return {"FromPort": inputs.get("fromPort", -1), "ToPort": inputs.get("toPort", -1)}

    def _permission(self, inputs: Values) -> dict[str, Any]:
        description = pick(inputs, Description="description")
        permission: dict[str, Any] = {"IpProtocol": inputs["ipProtocol"], **self._ports(inputs)}
        if "cidrIpv4" in inputs:
            permission["IpRanges"] = [{"CidrIp": inputs["cidrIpv4"], **description}]
        if "prefixListId" in inputs:
            permission["PrefixListIds"] = [{"PrefixListId": inputs["prefixListId"], **description}]
        if "referencedSecurityGroupId" in inputs:
            permission["UserIdGroupPairs"] = [{"GroupId": inputs["referencedSecurityGroupId"], **description}]
        return permission

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        side = "egress" if self.egress else "ingress"
        rule = aws.call(
            "ec2",
            f"authorize_security_group_{side}",
            GroupId=inputs["securityGroupId"],
            IpPermissions=[self._permission(inputs)],
            **self.tagged(inputs),
        )["SecurityGroupRules"][0]
        return Created(
            rule["SecurityGroupRuleId"], self._outputs(aws, rule["SecurityGroupRuleId"]), finished=True
        )

    def _outputs(self, aws: AwsClients, id_: str) -> Values:
        return {"arn": aws.arn("ec2", f"security-group-rule/{id_}"), "securityGroupRuleId": id_}

    def _rules(self, aws: AwsClients, group: str) -> list[dict[str, Any]]:
        filters = [{"Name": "group-id", "Values": [group]}]
        response = aws.lookup("ec2", "describe_security_group_rules", self.absent, Filters=filters)
        rules = response["SecurityGroupRules"] if response else []
        return [rule for rule in rules if rule["IsEgress"] == self.egress]

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        rules = self._rules(aws, inputs["securityGroupId"])
        rule = next((candidate for candidate in rules if candidate["SecurityGroupRuleId"] == id_), None)
        return None if rule is None else self._outputs(aws, id_) | self._as_inputs(rule)

    @staticmethod
    def _as_inputs(rule: dict[str, Any]) -> Values:
        return {
            "securityGroupId": rule["GroupId"],
            "ipProtocol": rule["IpProtocol"],
            "fromPort": None if rule.get("FromPort") == -1 else rule.get("FromPort"),
            "toPort": None if rule.get("ToPort") == -1 else rule.get("ToPort"),
            "cidrIpv4": rule.get("CidrIpv4", ""),
            "prefixListId": rule.get("PrefixListId", ""),
            "referencedSecurityGroupId": rule.get("ReferencedGroupInfo", {}).get("GroupId", ""),
            "description": rule.get("Description"),
            "tags": tag_map(rule.get("Tags")),
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        if change.names != ["tags"]:
            rule = {"IpProtocol": change.new["ipProtocol"], **self._ports(change.new)} | pick(
                change.new,
                CidrIpv4="cidrIpv4",
                PrefixListId="prefixListId",
                ReferencedGroupId="referencedSecurityGroupId",
                Description="description",
            )
            aws.call(
                "ec2",
                "modify_security_group_rules",
                GroupId=change.new["securityGroupId"],
                SecurityGroupRules=[{"SecurityGroupRuleId": id_, "SecurityGroupRule": rule}],
            )
        retag(aws, id_, change.old, change.new)
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        side = "egress" if self.egress else "ingress"
        not_found = (*self.absent, "InvalidPermission.NotFound")
        group = inputs["securityGroupId"]
        aws.lookup(
            "ec2", f"revoke_security_group_{side}", not_found, GroupId=group, SecurityGroupRuleIds=[id_]
        )

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        # AWS rejects duplicate rules, so protocol, ports and peer identify a rule.
        keys = ("ipProtocol", "fromPort", "toPort", *self.peers)
        expected = {key: inputs.get(key) or None for key in keys}
        rules = [
            (rule["SecurityGroupRuleId"], self._as_inputs(rule))
            for rule in self._rules(aws, inputs["securityGroupId"])
        ]
        return [id_ for id_, seen in rules if {key: seen.get(key) or None for key in keys} == expected]


class IngressRule(_Rule):
    token = "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule"
    page = PAGE + "vpc_security_group_ingress_rule"
    egress = False


class EgressRule(_Rule):
    token = "aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule"
    page = PAGE + "vpc_security_group_egress_rule"
    egress = True
