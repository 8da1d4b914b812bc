"""Create, reset and access the per-service state (backends) of moto, the library that mocks AWS."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from functools import cache, lru_cache
from threading import RLock
from typing import Any

from quorate.contract.zone_types import ZoneId

from quorate_lab.cloud import fast_import  # isort: skip  (before any other import of moto)

from moto.autoscaling.models import autoscaling_backends
from moto.core import responses
from moto.core.base_backend import BackendDict
from moto.core.model_instances import reset_model_data
from moto.core.models import DEFAULT_ACCOUNT_ID
from moto.core.utils import get_service_model, method_names_from_class
from moto.ec2.models import ec2_backends
from moto.elbv2.models import elbv2_backends
from moto.iam.models import iam_backends
from moto.moto_server.werkzeug_app import DomainDispatcherApplication, create_backend_app
from moto.sts.models import sts_backends

from quorate_lab.aws_services import AWS_SERVICES, RARE_SERVICES, boto3_name
from quorate_lab.cloud import (
    attribute_names,
    certificates,
    ec2,
    efs_backups,
    elb,
    hosted_zones,
    log_search,
    parameter_store,
    rds,
    scaling,
    service_quotas,
    tag_listings,
)
from quorate_lab.cloud.ebs_settings import EbsSettings
from quorate_lab.cloud.principals import Credentials
from quorate_lab.cloud.scaling.group_backend import GroupBackend
from quorate_lab.cloud.timing import Timing

ACCOUNT: str = DEFAULT_ACCOUNT_ID
PARTITION = "aws"


def create(
    timing: Timing, closed_zones: set[ZoneId], ebs: EbsSettings | None = None
) -> DomainDispatcherApplication:
    """Create an empty simulated AWS, and return its WSGI application.

    moto keeps its state in module globals, so a process can have only one at a time.
    """
    fast_import.without_images()
    clear()
    ec2.install(closed_zones, ebs or EbsSettings(timing))
    elb.install(timing)
    hosted_zones.install()
    certificates.install()
    scaling.install(timing)
    log_search.install()
    efs_backups.install()
    rds.install()
    parameter_store.install()
    service_quotas.install()
    tag_listings.install()
    # Like most accounts, the lab's already has Auto Scaling's service-linked role.
    iam_backends[ACCOUNT][PARTITION].create_service_linked_role("autoscaling.amazonaws.com", "", "")
    return _application()


@cache
def _application() -> DomainDispatcherApplication:
    """Create moto's WSGI application. One per process is enough, because all state is in the backends.

    On every request, moto lists its directories to find the service, and the handler class's members to find
    the action. Neither changes, so both lookups are cached.
    """
    application = DomainDispatcherApplication(create_backend_app)
    application.get_backend_for_host = lru_cache(application.get_backend_for_host)  # type: ignore[method-assign]
    responses.method_names_from_class = cache(method_names_from_class)  # type: ignore[attr-defined]
    attribute_names.install()
    return application


def clear() -> None:
    """Delete all resources of the simulated AWS."""
    BackendDict.reset()
    # Resetting Auto Scaling creates new EC2 and ELB backends that moto does not track as in use.
    ec2_backends.clear()
    elbv2_backends.clear()
    reset_model_data()


def preload(application: DomainDispatcherApplication, lock: RLock) -> None:
    """Load moto's commonly used AWS services in advance, so that their first calls are fast."""
    for service in (name for name in AWS_SERVICES if name not in RARE_SERVICES):
        scope = f"AWS4-HMAC-SHA256 Credential=none/20000101/us-east-1/{service}/aws4_request"
        with lock:
            application.get_application(
                {"HTTP_AUTHORIZATION": scope, "HTTP_X_AMZ_TARGET": "DynamoDB_20120810.", "PATH_INFO": "/"}
            )
        get_service_model(boto3_name(service))


def ec2_in_use() -> Iterator[ec2.ComputeBackend]:
    """Yields the EC2 backend of each region in use."""
    for _account, _region, backend in ec2_backends.iter_backends():
        assert isinstance(backend, ec2.ComputeBackend)
        yield backend


def spot_request(instance_id: str) -> ec2.SpotRequest | None:
    """Return a Spot Instance's request, or None for any other instance."""
    return next(
        (
            backend.spot_requests[instance_id]
            for backend in ec2_in_use()
            if instance_id in backend.spot_requests
        ),
        None,
    )


def members() -> Iterator[Any]:
    """Yield Auto Scaling's record of every instance in a group or warm pool."""
    for _account, _region, backend in autoscaling_backends.iter_backends():
        assert isinstance(backend, GroupBackend)
        for group in backend.groups():
            yield from group.members_and_warm


def role_of(profile_arn: str) -> str | None:
    """Returns the name of the role in an instance profile, None when either no longer exists."""
    account = profile_arn.split(":")[4]
    for profile in iam_backends[account][PARTITION].instance_profiles.values():
        if profile.arn == profile_arn and profile.roles:
            return str(profile.roles[0].name)
    return None


def assume_role(role_name: str, instance_id: str, region: str, seconds: int) -> Credentials | None:
    """Issues temporary credentials of a role to an instance. Returns None when there is no such role."""
    roles = [r for r in iam_backends[ACCOUNT][PARTITION].roles.values() if r.name == role_name]
    if not roles:
        return None
    assumed = sts_backends[ACCOUNT][PARTITION].assume_role(
        region_name=region,
        role_session_name=instance_id,
        role_arn=roles[0].arn,
        policy="",
        duration=seconds,
        external_id="",
    )
    now = datetime.now(UTC)
    return Credentials(
        access_key_id=assumed.access_key_id,
        secret_access_key=assumed.secret_access_key,
        token=assumed.session_token,
        expiration=now + timedelta(seconds=seconds),
        last_updated=now,
        role_name=role_name,
    )
