"""The lab's Pulumi resource type for customer managed IAM policies."""

from __future__ import annotations

from typing import Any, ClassVar, Final

from quorate_lab.provider.row import Created, InputChange, ResourceType, Wait, pick
from quorate_lab.provider.rows.ec2 import PAGE, TAGS, tag_list, tag_map
from quorate_lab.provider.rows.iam import GONE, document, retag
from quorate_lab.provider.schema import Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients

_MAX_VERSIONS: Final = 5


class ManagedPolicy(ResourceType):
    token = "aws:iam/policy:Policy"
    page = PAGE + "iam_policy"
    properties: ClassVar = {
        "name": Property(Shape.TEXT, computed=True, replaces="aws_iam_policy schema: name is ForceNew"),
        "policy": Property(Shape.JSON, required=True),
        "tags": TAGS,
    }
    outputs = frozenset({"arn"})
    name_property = "name"
    regional = False

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        request = pick(inputs, PolicyName="name", PolicyDocument="policy")
        policy = aws.call("iam", "create_policy", Tags=tag_list(inputs.get("tags", {})), **request)["Policy"]
        return Created(policy["Arn"], {"arn": policy["Arn"]}, finished=True)

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        response = aws.lookup("iam", "get_policy", GONE, PolicyArn=id_)
        if response is None:
            return None
        policy = response["Policy"]
        version = aws.call("iam", "get_policy_version", PolicyArn=id_, VersionId=policy["DefaultVersionId"])
        return {
            "arn": id_,
            "name": policy["PolicyName"],
            "policy": document(version["PolicyVersion"]["Document"]),
            "tags": tag_map(policy.get("Tags")),
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        if "policy" in change.names:
            _delete_versions(aws, id_, keep=_MAX_VERSIONS - 2)
            text = change.new["policy"]
            aws.call("iam", "create_policy_version", PolicyArn=id_, PolicyDocument=text, SetAsDefault=True)
        retag(aws, "policy", {"PolicyArn": id_}, change.old, change.new)
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        _delete_versions(aws, id_, keep=0)
        aws.lookup("iam", "delete_policy", GONE, PolicyArn=id_)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        policies = aws.call("iam", "list_policies", Scope="Local")["Policies"]
        return [policy["Arn"] for policy in policies if policy["PolicyName"] == inputs["name"]]


def _delete_versions(aws: AwsClients, arn: str, keep: int) -> None:
    """Delete all versions of a managed IAM policy, except the default and the newest `keep` others."""
    response: Any = aws.lookup("iam", "list_policy_versions", GONE, PolicyArn=arn) or {"Versions": []}
    others = [version for version in response["Versions"] if not version["IsDefaultVersion"]]
    for version in sorted(others, key=lambda version: version["CreateDate"], reverse=True)[keep:]:
        aws.call("iam", "delete_policy_version", PolicyArn=arn, VersionId=version["VersionId"])
