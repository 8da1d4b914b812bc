"""Show Docker Compose a repository in which some files are replaced. It has no option for an `env_file`."""

from __future__ import annotations

import json
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from quorate.app.compose.cli import Model


@dataclass(frozen=True)
class View:
    """Symbolic links in `folder` that mirror the file system, so that relative paths keep their meaning."""

    folder: Path

    def create(self, replaced: Mapping[Path, str]) -> None:
        """Write these files, and link all others. `folder` must not contain an earlier view."""
        for file, text in replaced.items():
            self.path(file).parent.mkdir(parents=True, exist_ok=True)
            with self.path(file).open("x", encoding="utf-8") as stream:  # It never follows a link.
                stream.write(text)
        for directory in {parent for file in replaced for parent in file.parents}:
            with suppress(PermissionError, FileNotFoundError):
                for entry in directory.iterdir():
                    with suppress(FileExistsError):
                        self.path(entry).symlink_to(entry)

    def path(self, real: Path) -> Path:
        return self.folder / real.relative_to(real.anchor)

    def with_real_paths(self, model: Model) -> Model:
        """Remove the view's folder from every path in a model."""
        escaped_folder = json.dumps(str(self.folder))[1:-1]  # Without the quotes.
        text = json.dumps(model).replace(escaped_folder, "")
        return dict(json.loads(text))
