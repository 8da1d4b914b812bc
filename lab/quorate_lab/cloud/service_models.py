"""Look up the API definition (botocore's service model) of an AWS call. moto has already loaded them."""

from __future__ import annotations

from functools import cache
from typing import Any

from botocore.exceptions import UnknownServiceError
from moto.core.utils import get_service_model

_MODEL_NAMES = {
    "elasticfilesystem": "efs",
    "elasticloadbalancing": "elbv2",
    "servicequotas": "service-quotas",
}


@cache
def service_model(signing_name: str) -> Any:
    """Return botocore's API model for a service's signing name, or None if there is none."""
    try:
        return get_service_model(_MODEL_NAMES.get(signing_name, signing_name))
    except UnknownServiceError:
        return None


def operation_model(signing_name: str, action: str) -> Any:
    """Return botocore's API model for an AWS action, or None if there is none."""
    service = service_model(signing_name)
    return service.operation_model(action) if service and action in service.operation_names else None
