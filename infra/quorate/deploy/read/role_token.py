"""Give each service with an IAM role the token file, without which some SDKs ignore the role."""

from __future__ import annotations

import base64
import hashlib
from collections.abc import Mapping
from dataclasses import replace

from quorate.contract.service_roles import (
    AUTHORIZATION,
    AUTHORIZATION_VARIABLE,
    LABEL_AWS_ROLE,
    TOKEN_FILE,
    TOKEN_FILE_VARIABLE,
)
from quorate.deploy.read.convert import PLACEHOLDER_ID
from quorate.deploy.stack_specs import StackSpecs, container_of, with_container
from quorate.swarm.state.services import Raw
from quorate.swarm.state.stacks import LABEL_STACK

_LONGEST_CONFIG_NAME = 64


def with_token_files(stack: str, specs: StackSpecs, current: Mapping[str, Raw]) -> StackSpecs:
    """Mount the token as a config. No service is restarted only in order to get it."""
    name = _config_name(stack)
    changed = {
        service: _with_token_file(spec, name)
        for service, spec in specs.services.items()
        if _can_use_token_file(spec) and _is_new_release(spec, current.get(service), specs.lookup_errors)
    }
    if not changed:
        return specs
    data = base64.b64encode(AUTHORIZATION.encode()).decode()
    configs = {**specs.objects["config"], name: {"Name": name, "Labels": {LABEL_STACK: stack}, "Data": data}}
    objects = {**specs.objects, "config": configs}
    return replace(specs, services={**specs.services, **changed}, objects=objects)


def _can_use_token_file(spec: Raw) -> bool:
    """SDKs prefer the file to the variable, so it would override a token of the service's own."""
    assignments = (entry.partition("=") for entry in _environment(spec))
    variables = {name: value for name, _, value in assignments}
    return (
        LABEL_AWS_ROLE in (spec.get("Labels") or {})
        and variables.get(AUTHORIZATION_VARIABLE) == AUTHORIZATION
        and TOKEN_FILE_VARIABLE not in variables
    )


def _is_new_release(spec: Raw, live: Raw | None, lookup_errors: Mapping[str, str]) -> bool:
    """Return whether the tasks are replaced anyway. A live service with the file differs by its variable."""
    if live is None or _environment(spec) != _environment(live):
        return True
    image = container_of(spec).get("Image", "")
    running = container_of(live).get("Image", "")
    running_tag, _, _ = running.partition("@")
    # A service keeps its digest if its tag cannot be looked up.
    keeps_digest = image in lookup_errors and image == running_tag
    return image != running and not keeps_digest


def _environment(spec: Raw) -> set[str]:
    return set(container_of(spec).get("Env") or ())


def _with_token_file(spec: Raw, config: str) -> Raw:
    container = container_of(spec)
    reference = {
        "File": {"Name": TOKEN_FILE, "UID": "0", "GID": "0", "Mode": 0o444},
        "ConfigID": PLACEHOLDER_ID,
        "ConfigName": config,
    }
    environment = [*(container.get("Env") or ()), f"{TOKEN_FILE_VARIABLE}={TOKEN_FILE}"]
    configs = container.get("Configs") or ()
    return with_container(spec, {"Env": sorted(environment), "Configs": [*configs, reference]})


def _config_name(stack: str) -> str:
    name = f"{stack}_quorate-role-token"
    if len(name) <= _LONGEST_CONFIG_NAME:
        return name
    return f"quorate-role-token-{hashlib.sha256(stack.encode()).hexdigest()[:12]}"
