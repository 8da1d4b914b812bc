import pytest

from quorate_lab.hosts.debian_packages import extract


@pytest.fixture(scope="session")
def prometheus(tmp_path_factory):
    """The directory with Debian's prometheus and promtool. Installing the package would enable a service."""
    work = tmp_path_factory.mktemp("prometheus")
    return extract("bookworm", ["prometheus"], work) / "usr/bin"
