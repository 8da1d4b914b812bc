"""Caches botocore's service models, API methods and endpoint rules for all clients in one process."""

from __future__ import annotations

from typing import Any

from botocore.client import ClientCreator
from botocore.endpoint_provider import EndpointProvider
from botocore.model import ServiceModel

_create_methods = ClientCreator._create_methods
_methods: dict[tuple[str, str], dict[str, Any]] = {}
_load_service_model = ClientCreator._load_service_model
_models: dict[tuple[object, str, str | None], ServiceModel] = {}
_providers: dict[tuple[int, int, frozenset[str]], tuple[object, EndpointProvider]] = {}


def shared_model(creator: ClientCreator, service_name: str, api_version: str | None = None) -> ServiceModel:
    """Return a service's model. This replaces `ClientCreator._load_service_model`."""
    key = (creator._loader, service_name, api_version)
    if key not in _models:
        _models[key] = _load_service_model(creator, service_name, api_version)
    return _models[key]


def shared(creator: ClientCreator, model: ServiceModel) -> dict[str, Any]:
    """Return a service's methods by name. botocore would regenerate EC2's 700 methods for each client.

    This replaces `ClientCreator._create_methods`, whose result depends only on the service model. Each caller
    gets a copy of the dictionary, because boto3 adds methods to it.
    """
    key = (model.service_name, model.api_version)
    if key not in _methods:
        _methods[key] = _create_methods(creator, model)
    return dict(_methods[key])


def shared_endpoints(ruleset_data: Any, partition_data: Any, excluded_params: Any = None) -> EndpointProvider:
    """Return the parsed endpoint rules of a service, which also remember the endpoints that they resolve.

    This replaces the class `EndpointProvider`. An entry keeps its data alive, so that no ID is reused.
    """
    key = (id(ruleset_data), id(partition_data), frozenset(excluded_params or ()))
    if key not in _providers:
        provider = EndpointProvider(ruleset_data, partition_data, excluded_params)
        _providers[key] = ((ruleset_data, partition_data), provider)
    return _providers[key][1]
