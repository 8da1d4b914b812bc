"""The lab's Pulumi resource type for IAM's OpenID Connect providers."""

from __future__ import annotations

from typing import ClassVar

from quorate.errors import UsageError
from quorate_lab.provider.row import Created, InputChange, ResourceType, Wait, pick
from quorate_lab.provider.rows.ec2 import PAGE, TAGS, tag_list, tag_map
from quorate_lab.provider.rows.iam import GONE, retag
from quorate_lab.provider.schema import Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients


class OpenIdConnectProvider(ResourceType):
    token = "aws:iam/openIdConnectProvider:OpenIdConnectProvider"
    page = PAGE + "iam_openid_connect_provider"
    properties: ClassVar = {
        "url": Property(
            Shape.TEXT, required=True, replaces="aws_iam_openid_connect_provider: url is ForceNew"
        ),
        "clientIdLists": Property(Shape.TEXT_SET, required=True),
        "tags": TAGS,
    }
    outputs = frozenset({"arn"})
    regional = False

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        arguments = pick(inputs, Url="url", ClientIDList="clientIdLists")
        created = aws.call(
            "iam", "create_open_id_connect_provider", Tags=tag_list(inputs.get("tags", {})), **arguments
        )
        arn = created["OpenIDConnectProviderArn"]
        return Created(arn, {"arn": arn}, finished=True)

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        found = aws.lookup("iam", "get_open_id_connect_provider", GONE, OpenIDConnectProviderArn=id_)
        if found is None:
            return None
        return {"arn": id_, "clientIdLists": found["ClientIDList"], "tags": tag_map(found.get("Tags"))}

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        if "clientIdLists" in change.names:
            raise UsageError("the lab does not support changing the clientIdLists of an identity provider")
        retag(aws, "open_id_connect_provider", {"OpenIDConnectProviderArn": id_}, change.old, change.new)
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        aws.lookup("iam", "delete_open_id_connect_provider", GONE, OpenIDConnectProviderArn=id_)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        listed = aws.call("iam", "list_open_id_connect_providers")["OpenIDConnectProviderList"]
        return [
            entry["Arn"] for entry in listed if f"https://{entry['Arn'].partition('/')[2]}" == inputs["url"]
        ]
