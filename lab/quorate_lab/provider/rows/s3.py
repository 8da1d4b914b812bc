"""The lab's Pulumi resource types for S3 buckets and their settings."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, ClassVar, Final

from quorate_lab.provider.row import Created, InputChange, ResourceType, Wait
from quorate_lab.provider.rows.ec2 import PAGE, TAGS, tag_list, tag_map
from quorate_lab.provider.schema import Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients

GONE: Final = (
    "404",
    "NoSuchBucket",
    "NoSuchBucketPolicy",
    "NoSuchLifecycleConfiguration",
    "NoSuchPublicAccessBlockConfiguration",
    "NoSuchTagSet",
    "ServerSideEncryptionConfigurationNotFoundError",
)
API_NAMES: Final = {"id": "ID", "sseAlgorithm": "SSEAlgorithm", "kmsMasterKeyId": "KMSMasterKeyID"}
"""The properties whose name in the API is not simply capitalized."""
TEXT: Final = Property(Shape.TEXT, required=True)


def _bucket_of(resource: str) -> Property:
    return Property(Shape.TEXT, required=True, replaces=f"aws_{resource} schema: bucket is ForceNew")


def _block(**fields: Property) -> Property:
    return Property(Shape.BLOCK, fields=fields)


def _api_name(name: str) -> str:
    return API_NAMES.get(name, name[0].upper() + name[1:])


def _to_api(value: Any) -> Any:
    if isinstance(value, dict):
        return {_api_name(name): _to_api(item) for name, item in value.items()}
    return [_to_api(item) for item in value] if isinstance(value, list) else value


def _from_api(fields: Mapping[str, Property], value: Any) -> Any:
    if isinstance(value, dict):
        known = (name for name in fields if _api_name(name) in value)
        return {name: _from_api(fields[name].fields, value[_api_name(name)]) for name in known}
    return [_from_api(fields, item) for item in value] if isinstance(value, list) else value


class Bucket(ResourceType):
    token = "aws:s3/bucket:Bucket"
    page = PAGE + "s3_bucket"
    properties: ClassVar = {
        "bucket": Property(Shape.TEXT, computed=True, replaces="aws_s3_bucket schema: bucket is ForceNew"),
        "forceDestroy": Property(Shape.FLAG),
        "tags": TAGS,
    }
    outputs = frozenset({"arn"})
    name_property = "bucket"

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        name = inputs["bucket"]
        location = {"CreateBucketConfiguration": {"LocationConstraint": aws.region}}
        aws.call("s3", "create_bucket", Bucket=name, **({} if aws.region == "us-east-1" else location))
        return Created(name, {"arn": f"arn:{aws.partition}:s3:::{name}"})

    def finish_create(self, aws: AwsClients, id_: str, inputs: Values, outputs: Values, wait: Wait) -> Values:
        if tags := inputs.get("tags"):
            aws.call("s3", "put_bucket_tagging", Bucket=id_, Tagging={"TagSet": tag_list(tags)})
        else:
            aws.call("s3", "delete_bucket_tagging", Bucket=id_)
        return {}

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        if aws.lookup("s3", "head_bucket", GONE, Bucket=id_) is None:
            return None
        tags = (aws.lookup("s3", "get_bucket_tagging", GONE, Bucket=id_) or {}).get("TagSet")
        unstored = {"forceDestroy": inputs["forceDestroy"]} if "forceDestroy" in inputs else {}
        return {"bucket": id_, "arn": f"arn:{aws.partition}:s3:::{id_}", "tags": tag_map(tags), **unstored}

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        return self.finish_create(aws, id_, change.new, {}, wait)

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        while inputs.get("forceDestroy") and (objects := self._objects(aws, id_)):
            for entry in objects:
                aws.call("s3", "delete_object", Bucket=id_, Key=entry["Key"])
        aws.lookup("s3", "delete_bucket", GONE, Bucket=id_)

    def _objects(self, aws: AwsClients, id_: str) -> list[Values]:
        return list((aws.lookup("s3", "list_objects_v2", GONE, Bucket=id_) or {}).get("Contents", ()))

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        return [inputs["bucket"]] if self.read(aws, inputs["bucket"], inputs) else []


class _Setting(ResourceType):
    """The base class for S3 bucket settings that one AWS call replaces entirely.

    The ID is the bucket name.
    """

    operation: ClassVar[str]
    """The name of its calls, without put_, get_ or delete_."""
    wrapper: ClassVar[str] = ""
    """The API field that contains the properties, if any."""

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        values = _to_api({name: inputs[name] for name in self.properties if name in inputs})
        bucket = values.pop("Bucket")
        arguments = {self.wrapper: values} if self.wrapper else values
        aws.call("s3", f"put_{self.operation}", Bucket=bucket, **arguments)
        return Created(bucket, finished=True)

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        found = aws.lookup("s3", f"get_{self.operation}", GONE, Bucket=id_)
        return found and {"bucket": id_, **_from_api(self.properties, found.get(self.wrapper, found))}

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        return self.make(aws, change.new, None).outputs

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        aws.lookup("s3", f"delete_{self.operation.removesuffix('_configuration')}", GONE, Bucket=id_)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        return [inputs["bucket"]] if self.read(aws, inputs["bucket"], inputs) else []


class BucketPolicy(_Setting):
    token = "aws:s3/bucketPolicy:BucketPolicy"
    page = PAGE + "s3_bucket_policy"
    operation = "bucket_policy"
    properties: ClassVar = {
        "bucket": _bucket_of("s3_bucket_policy"),
        "policy": Property(Shape.JSON, required=True),
    }


class BucketPublicAccessBlock(_Setting):
    token = "aws:s3/bucketPublicAccessBlock:BucketPublicAccessBlock"
    page = PAGE + "s3_bucket_public_access_block"
    operation = "public_access_block"
    wrapper = "PublicAccessBlockConfiguration"
    properties: ClassVar = {
        "bucket": _bucket_of("s3_bucket_public_access_block"),
        **dict.fromkeys(
            ("blockPublicAcls", "blockPublicPolicy", "ignorePublicAcls", "restrictPublicBuckets"),
            Property(Shape.FLAG, default=False),
        ),
    }


class BucketVersioning(_Setting):
    token = "aws:s3/bucketVersioning:BucketVersioning"
    page = PAGE + "s3_bucket_versioning"
    operation = "bucket_versioning"
    properties: ClassVar = {
        "bucket": _bucket_of("s3_bucket_versioning"),
        "versioningConfiguration": Property(Shape.BLOCK, required=True, fields={"status": TEXT}),
    }

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        status = (aws.lookup("s3", "get_bucket_versioning", GONE, Bucket=id_) or {}).get("Status")
        return {"bucket": id_, "versioningConfiguration": {"status": status}} if status else None

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        suspended = {"Status": "Suspended"}
        aws.lookup("s3", "put_bucket_versioning", GONE, Bucket=id_, VersioningConfiguration=suspended)


class BucketEncryption(_Setting):
    token = "aws:s3/bucketServerSideEncryptionConfiguration:BucketServerSideEncryptionConfiguration"
    page = PAGE + "s3_bucket_server_side_encryption_configuration"
    operation = "bucket_encryption"
    wrapper = "ServerSideEncryptionConfiguration"
    properties: ClassVar = {
        "bucket": _bucket_of("s3_bucket_server_side_encryption_configuration"),
        "rules": Property(
            Shape.BLOCKS,
            required=True,
            fields={
                "applyServerSideEncryptionByDefault": _block(
                    sseAlgorithm=TEXT, kmsMasterKeyId=Property(Shape.TEXT)
                )
            },
        ),
    }


class BucketLifecycle(_Setting):
    token = "aws:s3/bucketLifecycleConfiguration:BucketLifecycleConfiguration"
    page = PAGE + "s3_bucket_lifecycle_configuration"
    operation = "bucket_lifecycle_configuration"
    wrapper = "LifecycleConfiguration"
    properties: ClassVar = {
        "bucket": _bucket_of("s3_bucket_lifecycle_configuration"),
        "rules": Property(
            Shape.BLOCKS,
            fields={
                "id": TEXT,
                "status": TEXT,
                "filter": _block(prefix=Property(Shape.TEXT), tag=_block(key=TEXT, value=TEXT)),
                "expiration": _block(
                    days=Property(Shape.WHOLE), expiredObjectDeleteMarker=Property(Shape.FLAG)
                ),
                "noncurrentVersionExpiration": _block(noncurrentDays=Property(Shape.WHOLE, required=True)),
            },
        ),
    }


S3_ROWS: Final[tuple[type[ResourceType], ...]] = (
    Bucket,
    BucketPolicy,
    BucketPublicAccessBlock,
    BucketVersioning,
    BucketEncryption,
    BucketLifecycle,
)
