from __future__ import annotations

import gzip
import hashlib
import lzma
import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest

from quorate.errors import Failed, Refused
from quorate.image.pin import mismatched_pins, pin_engine, pin_ssm_agent, update_pin
from quorate.image.ssm_agent import fetch_ssm_agent
from quorate.image.variables import CONCERNS, read_variables, write_variables
from quorate.resources import resource_path

from ...loopback import served

BODY = b"!<arch>\na package\n"


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    return Path(shutil.copytree(resource_path("images/packer/vars"), tmp_path / "vars"))


@pytest.fixture
def source(tmp_path: Path) -> Iterator[str]:
    """A loopback server with AWS's URL layout: a VERSION file and one version's package."""
    top = tmp_path / "source"
    (top / "latest").mkdir(parents=True)
    (top / "latest/VERSION").write_text("3.3.1.0\n")
    (top / "3.3.1.0").mkdir()
    (top / "3.3.1.0/agent.deb").write_bytes(BODY)
    with served(top) as url:
        yield f"{url}/{{version}}/agent.deb"


def pin(url: str, checksum: str) -> dict[str, str]:
    return {"ssm_agent_version": "3.3.1.0", "ssm_agent_sha256": checksum, "ssm_agent_url": url}


def test_every_group_of_image_variables_has_a_packer_var_file() -> None:
    for concern in CONCERNS:
        assert read_variables(concern), concern


def test_the_pinned_ssm_agent_package_is_downloaded(source: str, tmp_path: Path) -> None:
    package = fetch_ssm_agent(pin(source, hashlib.sha256(BODY).hexdigest()), tmp_path)
    assert package.read_bytes() == BODY


def test_an_ssm_agent_package_with_the_wrong_checksum_is_rejected(source: str, tmp_path: Path) -> None:
    with pytest.raises(Failed, match="checksum mismatch"):
        fetch_ssm_agent(pin(source, "0" * 64), tmp_path)
    assert not (tmp_path / "amazon-ssm-agent.deb").exists()


def test_the_ssm_agent_is_not_downloaded_without_a_pinned_version(tmp_path: Path) -> None:
    with pytest.raises(Refused, match="must be pinned"):
        fetch_ssm_agent(pin("https://example.invalid/{version}", ""), tmp_path)


def test_an_unreachable_ssm_agent_download_url_is_reported_with_a_workaround(tmp_path: Path) -> None:
    with pytest.raises(Failed, match=r"127\.0\.0\.1:9/.*--without-ssm-agent"):
        fetch_ssm_agent(pin("http://127.0.0.1:9/{version}", "0" * 64), tmp_path)


def test_pinning_the_ssm_agent_records_the_latest_version_and_its_checksum(source: str, folder: Path) -> None:
    write_variables("access", folder, {"ssm_agent_url": source})
    assert pin_ssm_agent(folder) == ("", "3.3.1.0")
    pinned = read_variables("access", folder)
    assert pinned["ssm_agent_version"] == "3.3.1.0"
    assert pinned["ssm_agent_sha256"] == hashlib.sha256(BODY).hexdigest()


def test_pinning_a_version_changes_only_its_line_in_the_packer_var_file(folder: Path) -> None:
    before = (folder / "base.pkrvars.hcl").read_text()
    write_variables("base", folder, {"source_ami_name": "debian-12-amd64-20990101-1"})
    after = (folder / "base.pkrvars.hcl").read_text()
    changed = [
        pair for pair in zip(before.splitlines(), after.splitlines(), strict=True) if pair[0] != pair[1]
    ]
    assert len(changed) == 1 and "20990101" in changed[0][1]


def test_a_value_that_would_break_the_packer_var_file_is_refused(folder: Path) -> None:
    before = (folder / "base.pkrvars.hcl").read_text()
    with pytest.raises(Failed):
        write_variables("base", folder, {"source_ami_name": 'x"\nsource_ami_owner = "1'})
    assert (folder / "base.pkrvars.hcl").read_text() == before


def package_list(source: str, top: Path, name: str, *versions: str) -> str:
    """Serve a package list with these versions of docker.io among other packages, and return its URL."""
    entries = [f"Package: docker.io\nSource: docker.io (1)\nVersion: {version}\n" for version in versions]
    others = [f"Package: {other}\nVersion: 26.1.5-9\n" for other in ("docker.io-doc", "dockerxio")]
    text = "\n".join([others[0], *entries, others[1]]).encode()
    (top / "source" / name).write_bytes(lzma.compress(text) if name.endswith(".xz") else gzip.compress(text))
    return source.split("{", maxsplit=1)[0] + name


def test_version_pinning_picks_the_newest_tested_engine_without_its_rebuild_suffix(
    source: str, folder: Path, tmp_path: Path
) -> None:
    before = read_variables("engine", folder)["engine_version"]
    lists = [
        package_list(source, tmp_path, "main.xz", "20.10.24+dfsg1-1+deb12u9+b7", "27.5.1-1"),
        package_list(source, tmp_path, "security.gz", "20.10.24+dfsg1-1+deb12u10+b1"),
        package_list(source, tmp_path, "updates.xz"),
    ]
    assert pin_engine(folder, {"debian": lists}) == (before, "20.10.24+dfsg1-1+deb12u10")
    assert read_variables("engine", folder)["engine_version"] == "20.10.24+dfsg1-1+deb12u10"


@pytest.mark.parametrize(
    ("name", "message"),
    [
        ("main.xz", "27.5.1-1, but drains are tested"),
        ("gone.xz", "404"),
        ("latest/VERSION", "not a valid package list"),
    ],
)
def test_the_pinned_engine_version_is_unchanged_if_no_tested_version_is_found(
    source: str, folder: Path, tmp_path: Path, name: str, message: str
) -> None:
    before = (folder / "engine.pkrvars.hcl").read_text()
    address = package_list(source, tmp_path, "main.xz", "27.5.1-1").replace("main.xz", name)
    with pytest.raises(Failed, match=f"{message}.*pin (remains|was not changed)"):
        pin_engine(folder, {"debian": [address]})
    assert (folder / "engine.pkrvars.hcl").read_text() == before


@pytest.mark.parametrize(
    ("allowed", "chosen", "expected"), [("", "", "28.5.2"), ("29", "", "29.5.2"), ("", "28.4.0", "28.4.0")]
)
def test_pinning_the_docker_ce_version_also_pins_its_containerd_version(
    source, folder, allowed, chosen, expected
):
    suffix = "-1~debian.13~trixie"
    offered = [("docker-ce", f"5:{version}") for version in ("28.4.0", "28.5.2", "29.5.2")]
    offered += [("containerd.io", "1.7.28"), ("containerd.io", "1.7.9")]
    index = "\n".join(f"Package: {name}\nVersion: {version}{suffix}\n" for name, version in offered)
    (folder.parent / "source/list.gz").write_bytes(gzip.compress(index.encode()))
    write_variables("engine", folder, {"engine_source": "docker", "allow_untested_engine": allowed})

    pin_engine(folder, {"docker": [source.partition("{")[0] + "list.gz"]}, chosen and f"5:{chosen}{suffix}")

    pins = read_variables("engine", folder)
    assert (pins["engine_version"], pins["containerd_version"]) == (
        f"5:{expected}{suffix}",
        f"1.7.28{suffix}",
    )
    assert mismatched_pins(folder) == []


@pytest.mark.parametrize(("keep_major", "expected"), [(True, "5:28.5.2-1"), (False, "5:29.7.2-1")])
def test_a_routine_pin_keeps_the_engines_major_version(source, folder, keep_major, expected):
    offered = [("docker-ce", "5:28.5.2-1"), ("docker-ce", "5:29.7.2-1"), ("containerd.io", "2.1.9-1")]
    index = "\n".join(f"Package: {name}\nVersion: {version}\n" for name, version in offered)
    (folder.parent / "source/list.gz").write_bytes(gzip.compress(index.encode()))
    pins = {"engine_source": "docker", "engine_version": "5:28.4.0-1", "containerd_version": "1.7.9-1"}
    write_variables("engine", folder, pins)

    _, pinned = pin_engine(folder, {"docker": [source.partition("{")[0] + "list.gz"]}, keep_major=keep_major)

    assert pinned == expected


def test_the_ssm_agent_package_is_downloaded_for_the_images_architecture(source, folder, tmp_path):
    (tmp_path / "source/3.3.1.0/arm64.deb").write_bytes(b"arm")
    write_variables("base", folder, {"architecture": "arm64"})
    write_variables("access", folder, {"ssm_agent_url": source.replace("agent.deb", "{architecture}.deb")})
    pin_ssm_agent(folder)
    assert fetch_ssm_agent(read_variables("access", folder), tmp_path).read_bytes() == b"arm"


def test_an_image_build_repins_a_package_only_if_its_version_is_for_another_platform(tmp_path, monkeypatch):
    suffix = "-1~debian.13~trixie"
    offered = {"docker-ce": [f"5:28.5.2{suffix}"], "containerd.io": [f"1.7.9{suffix}", f"1.7.28{suffix}"]}
    monkeypatch.setattr("quorate.image.pin.offered_versions", lambda name, _: offered[name])
    file = tmp_path / "image.pkrvars.hcl"

    def build(name, chosen):
        file.write_text(f'debian_release = "13"\nengine_source = "docker"\n{name} = "{chosen}"\n')
        update_pin("engine", file, "us-east-1", keep_version=True)
        return read_variables("engine", file)[name]

    assert build("containerd_version", f"1.7.9{suffix}") == f"1.7.9{suffix}"
    assert build("containerd_version", "1.7.9-1~debian.12~bookworm") == f"1.7.28{suffix}"
    assert build("engine_version", "26.1.5+dfsg1-9") == f"5:28.5.2{suffix}"
    for name in ("engine_version", "containerd_version"):
        with pytest.raises(Failed, match=f"{name} '1.2.3' is not available.*trixie"):
            build(name, "1.2.3")
        assert read_variables("engine", file)[name] == "1.2.3"
