"""A path below a login is public only if the user says so."""

import pytest

from ....memory_swarm.site import HOST, routed
from ..protected_site import protected, store


def test_a_login_on_the_root_does_not_leave_the_api_public(shop, site):
    shop.write({"web": protected(host=HOST), "api": routed(host=f"{HOST}/api")})
    store(shop)

    assert "[login-partial" in shop.run("deploy").output

    assert not site.admits("", f"{HOST}/api")


def test_a_login_on_one_path_leaves_the_rest_of_the_site_public(shop, site):
    shop.write({"web": routed(host=HOST), "admin": protected(host=f"{HOST}/admin")})
    store(shop)

    shop.succeed("deploy")

    assert site.admits("", HOST) and not site.admits("", f"{HOST}/admin")


@pytest.mark.slow
def test_a_path_that_is_declared_public_is_released_and_rolled_back(shop, site):
    api = protected(variable="none", host=f"{HOST}/api")
    shop.write({"web": protected("1", host=HOST), "api": api})
    store(shop)
    shop.succeed("deploy")
    shop.given({"web": protected("2", host=HOST), "api": api})

    shop.succeed("rollback")

    assert site.admits("", f"{HOST}/api") and not site.admits("", HOST)
    assert "quorate.auth" not in shop.engine.service("shop_api").labels
