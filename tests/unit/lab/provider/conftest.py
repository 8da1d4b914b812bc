"""Configures a provider for a lab's cloud."""

from __future__ import annotations

from typing import Any

import pytest

from quorate_lab.cloud import Cloud
from quorate_lab.provider.configuration import Configuration
from quorate_lab.provider.provider import LiveResource, Provider


@pytest.fixture(scope="module")
def provider(cloud: Cloud) -> Provider:
    """Returns the provider under test."""
    return Provider.configure(Configuration.everywhere(cloud.endpoint, cloud.region), cloud.nonce)


class Maker:
    """Creates resources as the engine does, after checking their inputs."""

    def __init__(self, provider: Provider) -> None:
        self.provider = provider

    def __call__(self, token: str, client_token: str | None = None, **inputs: Any) -> LiveResource:
        checked = self.provider.check(token, "thing", {}, inputs)
        assert checked.failures == ()
        return self.provider.create(token, checked.inputs, client_token)

    def update(self, token: str, old: LiveResource, **inputs: Any) -> LiveResource:
        """Updates a resource to exactly these inputs."""
        checked = self.provider.check(token, "thing", old.inputs, inputs)
        assert checked.failures == ()
        assert self.provider.diff(token, old.inputs, checked.inputs).replaces == ()
        return self.provider.update(token, old.id, old, checked.inputs)

    def delete(self, token: str, resource: LiveResource) -> None:
        """Delete a resource twice. The second delete must be a no-op."""
        self.provider.delete(token, resource.id, resource.inputs)
        self.provider.delete(token, resource.id, resource.inputs)

    def unchanged(self, token: str, resource: LiveResource) -> bool:
        """Return whether a read returns the inputs that were written."""
        seen = self.provider.read(token, resource.id, resource.inputs)
        assert seen is not None
        return (
            seen.inputs == resource.inputs
            and not self.provider.diff(token, seen.inputs, resource.inputs).changed
        )


@pytest.fixture(scope="module")
def make(provider: Provider) -> Maker:
    """Creates, updates and deletes resources."""
    return Maker(provider)
