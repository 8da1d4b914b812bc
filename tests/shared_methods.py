"""Caches botocore's generated API methods, so that all clients of a service in one process share them."""

from __future__ import annotations

from typing import Any

from botocore.client import ClientCreator
from botocore.model import ServiceModel

_create_methods = ClientCreator._create_methods
_methods: dict[tuple[str, str], dict[str, Any]] = {}


def shared(creator: ClientCreator, model: ServiceModel) -> dict[str, Any]:
    """Return a service's methods by name. botocore would regenerate EC2's 700 methods for each client.

    This replaces `ClientCreator._create_methods`, whose result depends only on the service model. Each caller
    gets a copy of the dictionary, because boto3 adds methods to it.
    """
    key = (model.service_name, model.api_version)
    if key not in _methods:
        _methods[key] = _create_methods(creator, model)
    return dict(_methods[key])
