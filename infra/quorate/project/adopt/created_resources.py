"""Find the program's resources in AWS by name or tags.

IDs use the format of pulumi_aws, which follows terraform-provider-aws.
"""

from __future__ import annotations

import json
import re
import zlib
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from botocore.exceptions import BotoCoreError, ClientError

from quorate.aws_pages import all_pages
from quorate.contract.cluster_names import TAG_CLUSTER
from quorate.errors import Unknown
from quorate.project.adopt.created_alarms import alarm_finders
from quorate.project.adopt.created_databases import database_finders
from quorate.project.adopt.created_domains import find_certificates, find_record, find_validation

ABSENT = re.compile(r"NotFound|NoSuchEntity|NoSuchBucket|ResourceNotFound|does not exist")
GONE = {"deleted", "deleting", "failed"}
"""States of deleted gateways and endpoints, which AWS continues to list for a while."""

TAGGED = {
    "aws:ec2/vpc:Vpc": ("describe_vpcs", "Vpcs", "VpcId"),
    "aws:ec2/subnet:Subnet": ("describe_subnets", "Subnets", "SubnetId"),
    "aws:ec2/internetGateway:InternetGateway": (
        "describe_internet_gateways",
        "InternetGateways",
        "InternetGatewayId",
    ),
    "aws:ec2/routeTable:RouteTable": ("describe_route_tables", "RouteTables", "RouteTableId"),
    "aws:ec2/eip:Eip": ("describe_addresses", "Addresses", "AllocationId"),
    "aws:ec2/natGateway:NatGateway": ("describe_nat_gateways", "NatGateways", "NatGatewayId"),
    "aws:ec2/vpcEndpoint:VpcEndpoint": ("describe_vpc_endpoints", "VpcEndpoints", "VpcEndpointId"),
    "aws:ec2/securityGroup:SecurityGroup": ("describe_security_groups", "SecurityGroups", "GroupId"),
    "aws:ec2/defaultSecurityGroup:DefaultSecurityGroup": (
        "describe_security_groups",
        "SecurityGroups",
        "GroupId",
    ),
    "aws:ec2/flowLog:FlowLog": ("describe_flow_logs", "FlowLogs", "FlowLogId"),
    "aws:ec2/launchTemplate:LaunchTemplate": (
        "describe_launch_templates",
        "LaunchTemplates",
        "LaunchTemplateId",
    ),
    "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule": (
        "describe_security_group_rules",
        "SecurityGroupRules",
        "SecurityGroupRuleId",
    ),
    "aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule": (
        "describe_security_group_rules",
        "SecurityGroupRules",
        "SecurityGroupRuleId",
    ),
}
"""For EC2 types without a unique name: the describe call, its result key and the ID key."""
BUCKET_SETTINGS = (
    "aws:s3/bucketLifecycleConfiguration:BucketLifecycleConfiguration",
    "aws:s3/bucketPolicy:BucketPolicy",
    "aws:s3/bucketPublicAccessBlock:BucketPublicAccessBlock",
    "aws:s3/bucketServerSideEncryptionConfiguration:BucketServerSideEncryptionConfiguration",
    "aws:s3/bucketVersioning:BucketVersioning",
)
"""These are never adopted. Writing one again is harmless, and an existing one may be S3's default."""


class CreatedResources:
    """Looks up resources with the operator's credentials. `client` returns a service's boto3 client."""

    def __init__(self, client: Callable[[str], Any]) -> None:
        self._client: Callable[[str], Any] = lambda service: all_pages(client(service))
        self._named: dict[str, Callable[[Mapping[str, Any]], list[str]]] = {
            "aws:ec2/route:Route": self._route,
            "aws:ec2/routeTableAssociation:RouteTableAssociation": self._association,
            "aws:ec2/vpcEndpointRouteTableAssociation:VpcEndpointRouteTableAssociation": self._gateway_route,
            "aws:cloudwatch/logGroup:LogGroup": self._log_group,
            "aws:efs/fileSystem:FileSystem": self._file_system,
            "aws:efs/mountTarget:MountTarget": self._mount_target,
            "aws:ec2/placementGroup:PlacementGroup": self._placement_group,
            "aws:autoscaling/group:Group": self._group,
            "aws:autoscaling/lifecycleHook:LifecycleHook": self._hook,
            "aws:autoscaling/attachment:Attachment": self._attached_target_group,
            "aws:lb/loadBalancer:LoadBalancer": self._balancer,
            "aws:lb/targetGroup:TargetGroup": self._target_group,
            "aws:lb/listener:Listener": self._listener,
            "aws:acm/certificate:Certificate": lambda inputs: find_certificates(client("acm"), inputs),
            "aws:acm/certificateValidation:CertificateValidation": lambda inputs: find_validation(
                client("acm"), inputs
            ),
            "aws:route53/record:Record": lambda inputs: find_record(client("route53"), inputs),
            "aws:iam/role:Role": self._role,
            "aws:iam/openIdConnectProvider:OpenIdConnectProvider": self._identity_provider,
            "aws:iam/policy:Policy": self._managed_policy,
            "aws:dlm/lifecyclePolicy:LifecyclePolicy": self._lifecycle_policy,
            "aws:iam/rolePolicy:RolePolicy": self._role_policy,
            "aws:iam/rolePolicyAttachment:RolePolicyAttachment": self._attachment,
            "aws:iam/instanceProfile:InstanceProfile": self._profile,
            "aws:s3/bucket:Bucket": self._bucket,
            **dict.fromkeys(BUCKET_SETTINGS, lambda _: []),
            **database_finders(client),
            **alarm_finders(self._client),
            "aws:kms/key:Key": self._key,
            "aws:kms/alias:Alias": self._alias,
            "aws:kms/grant:Grant": self._grant,
            "aws:dynamodb/table:Table": self._table,
            "aws:dynamodb/tableItem:TableItem": self._item,
            "aws:ssm/parameter:Parameter": self._parameter,
        }

    @property
    def types(self) -> frozenset[str]:
        """The types that can be found."""
        return frozenset(TAGGED) | frozenset(self._named)

    def find(self, type_: str, inputs: Mapping[str, Any]) -> list[str]:
        """Return the IDs of the resources that match a type and inputs. Raises Unknown if a call fails."""
        if type_ not in self.types:
            raise Unknown(
                f"{type_}: looking up this resource type is not supported. Import it with `pulumi import`"
            )
        try:
            return self._tagged(type_, inputs) if type_ in TAGGED else self._named[type_](inputs)
        except ClientError as error:
            if ABSENT.search(str(error)):
                return []
            raise Unknown(f"{type_}: AWS returned an error: {error}. Nothing was changed") from error
        except BotoCoreError as error:
            raise Unknown(f"{type_}: no response from AWS ({error}). Nothing was changed") from error

    def _tagged(self, type_: str, inputs: Mapping[str, Any]) -> list[str]:
        call, listed, id_ = TAGGED[type_]
        wanted = {key: inputs["tags"][key] for key in ("Name", TAG_CLUSTER)}
        client = self._client("ec2")
        arguments: dict[str, Any] = {}
        if listed == "SecurityGroupRules":
            arguments["Filters"] = [{"Name": "group-id", "Values": [inputs["securityGroupId"]]}]
        return [
            entry[id_]
            for entry in getattr(client, call)(**arguments)[listed]
            if wanted.items() <= {tag["Key"]: tag["Value"] for tag in entry.get("Tags", ())}.items()
            and str(entry.get("State", "")).lower() not in GONE
        ]

    def _route(self, inputs: Mapping[str, Any]) -> list[str]:
        table = inputs["routeTableId"]
        target = inputs["destinationCidrBlock"]
        (found,) = self._client("ec2").describe_route_tables(RouteTableIds=[table])["RouteTables"]
        exists = any(route.get("DestinationCidrBlock") == target for route in found["Routes"])
        return [f"r-{table}{zlib.crc32(target.encode())}"] if exists else []

    def _association(self, inputs: Mapping[str, Any]) -> list[str]:
        where = [{"Name": "association.subnet-id", "Values": [inputs["subnetId"]]}]
        tables = self._client("ec2").describe_route_tables(Filters=where)["RouteTables"]
        return [
            association["RouteTableAssociationId"]
            for table in tables
            for association in table["Associations"]
            if association.get("SubnetId") == inputs["subnetId"]
        ]

    def _gateway_route(self, inputs: Mapping[str, Any]) -> list[str]:
        endpoint = inputs["vpcEndpointId"]
        table = inputs["routeTableId"]
        (found,) = self._client("ec2").describe_vpc_endpoints(VpcEndpointIds=[endpoint])["VpcEndpoints"]
        exists = found["State"].lower() not in GONE and table in found.get("RouteTableIds", ())
        return [f"a-{endpoint}{zlib.crc32(table.encode())}"] if exists else []

    def _log_group(self, inputs: Mapping[str, Any]) -> list[str]:
        # Groups are listed in the order of their names, so the prefix itself comes first.
        found = self._client("logs").describe_log_groups(logGroupNamePrefix=inputs["name"])["logGroups"]
        return [entry["logGroupName"] for entry in found if entry["logGroupName"] == inputs["name"]]

    def _file_system(self, inputs: Mapping[str, Any]) -> list[str]:
        found = self._client("efs").describe_file_systems(CreationToken=inputs["creationToken"])
        return [
            file_system["FileSystemId"]
            for file_system in found["FileSystems"]
            if file_system["LifeCycleState"] not in GONE
        ]

    def _mount_target(self, inputs: Mapping[str, Any]) -> list[str]:
        found = self._client("efs").describe_mount_targets(FileSystemId=inputs["fileSystemId"])
        return [
            target["MountTargetId"]
            for target in found["MountTargets"]
            if target["SubnetId"] == inputs["subnetId"] and target["LifeCycleState"] not in GONE
        ]

    def _placement_group(self, inputs: Mapping[str, Any]) -> list[str]:
        where = [{"Name": "group-name", "Values": [inputs["name"]]}]
        found = self._client("ec2").describe_placement_groups(Filters=where)["PlacementGroups"]
        return [entry["GroupName"] for entry in found if entry["State"] not in GONE]

    def _group(self, inputs: Mapping[str, Any]) -> list[str]:
        name = inputs["name"]
        found = self._client("autoscaling").describe_auto_scaling_groups(AutoScalingGroupNames=[name])
        return [group["AutoScalingGroupName"] for group in found["AutoScalingGroups"]]

    def _hook(self, inputs: Mapping[str, Any]) -> list[str]:
        found = self._client("autoscaling").describe_lifecycle_hooks(
            AutoScalingGroupName=inputs["autoscalingGroupName"], LifecycleHookNames=[inputs["name"]]
        )
        return [hook["LifecycleHookName"] for hook in found["LifecycleHooks"]]

    def _attached_target_group(self, inputs: Mapping[str, Any]) -> list[str]:
        name = inputs["autoscalingGroupName"]
        arn = inputs["lbTargetGroupArn"]
        found = self._client("autoscaling").describe_auto_scaling_groups(AutoScalingGroupNames=[name])
        exists = any(arn in group.get("TargetGroupARNs", ()) for group in found["AutoScalingGroups"])
        # The provider invents this id, and finds the attachment by its inputs.
        return [f"{name}-{arn.rpartition('/')[2]}"] if exists else []

    def _balancer(self, inputs: Mapping[str, Any]) -> list[str]:
        found = self._client("elbv2").describe_load_balancers(Names=[inputs["name"]])
        return [balancer["LoadBalancerArn"] for balancer in found["LoadBalancers"]]

    def _target_group(self, inputs: Mapping[str, Any]) -> list[str]:
        found = self._client("elbv2").describe_target_groups(Names=[inputs["name"]])
        return [target_group["TargetGroupArn"] for target_group in found["TargetGroups"]]

    def _listener(self, inputs: Mapping[str, Any]) -> list[str]:
        found = self._client("elbv2").describe_listeners(LoadBalancerArn=inputs["loadBalancerArn"])
        return [
            listener["ListenerArn"] for listener in found["Listeners"] if listener["Port"] == inputs["port"]
        ]

    def _identity_provider(self, inputs: Mapping[str, Any]) -> list[str]:
        listed = self._client("iam").list_open_id_connect_providers()["OpenIDConnectProviderList"]
        issuer = inputs["url"].removeprefix("https://")
        return [provider["Arn"] for provider in listed if provider["Arn"].partition("/")[2] == issuer]

    def _role(self, inputs: Mapping[str, Any]) -> list[str]:
        return [self._client("iam").get_role(RoleName=inputs["name"])["Role"]["RoleName"]]

    def _managed_policy(self, inputs: Mapping[str, Any]) -> list[str]:
        found = self._client("iam").list_policies(Scope="Local")["Policies"]
        return [policy["Arn"] for policy in found if policy["PolicyName"] == inputs["name"]]

    def _lifecycle_policy(self, inputs: Mapping[str, Any]) -> list[str]:
        targets = [f"{key}={value}" for key, value in inputs["policyDetails"]["targetTags"].items()]
        dlm = self._client("dlm")
        found = dlm.get_lifecycle_policies(ResourceTypes=["VOLUME"], TargetTags=targets)["Policies"]
        return [policy["PolicyId"] for policy in found if policy.get("Description") == inputs["description"]]

    def _role_policy(self, inputs: Mapping[str, Any]) -> list[str]:
        role = inputs["role"]
        name = inputs["name"]
        self._client("iam").get_role_policy(RoleName=role, PolicyName=name)
        return [f"{role}:{name}"]

    def _attachment(self, inputs: Mapping[str, Any]) -> list[str]:
        role = inputs["role"]
        arn = inputs["policyArn"]
        found = self._client("iam").list_attached_role_policies(RoleName=role)["AttachedPolicies"]
        return [f"{role}/{arn}" for entry in found if entry["PolicyArn"] == arn]

    def _profile(self, inputs: Mapping[str, Any]) -> list[str]:
        found = self._client("iam").get_instance_profile(InstanceProfileName=inputs["name"])
        return [found["InstanceProfile"]["InstanceProfileName"]]

    def _bucket(self, inputs: Mapping[str, Any]) -> list[str]:
        self._client("s3").get_bucket_location(Bucket=inputs["bucket"])
        return [inputs["bucket"]]

    def _key(self, inputs: Mapping[str, Any]) -> list[str]:
        return [key for key in self._keys() if self._tags_of_key(key).items() >= dict(inputs["tags"]).items()]

    def _keys(self) -> Iterator[str]:
        kms = self._client("kms")
        for key in kms.list_keys()["Keys"]:
            found = kms.describe_key(KeyId=key["KeyId"])["KeyMetadata"]
            if found["KeyManager"] == "CUSTOMER" and found["KeyState"] != "PendingDeletion":
                yield key["KeyId"]

    def _tags_of_key(self, key: str) -> dict[str, str]:
        tags = self._client("kms").list_resource_tags(KeyId=key)["Tags"]
        return {tag["TagKey"]: tag["TagValue"] for tag in tags}

    def _alias(self, inputs: Mapping[str, Any]) -> list[str]:
        names = [alias["AliasName"] for alias in self._client("kms").list_aliases()["Aliases"]]
        return [name for name in names if name == inputs["name"]]

    def _grant(self, inputs: Mapping[str, Any]) -> list[str]:
        key = inputs["keyId"]
        grants = self._client("kms").list_grants(KeyId=key)["Grants"]
        return [f"{key}:{grant['GrantId']}" for grant in grants if grant.get("Name") == inputs["name"]]

    def _table(self, inputs: Mapping[str, Any]) -> list[str]:
        return [self._client("dynamodb").describe_table(TableName=inputs["name"])["Table"]["TableName"]]

    def _item(self, inputs: Mapping[str, Any]) -> list[str]:
        table = inputs["tableName"]
        key = inputs["hashKey"]
        value = json.loads(inputs["item"])[key]
        found = self._client("dynamodb").get_item(TableName=table, Key={key: value}, ConsistentRead=True)
        return [f"{table}|{key}|{value['S']}"] if "Item" in found else []

    def _parameter(self, inputs: Mapping[str, Any]) -> list[str]:
        return [self._client("ssm").get_parameter(Name=inputs["name"])["Parameter"]["Name"]]
