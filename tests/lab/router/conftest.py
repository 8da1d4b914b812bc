"""The HAProxy versions under test: the lab's, and the one that clusters run."""

import pytest

from quorate_lab.hosts.example_images import example_rootfs

from ..https.stand_in_images import haproxy_rootfs


@pytest.fixture(scope="package")
def shipped_haproxy(tmp_path_factory):
    return haproxy_rootfs(tmp_path_factory.mktemp("3"))


@pytest.fixture(scope="package", params=["2.6", pytest.param("3.0", marks=pytest.mark.part("ingress"))])
def haproxy_image(request):
    if request.param == "2.6":
        return example_rootfs("web")
    return request.getfixturevalue("shipped_haproxy")
