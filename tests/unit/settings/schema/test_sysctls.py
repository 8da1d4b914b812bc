"""A pool's `sysctls` reach only its own nodes, and each invalid entry gets one error."""

import base64

import pytest

from quorate.components.compute.user_data import user_data
from quorate.components.naming import Naming
from quorate.contract.user_data import read_user_data, write_user_data

POOL = {"name": "cache", "min": 1, "max": 4, "instanceTypes": ["t3.small"]}


def test_a_pools_sysctls_appear_only_in_that_pools_user_data(settings):
    sysctls = {"vm.overcommit_memory": 1, "vm.max_map_count": 2097152}
    stack = settings(workers=[POOL | {"sysctls": sysctls}, POOL | {"name": "web"}])

    cache, web = (
        user_data(Naming("shop"), stack, "us-east-1", "group", role="worker", pool=pool)
        for pool in ("cache", "web")
    )

    assert read_user_data(base64.b64decode(write_user_data(cache))).kernel_parameters == sysctls
    assert cache.to_json()["requires"] == 4
    assert not {"sysctls", "requires"} & web.to_json().keys()


@pytest.mark.parametrize(
    ("sysctls", "error"),
    [
        ({"vm.overcommit_memory": 2}, ".vm.overcommit_memory = 2: must be 0 to 1"),
        ({"vm.max_map_count": 1000}, "must be 65530 to 2147483647"),
        ({"vm.max_map_cont": 1}, "is not an allowed parameter (did you mean vm.max_map_count?)"),
        ({"kernel.kptr_restrict": 0}, "is not an allowed parameter; a pool can set fs.aio-max-nr, "),
        ({"vm.swappiness": True}, ".vm.swappiness = true: must map kernel parameters to non-negative"),
        ({"vm.swappiness": "1\nkernel.panic=0"}, "must map kernel parameters"),
        (["vm.swappiness=1"], "must map kernel parameters"),
    ],
)
def test_an_invalid_sysctl_setting_gets_one_error(lines, sysctls, error):
    (line,) = lines(workers=[POOL | {"sysctls": sysctls}])

    assert line.startswith("quorate:workers[0].sysctls") and error in line
