"""EC2 and SSM calls for images. Results are plain values, and AWS errors are raised as Unknown."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterator, Mapping, Sequence
from copy import copy
from dataclasses import dataclass, field, replace
from datetime import datetime
from typing import TYPE_CHECKING, Any

from botocore.exceptions import BotoCoreError, ClientError

from quorate.aws_pages import all_pages
from quorate.client.aws.errors import describe_setup_error
from quorate.client.aws.filters import Filters, aws_filters
from quorate.client.aws.instances import EXISTING, RUNNING, list_instances
from quorate.client.aws.session import default_session
from quorate.client.aws.tagging import Warn, put_parameter
from quorate.client.waiting import polls
from quorate.contract.cluster_names import TAG_BUILT_FOR, TAG_CLUSTER, ClusterNames
from quorate.errors import Failed, Unknown

if TYPE_CHECKING:
    from mypy_boto3_ec2 import EC2Client
    from mypy_boto3_ec2.type_defs import WaiterConfigTypeDef
    from mypy_boto3_ssm import SSMClient

TAG_ROLE = "quorate:image"
TAG_BUILD = "quorate:build"
"""Tags the resources of a build with a value that is unique to it."""
SEVERAL_CLUSTERS = "several clusters"
"""A value of TAG_BUILT_FOR that is not a valid cluster name."""
_TAG_WITHDRAWN = "quorate:withdrawn"
ENDING: WaiterConfigTypeDef = {"Delay": 5, "MaxAttempts": 60}
"""Wait five minutes for an instance to terminate, polling every five seconds."""
CURRENT_VERSIONS = ["$Latest", "$Default"]
VALIDATION_TIMEOUT_SECONDS = 120.0
POLL_SECONDS = 1.0
LABEL_LIMITS = frozenset({"ParameterMaxVersionLimitExceeded", "ParameterVersionLabelLimitExceeded"})
_REFERENCE = re.compile(r"resolve:ssm:(.+?)(:[^:/]+)?")


@dataclass(frozen=True)
class Image:
    """An AMI built by Quorate."""

    id: str
    name: str
    role: str
    created: datetime
    state: str
    snapshots: tuple[str, ...]
    shared_with: tuple[str, ...] = ()
    tags: Mapping[str, str] = field(default_factory=dict)

    @property
    def withdrawn(self) -> bool:
        """Whether it was rolled back, and not published again."""
        return self.tags.get(_TAG_WITHDRAWN) == "true"


@dataclass(frozen=True)
class Published:
    """The current and previous image of a role's parameter, or None if unset.

    `version` and `previous_version` are parameter versions, or 0 if unset.
    """

    current: str | None
    version: int
    previous: str | None
    previous_version: int = 0

    @property
    def rolled_back(self) -> bool:
        """Whether the last change was a rollback. Releases up to 0.3.0 swapped a stack's two labels."""
        return self.previous == self.current or self.previous_version > self.version


class ImageRegion:
    """A client for one region's EC2 and SSM. All methods raise Unknown if an AWS call fails."""

    def __init__(self, name: str, ec2: EC2Client, ssm: SSMClient) -> None:
        self.name = name
        self._ec2 = all_pages(ec2, checked=True)
        self._ssm = ssm
        self._tags: Mapping[str, str] = {}
        self._warn: Warn = lambda _: None

    @classmethod
    def of(cls, name: str, endpoint: str | None = None) -> ImageRegion:
        return cls(
            name,
            default_session().client("ec2", region_name=name, endpoint_url=endpoint),
            default_session().client("ssm", region_name=name, endpoint_url=endpoint),
        )

    def tagging(self, tags: Mapping[str, str], warn: Warn) -> ImageRegion:
        """Return a client that gives these tags to the parameters that it creates."""
        region = copy(self)
        region._tags = tags
        region._warn = warn
        return region

    def images(self) -> tuple[Image, ...]:
        """List every AMI of this account that carries the tag of a role, oldest first."""
        with translate_image_errors(f"the AMIs in {self.name}"):
            found = map(_image, self._describe("images", {"tag-key": TAG_ROLE}, Owners=["self"]))
            return tuple(sorted(map(self._with_shares, found), key=lambda image: image.created))

    def _with_shares(self, image: Image) -> Image:
        response = self._ec2.describe_image_attribute(ImageId=image.id, Attribute="launchPermission")
        accounts = (
            entry.get("UserId") or entry.get("Group", "") for entry in response.get("LaunchPermissions", [])
        )
        return replace(image, shared_with=tuple(accounts))

    def images_in_use(self) -> dict[str, str]:
        """Map AMI IDs to the non-terminated instances and current launch templates that use them."""
        with translate_image_errors(f"AMI usage in {self.name}"):
            existing = [raw for raw in list_instances(self._ec2, {}) if raw["State"]["Name"] != "terminated"]
        used = {raw["ImageId"]: f"instance {raw['InstanceId']}" for raw in existing}
        return used | {image: user for image, user in self._template_images() if image.startswith("ami-")}

    def parameters_in_use(self) -> set[str]:
        """Return the parameters from which current launch templates read their image, without labels."""
        matches = (_REFERENCE.fullmatch(image) for image, _ in self._template_images())
        return {match[1] for match in matches if match}

    def _template_images(self) -> Iterator[tuple[str, str]]:
        with translate_image_errors(f"AMI usage in {self.name}"):
            for template in self._ec2.describe_launch_templates()["LaunchTemplates"]:
                user = f"launch template {template['LaunchTemplateName']}"
                response = self._ec2.describe_launch_template_versions(
                    LaunchTemplateId=template["LaunchTemplateId"], Versions=CURRENT_VERSIONS
                )
                for version in response["LaunchTemplateVersions"]:
                    yield version["LaunchTemplateData"].get("ImageId", ""), user

    def has_cluster(self, cluster: str) -> bool:
        """Return whether the cluster has an instance in this region."""
        with translate_image_errors(f"instances of cluster {cluster} in {self.name}"):
            return bool(list_instances(self._ec2, {f"tag:{TAG_CLUSTER}": cluster, **EXISTING}))

    def has_launch_templates(self, cluster: str) -> bool:
        """Return whether the cluster could launch an instance, even if it has none now."""
        with translate_image_errors(f"launch templates of cluster {cluster} in {self.name}"):
            return bool(self._describe("launch_templates", {f"tag:{TAG_CLUSTER}": cluster}))

    def require_imds_v2(self, image: str) -> None:
        """Require IMDSv2 on instances launched from this AMI."""
        with translate_image_errors(f"IMDSv2 for {image}"):
            self._ec2.modify_image_attribute(ImageId=image, ImdsSupport={"Value": "v2.0"})

    def remove(self, image: Image) -> None:
        """Deregister the AMI, then delete its snapshots."""
        with translate_image_errors(f"removing {image.id}"):
            self._ec2.deregister_image(ImageId=image.id)
            for snapshot in image.snapshots:
                self._ec2.delete_snapshot(SnapshotId=snapshot)

    def remove_named(self, names: Sequence[str]) -> tuple[Image, ...]:
        """Remove this account's AMIs of these exact names, finished or not, with all of their snapshots."""
        with translate_image_errors(f"the AMIs named {', '.join(names)} in {self.name}"):
            # A pending AMI does not list its snapshots, but their descriptions contain its ID.
            found = tuple(
                replace(image, snapshots=tuple({*image.snapshots, *self._snapshots_for(image.id)}))
                for image in map(_image, self._describe("images", {"name": names}, Owners=["self"]))
            )
        for image in found:
            self.remove(image)
        return found

    def _snapshots_for(self, image: str) -> set[str]:
        snapshots = self._describe("snapshots", {"description": f"*{image}*"}, OwnerIds=["self"])
        return {snapshot["SnapshotId"] for snapshot in snapshots}

    def end_instances(self, build: str) -> tuple[str, ...]:
        """Terminate the instances tagged with this build, wait for them, and return their IDs."""
        with translate_image_errors(f"instances of build {build} in {self.name}"):
            instances = list_instances(self._ec2, {f"tag:{TAG_BUILD}": build, **EXISTING})
            found = tuple(instance["InstanceId"] for instance in instances)
            if found:
                self._ec2.terminate_instances(InstanceIds=found)
                self._ec2.get_waiter("instance_terminated").wait(InstanceIds=found, WaiterConfig=ENDING)
            return found

    def token_requirements(self, build: str) -> dict[str, bool]:
        """Return whether each of the build's running instances requires IMDSv2."""
        with translate_image_errors(f"instances of build {build} in {self.name}"):
            running = list_instances(self._ec2, {f"tag:{TAG_BUILD}": build, **RUNNING})
        options = {instance["InstanceId"]: instance.get("MetadataOptions", {}) for instance in running}
        return {
            instance: (options_of.get("HttpTokens"), options_of.get("State")) == ("required", "applied")
            for instance, options_of in options.items()
        }

    def require_tokens_of(self, instance: str) -> None:
        """Require IMDSv2 on an instance. EC2 applies the change asynchronously."""
        with translate_image_errors(f"IMDSv2 for {instance}"):
            self._ec2.modify_instance_metadata_options(
                InstanceId=instance, HttpEndpoint="enabled", HttpTokens="required", HttpPutResponseHopLimit=1
            )

    def remove_helpers(self, groups: Sequence[str], keys: Sequence[str]) -> tuple[str, ...]:
        """Delete security groups and key pairs by name, and return the names of those that existed."""
        removed = []
        with translate_image_errors(f"temporary security groups and key pairs in {self.name}"):
            if groups:
                for group in self._describe("security_groups", {"group-name": groups}):
                    self._ec2.delete_security_group(GroupId=group["GroupId"])
                    removed.append(f"security group {group['GroupName']}")
            if keys:
                for pair in self._describe("key_pairs", {"key-name": keys}):
                    self._ec2.delete_key_pair(KeyName=pair["KeyName"])
                    removed.append(f"key pair {pair['KeyName']}")
        return tuple(removed)

    def newest_name(self, owner: str, pattern: str) -> str | None:
        """Return the name of an owner's newest available AMI whose name matches; None when there is none."""
        return self._newest(owner, pattern).get("Name")

    def root_device(self, owner: str, pattern: str) -> str | None:
        """Return the root device name of the AMI that `newest_name` finds."""
        return self._newest(owner, pattern).get("RootDeviceName")

    def _newest(self, owner: str, pattern: str) -> Mapping[str, Any]:
        with translate_image_errors(f"looking up AMIs named {pattern} (owner {owner}) in {self.name}"):
            images = self._describe("images", {"name": pattern, "state": "available"}, Owners=[owner])
        return max(images, key=lambda image: (image["CreationDate"], image["Name"]), default={})

    def describe(self, kind: str, filters: Mapping[str, list[str]], **arguments: Any) -> list[Any] | None:
        """Return the matching EC2 resources of a kind, such as `subnets`, or None without permission."""
        with translate_image_errors(f"the {kind.replace('_', ' ')} in {self.name}"):
            try:
                return self._describe(kind, filters, **arguments)
            except ClientError as error:
                if error.response.get("Error", {}).get("Code") == "UnauthorizedOperation":
                    return None
                raise

    def _describe(self, kind: str, filters: Filters, **arguments: Any) -> list[Any]:
        response = getattr(self._ec2, f"describe_{kind}")(Filters=aws_filters(filters), **arguments)
        return list(response[kind.title().replace("_", "")])

    def find(self, image: str) -> Image | None:
        """Return an AMI by its ID, without its launch permissions."""
        with translate_image_errors(f"{image} in {self.name}"):
            return next(map(_image, self._describe("images", {"image-id": image})), None)

    def published(self, parameter: str, stack: str = "") -> Published:
        """Return the current and previous value of the parameter, or of a stack's label on it."""
        current = self._parameter(f"{parameter}:{ClusterNames(stack).image_label}" if stack else parameter)
        previous = self._parameter(f"{parameter}:{_before(stack)}") if current else None
        return Published(
            current["Value"] if current else None,
            current["Version"] if current else 0,
            previous["Value"] if previous else None,
            previous["Version"] if previous else 0,
        )

    def labelled_images(self, parameter: str) -> frozenset[str]:
        """Return the images in the parameter's labelled versions."""
        return frozenset(version["Value"] for version in self._history(parameter) if version.get("Labels"))

    def versions(self, parameter: str) -> dict[int, str]:
        """Return the image of each version of the parameter."""
        return {version["Version"]: version["Value"] for version in self._history(parameter)}

    def left_by_rollbacks(self, parameter: str) -> set[str]:
        """Return the images that are newer than one which a cluster has returned to, and still uses."""
        history = self._history(parameter)
        versions = {label: entry["Version"] for entry in history for label in entry.get("Labels", ())}
        restored = [
            number for label, number in versions.items() if versions.get(f"{label}.previous", 0) >= number
        ]
        return {entry["Value"] for entry in history if restored and entry["Version"] > max(restored)}

    def mark_for_several(self, image: str) -> None:
        """Take an image out of the reach of the patch role that has built it."""
        with translate_image_errors(f"the tags of {image}"):
            self._ec2.create_tags(Resources=[image], Tags=[{"Key": TAG_BUILT_FOR, "Value": SEVERAL_CLUSTERS}])

    def mark_withdrawn(self, image: str, *, withdrawn: bool) -> None:
        """Tag an image for new clusters. A rollback must not depend on EC2; see `left_by_rollbacks`."""
        with contextlib.suppress(BotoCoreError, ClientError):
            self._ec2.create_tags(
                Resources=[image], Tags=[{"Key": _TAG_WITHDRAWN, "Value": str(withdrawn).lower()}]
            )

    def _history(self, parameter: str) -> list[Any]:
        with translate_image_errors(f"the versions of {parameter} in {self.name}"):
            try:
                return all_pages(self._ssm, checked=True).get_parameter_history(Name=parameter)["Parameters"]
            except self._ssm.exceptions.ParameterNotFound:
                return []

    def remove_labels(self, parameter: str, stack: str, *, check: bool = False) -> dict[str, str]:
        """Remove a stack's labels unless `check` is set, and return their images by label."""
        images = {}
        for label in (_before(stack), ClusterNames(stack).image_label):
            if found := self._parameter(f"{parameter}:{label}"):
                images[label] = found["Value"]
            if found and not check:
                with translate_image_errors(f"the label {label} of {parameter} in {self.name}"):
                    self._ssm.unlabel_parameter_version(
                        Name=parameter, ParameterVersion=found["Version"], Labels=[label]
                    )
        return images

    def _parameter(self, name: str) -> Any:
        with translate_image_errors(f"parameter {name} in {self.name}"):
            try:
                return self._ssm.get_parameter(Name=name)["Parameter"]
            except (self._ssm.exceptions.ParameterNotFound, self._ssm.exceptions.ParameterVersionNotFound):
                return None

    def give_to_stack(self, parameter: str, version: int, stack: str, was: Published) -> None:
        """Move a stack's label to this version, and label the old version as its previous one."""
        with translate_image_errors(f"the label {stack} of {parameter} in {self.name}"):
            for number, label in (
                (was.version, _before(stack)),
                (version, ClusterNames(stack).image_label),
            ):
                if number:
                    self._ssm.label_parameter_version(Name=parameter, ParameterVersion=number, Labels=[label])

    def restore(self, parameter: str, image: str, version: int, stack: str = "") -> None:
        """Make an earlier version both current and previous, so that no rollback returns to a bad image."""
        earlier = Published(image, version, None)
        faulty = self.published(parameter, stack).current
        if stack:
            self.give_to_stack(parameter, version, stack, earlier)
        else:
            self.publish(parameter, image, earlier)
        if faulty and faulty != image:
            self.mark_withdrawn(faulty, withdrawn=True)

    def publish(self, parameter: str, image: str, was: Published) -> int:
        """Set the parameter to `image`, label the old version `previous`, and return the new version.

        The label moves first, so a rollback between the two calls changes nothing.
        """
        with translate_image_errors(f"parameter {parameter} in {self.name}"):
            if was.version:
                self._ssm.label_parameter_version(
                    Name=parameter, ParameterVersion=was.version, Labels=["previous"]
                )
            request = {"Name": parameter, "Value": image, "Type": "String", "DataType": "aws:ec2:image"}
            put_parameter(self._ssm, {} if was.version else self._tags, self._warn, **request)
        # SSM validates an aws:ec2:image value asynchronously, and serves the old version until then.
        for _ in polls(POLL_SECONDS, VALIDATION_TIMEOUT_SECONDS):
            found = self._parameter(parameter)
            if found and found["Value"] == image and found["Version"] > was.version:
                return int(found["Version"])
        raise Unknown(
            f"timed out waiting for SSM to accept {image} for {parameter} in {self.name}. "
            "Check that the image is available, then publish again"
        )


@contextlib.contextmanager
def translate_image_errors(what: str) -> Iterator[None]:
    """Convert AWS errors to Unknown, with the operation and the error."""
    try:
        yield
    except (BotoCoreError, ClientError) as error:
        if isinstance(error, ClientError) and error.response.get("Error", {}).get("Code") in LABEL_LIMITS:
            raise Failed(
                f"{what}: {error}. SSM keeps 100 versions, with up to 10 labels each. Run `quorate image "
                "unpublish --cluster NAME` for destroyed clusters, or use another --prefix"
            ) from error
        message = describe_setup_error(error) or f"{what}: {error}. Nothing further was changed"
        raise Unknown(message) from error


def _before(stack: str) -> str:
    """Return the label of the previous version, for a stack or for the parameter itself."""
    return f"{ClusterNames(stack).image_label}.previous" if stack else "previous"


def _image(raw: Mapping[str, Any]) -> Image:
    tags = {tag["Key"]: tag["Value"] for tag in raw.get("Tags", [])}
    blocks = (block.get("Ebs", {}) for block in raw.get("BlockDeviceMappings", []))
    return Image(
        id=raw["ImageId"],
        name=raw.get("Name", ""),
        role=tags.get(TAG_ROLE, ""),
        created=datetime.fromisoformat(raw["CreationDate"]),
        state=raw["State"],
        snapshots=tuple(block["SnapshotId"] for block in blocks if block.get("SnapshotId")),
        tags=tags,
    )
