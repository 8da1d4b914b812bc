"""Pack the agent, its wheels and the node's system files into one archive that installs offline."""

from __future__ import annotations

import ast
import io
import sys
import tarfile
from dataclasses import dataclass
from pathlib import Path

from botocore.loaders import Loader

from quorate.client.programs import output_of
from quorate.errors import Failed
from quorate.image.build_paths import digest
from quorate.image.platforms import DEFAULT_PLATFORM, Platform
from quorate.resources import resource_path

OPERATOR_ONLY = (
    "project",
    "data",
    "app",
    "cluster",
    "deploy",
    "image",
    "client",
    "components",
    "settings",
    "_data",
)
"""The parts of the package that nodes do not get."""


@dataclass(frozen=True)
class Bundle:
    """A finished bundle. The digest is also written to <archive>.sha256."""

    archive: Path
    digest: str


def make_bundle(
    folder: Path,
    pip: Path | None = None,
    repository: Path | None = None,
    platform: Platform = DEFAULT_PLATFORM,
) -> Bundle:
    """Create the bundle in `folder`. The same sources and locks produce the same bytes.

    `pip` defaults to that of the running Python, and `repository` to this installation's files.

    Raises:
        Failed: A locked wheel is unavailable or has another hash.
    """
    locate = repository.joinpath if repository else resource_path
    wheels = folder / "wheels"
    wheels.mkdir(parents=True)
    lock = locate("requirements/agent.txt")
    package = locate("infra/quorate")
    _download(pip, [lock, locate("requirements/pip.txt")], wheels, platform)
    services = folder / "aws-services.txt"
    services.write_text("".join(f"{name}\n" for name in aws_services(package)))
    archive = folder / "bundle.tar"
    with tarfile.open(archive, "w") as tar:
        _add(tar, lock, "requirements-agent.txt")
        _add(tar, services, services.name)
        for wheel in _files(wheels):
            _add(tar, wheel, f"wheels/{wheel.name}")
        for path in _files(package, "*.py"):
            if path.relative_to(package).parts[0] not in OPERATOR_ONLY:
                _add(tar, path, f"quorate/{path.relative_to(package)}")
        for concern in sorted(filter(Path.is_dir, locate("images/packer/rootfs").iterdir())):
            _add(tar, _rootfs(concern, folder), f"rootfs/{concern.name}.tar")
    checksum = digest(archive)
    archive.with_name(f"{archive.name}.sha256").write_text(f"{checksum}\n")
    return Bundle(archive, checksum)


def aws_services(package: Path) -> list[str]:
    """Return the botocore models that nodes keep: each service whose name is a string in the agent's code.

    This keeps a few unused models, but does not depend on how the code creates its clients.
    """
    strings = {
        node.value
        for part in ("agent", "contract", "swarm")
        for path in _files(package / part, "*.py")
        for node in ast.walk(ast.parse(path.read_bytes()))
        if isinstance(node, ast.Constant)
    }
    return [name for name in Loader().list_available_services("service-2") if name in strings]


def _rootfs(concern: Path, folder: Path) -> Path:
    """Pack one concern's files into an archive that is unpacked over the node's root."""
    archive = folder / f"rootfs-{concern.name}.tar"
    with tarfile.open(archive, "w") as tar:
        for path in _files(concern):
            _add(tar, path, str(path.relative_to(concern)))
    return archive


def _files(folder: Path, pattern: str = "*") -> list[Path]:
    """List files recursively, without hidden ones such as macOS's .DS_Store."""
    return sorted(path for path in folder.rglob(pattern) if path.is_file() and not path.name.startswith("."))


def _add(tar: tarfile.TarFile, path: Path, name: str) -> None:
    body = path.read_bytes()
    member = tarfile.TarInfo(name)
    member.size = len(body)
    # Package installers do not have to preserve the executable bit.
    member.mode = 0o755 if body.startswith(b"#!") and not path.suffix else 0o644
    tar.addfile(member, io.BytesIO(body))


def _download(pip: Path | None, locks: list[Path], target: Path, platform: Platform) -> None:
    """Download the wheels for the node, whatever the build host is."""
    python = platform.python
    argv: list[str | Path] = [pip] if pip else [sys.executable, "-P", "-m", "pip"]
    argv += ["download", "--quiet", "--disable-pip-version-check", "--dest", target]
    argv += ["--require-hashes", "--no-deps", "--only-binary", ":all:"]
    argv += ["--implementation", "cp", "--python-version", python, "--abi", f"cp{python.replace('.', '')}"]
    argv += [f"--platform={tag}" for tag in platform.wheel_tags]
    argv += [f"--requirement={lock}" for lock in locks]
    try:
        output_of(argv)
    except Failed as error:
        raise Failed(f"cannot download the agent's locked dependencies: {error}") from error
