"""Records when each image was last used. Docker knows only when an image was built."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from pathlib import Path

from quorate.agent.disk_guard.local_images import Image
from quorate.agent.journal import Journal
from quorate.atomic_write import write_atomically
from quorate.contract.numbers import finite


class LastUse:
    """The Unix time of each image's last use, by ID, stored in the file at `path`."""

    def __init__(self, path: Path, journal: Journal) -> None:
        self._path = path
        self._journal = journal
        self._times = self._load()

    def __getitem__(self, image: Image) -> float:
        return self._times[image.id]

    def update(self, images: Iterable[Image], events: Mapping[str, float], now: float) -> None:
        """Record the current uses and forget removed images. A new image counts as used now."""
        times = {}
        for image in images:
            uses = [container.created if container.finished else now for container in image.containers]
            latest = max(self._times.get(image.id, now), events.get(image.id, 0.0), *uses)
            # If the clock was set back, a time in the future would protect the image until then.
            times[image.id] = min(now, latest)
        self._times = times

    def save(self) -> None:
        """Write the file. A failure is only logged, because the guard must work on a full disk."""
        try:
            self._path.parent.mkdir(parents=True, exist_ok=True)
            write_atomically(self._path, json.dumps(self._times))
        except OSError as error:
            self._journal.warning(f"cannot write {self._path}: {error.strerror}")

    def _load(self) -> dict[str, float]:
        try:
            return {image: finite(time) for image, time in json.loads(self._path.read_bytes()).items()}
        except FileNotFoundError:
            return {}
        except (OSError, ValueError, TypeError, AttributeError, OverflowError, RecursionError) as error:
            self._journal.warning(f"cannot read {self._path}, so all images count as just used: {error}")
            return {}
