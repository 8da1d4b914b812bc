"""The official provider's data sources show that a group already has a warm pool and an SSM image."""

import pytest

from .configurations import SMALL, pool
from .prerequisites import image_parameter


@pytest.mark.part("components")
def test_an_existing_warm_pool_with_a_parameter_gets_only_a_warning(account, monkeypatch):
    keys = SMALL | pool(warm=1) | {"workerImage": image_parameter}
    with monkeypatch.context() as earlier:
        earlier.setattr("quorate.components.lookup.stack_settings.check_warm_pools", lambda *_: [])
        earlier.setattr("quorate_lab.cloud.scaling.group_backend.names_parameter", lambda _: False)
        account.run("up", keys)

    assert account.run("preview", keys) == []
    assert any("has a warm pool and an SSM image" in message for message in account.messages)
