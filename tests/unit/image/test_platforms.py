"""Image variables select a Debian release and an architecture, and the pins follow them."""

import pytest

from quorate.errors import Failed, QuorateError, Refused
from quorate.image.build import Workshop, build_ami, build_disk
from quorate.image.build_paths import BuildPaths
from quorate.image.engine_versions import package_indexes
from quorate.image.packer import Packer
from quorate.image.pin import mismatched_pins, missing_pins
from quorate.image.platforms import DEFAULT_PLATFORM, Platform, read_platform
from quorate.image.variables import write_variables

DEBIAN_12_PINS = {
    "source_ami_name": "debian-12-amd64-20250316-2053",
    "engine_version": "20.10.24+dfsg1-1+deb12u1",
    "ssm_agent_version": "3.3.1.0",
    "ssm_agent_sha256": "0" * 64,
}


@pytest.fixture
def project(tmp_path):
    def write(**values):
        write_variables("base", tmp_path / "image.pkrvars.hcl", values)
        return tmp_path / "image.pkrvars.hcl"

    return write


def test_a_new_project_builds_debian_13_images(project):
    assert read_platform(project()) == DEFAULT_PLATFORM == Platform("13", "x86_64")
    assert mismatched_pins(None) == []


@pytest.mark.parametrize("base", [DEBIAN_12_PINS["source_ami_name"], "company-base"])
def test_a_project_with_pinned_debian_12_versions_stays_on_debian_12(project, base):
    source = project(**DEBIAN_12_PINS | {"source_ami_name": base})
    assert read_platform(source).python == "3.11"
    assert missing_pins(source) == []


@pytest.mark.parametrize(
    ("change", "pins"),
    [
        ({"debian_release": "13"}, ["base", "engine"]),
        ({"architecture": "arm64"}, ["base", "ssm-agent"]),
        ({"engine_source": "docker"}, ["engine"]),
    ],
)
def test_changing_the_image_platform_invalidates_only_the_affected_version_pins(
    project, tmp_path, change, pins
):
    source = project(**DEBIAN_12_PINS, **change)
    assert missing_pins(source) == pins
    with pytest.raises(Failed, match=f"quorate image pin {pins[0]}"):
        build_ami(Workshop(BuildPaths(tmp_path / "out"), Packer(vars_folder=source), print), "worker")
    assert not (tmp_path / "out").exists()


@pytest.mark.parametrize("name", ["debian_release", "architecture", "engine_source", "allow_untested_engine"])
def test_an_invalid_image_platform_setting_is_rejected_with_the_valid_values(project, name):
    with pytest.raises(QuorateError, match=f"invalid {name} 'yes'.*expected"):
        missing_pins(project(**{name: "yes"}))


def test_an_image_build_uses_the_package_lists_of_its_release_and_architecture():
    urls = [url for urls in package_indexes(Platform("12", "arm64")).values() for url in urls]
    assert urls and all("/bookworm" in url and "/binary-arm64/" in url for url in urls)


def test_local_vm_disk_images_can_be_built_only_for_x86(project, tmp_path):
    shop = Workshop(BuildPaths(tmp_path / "out"), Packer(vars_folder=project(architecture="arm64")), print)
    with pytest.raises(Refused, match="must be for x86_64"):
        build_disk(shop, "worker")
