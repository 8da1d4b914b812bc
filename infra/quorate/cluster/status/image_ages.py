"""Read the age of the nodes' images. Nodes never update themselves, so their packages are as old."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass

from boto3.session import Session

from quorate.client.aws.instances import describe_images, describe_instances
from quorate.cluster.status.stopped_voters import SHORT_CALLS
from quorate.contract.metrics import MAX_IMAGE_AGE_DAYS
from quorate.contract.reports import ReportedWarning
from quorate.plurals import counted
from quorate.swarm.state.image_age import age_days, build_time

OLD_IMAGE = "old-image"
MAX_AGE_DAYS = MAX_IMAGE_AGE_DAYS


@dataclass(frozen=True)
class ImageAge:
    """An AMI and its instances. If the AMI is gone, `exact` is False and the age is the oldest instance's."""

    image: str
    age_days: int
    exact: bool
    instances: tuple[str, ...]

    @property
    def description(self) -> str:
        days = counted(self.age_days, "day")
        age = days if self.exact else f"at least {days}"
        nodes = counted(len(self.instances), "node")
        return f"image {self.image} on {nodes} is {age} old"


def image_ages(session: Session, instances: Iterable[str], now: float) -> tuple[ImageAge, ...]:
    """Return the images of these instances, oldest first. Raises Unknown if an AWS call fails."""
    ec2 = session.client("ec2", config=SHORT_CALLS)
    by_image = defaultdict(list)
    for instance in describe_instances(ec2, instances):
        by_image[instance["ImageId"]].append(instance)
    if not by_image:
        return ()
    images = describe_images(ec2, sorted(by_image), IncludeDeprecated=True)
    build_times = {image["ImageId"]: build_time(image) for image in images}
    ages = []
    for image, nodes in by_image.items():
        built = build_times.get(image)
        since = built or min(node["LaunchTime"] for node in nodes)
        days = age_days(since, now)
        instance_ids = tuple(sorted(node["InstanceId"] for node in nodes))
        ages.append(ImageAge(image, days, exact=bool(built), instances=instance_ids))
    return tuple(sorted(ages, key=lambda age: (-age.age_days, age.image)))


def old_image_warnings(ages: Iterable[ImageAge]) -> list[ReportedWarning]:
    """Return a warning for each image that is older than MAX_AGE_DAYS."""
    return [
        ReportedWarning(
            OLD_IMAGE,
            age.image,
            f"{age.description} (limit: {MAX_AGE_DAYS}), so it lacks recent security updates. "
            "See `quorate docs upgrades patch-the-nodes`",
        )
        for age in ages
        if age.age_days > MAX_AGE_DAYS
    ]
