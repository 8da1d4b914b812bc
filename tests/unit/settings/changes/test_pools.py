"""Changes that terminate workers are refused with `protect`, and reported without it."""

import pytest

from quorate.settings import Settings
from quorate.settings.changes.pools import DeployedPool, check_pool_changes
from quorate.settings.problems import SettingsRefused

from .sample_pool import WEB


def settings(**keys):
    return Settings(zones=["use1-az1"], image="ami-12345678", **keys)


@pytest.mark.parametrize(
    ("workers", "deployed", "step"),
    [
        ([], DeployedPool("web", 3), "scale web=0"),
        ([], DeployedPool("web", 0, displaced=("i-1",)), "scale web=0"),
        ([WEB | {"name": "app"}], DeployedPool("web", 3), "scale web=0"),
        ([WEB], DeployedPool("web", 4), "scale web=3"),
        ([WEB], DeployedPool("web", 3, spot=True), "scale web=0"),
        ([WEB], DeployedPool("web", 3, displaced=("i-1",)), "roll web"),
        ([WEB], DeployedPool("web", 3, rebalances=True, displaced=("i-1",)), "suspend AZRebalance"),
    ],
)
def test_a_change_that_terminates_workers_warns_or_is_refused_in_a_protected_stack(workers, deployed, step):
    with pytest.raises(SettingsRefused, match=step):
        check_pool_changes(settings(workers=workers), [deployed], "quorate")
    (warning,) = check_pool_changes(settings(workers=workers, protect=False), [deployed], "quorate")
    assert "local volumes" in warning


@pytest.mark.parametrize(("workers", "size"), [([], 0), ([WEB | {"spot": True}], 0), ([WEB], 3)])
def test_a_pool_change_that_terminates_no_worker_is_accepted(workers, size):
    assert check_pool_changes(settings(workers=workers), [DeployedPool("web", size)], "quorate") == []
