"""A restore to an earlier time leaves a site's login as it is."""

import pytest

from quorate.timestamps import format_timestamp

from ....memory_swarm.interruptions import has_task, run_until
from ....memory_swarm.site import routed
from ..protected_site import LOGIN, protected, store
from .managed_databases import CONSENT, _databases, services
from .stack_project import StackProject

__all__ = ["_databases"]


@pytest.mark.parametrize("is_rolling_back", [False, True])
def test_a_restore_to_a_time_before_the_login_keeps_it(shop, site, monkeypatch, is_rolling_back):
    StackProject(shop, monkeypatch).pulumi.apply("up")
    shop.given(services(web=routed("1")), CONSENT)
    shop.sleep(4)
    time = format_timestamp(shop.swarm.now - 2)
    store(shop)
    shop.given(services(web=protected("2")))
    if is_rolling_back:
        run_until(shop, has_task(shop, "shop_web", "1", "running"), "ctrl-c", "rollback")

    shop.succeed("data", "restore", "--time", time, "--yes")

    assert (site.admits(""), site.admits(LOGIN)) == (False, True)
    assert site.responses() == {(200, "1" if is_rolling_back else "2")}
