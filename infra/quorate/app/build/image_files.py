"""Read the files of an image in the builder's engine, without running it."""

from __future__ import annotations

import subprocess
import tarfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import PurePosixPath
from typing import IO

from quorate.client.programs import output_of
from quorate.errors import Failed


@dataclass(frozen=True)
class ImageFile:
    """A file or link in an image.

    `content` is None for a link. It can be read only until the next file is taken.
    """

    path: PurePosixPath
    size: int
    content: IO[bytes] | None


@dataclass(frozen=True)
class ImageFiles:
    """The files of an image, which are read from a container that is never started."""

    container: str
    environment: Mapping[str, str]

    def under(self, path: str) -> Iterator[ImageFile]:
        """Yield the files at or below a path, if it exists. Raises Failed."""
        source = ["export", self.container] if path == "/" else ["cp", "-L", f"{self.container}:{path}", "-"]
        pipe = subprocess.PIPE
        is_complete = False
        with subprocess.Popen(["docker", *source], stdout=pipe, stderr=pipe, env=self.environment) as process:
            try:
                with suppress(tarfile.TarError), tarfile.open(fileobj=process.stdout, mode="r|") as archive:
                    for member in archive:
                        if member.isdir():
                            continue
                        name = member.name
                        if path != "/":  # `docker cp` starts each name with the last part of the path.
                            _, _, name = name.partition("/")
                        content = archive.extractfile(member) if member.isfile() else None
                        yield ImageFile(PurePosixPath(path, name), member.size, content)
                    is_complete = True
                _, stderr = process.communicate()
                error = stderr.decode(errors="replace").strip()
            finally:
                process.kill()
        is_absent = any(
            text in error for text in ("Could not find the file", "No such container:path", "not a directory")
        )
        has_failed = process.returncode != 0 or not is_complete
        if has_failed and not is_absent:
            raise Failed(f"cannot read {path} in the built image: {error:.300}. Deploy again")


@contextmanager
def open_image(image: str, platform: str, environment: Mapping[str, str]) -> Iterator[ImageFiles]:
    options = ["--pull=never", "--network=none", f"--platform={platform}"]
    container = output_of(["docker", "create", *options, image, "unused"], env=environment).strip()
    try:
        yield ImageFiles(container, environment)
    finally:
        with suppress(Failed):
            output_of(["docker", "rm", "--volumes", container], env=environment)
