"""Removes the least recently used images until disk usage is below the limit."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass, field

from quorate.agent.disk_guard.last_use import LastUse
from quorate.agent.disk_guard.local_images import Image, LocalImages
from quorate.agent.disk_usage import disk_percent
from quorate.agent.journal import Journal
from quorate.errors import Failed

LIMIT_PERCENT = 80
_EVENT_SECONDS = 600.0  # covers the time since the previous run
_TASK_LOG_SECONDS = 86400.0  # how long the logs of a finished task are kept if its image is


@dataclass
class DiskGuard:
    """Frees space on one node.

    An image is kept while a container needs it. That includes a task that waits for its next run, because
    Swarm creates its container in advance. An image is also kept for `grace_seconds` after its last use,
    because a starting task has no container until its pull has finished.
    """

    engine: LocalImages
    last_use: LastUse
    warm_images: Callable[[], Iterable[str]]
    grace_seconds: float
    journal: Journal
    usage: Callable[[], int] = disk_percent
    clock: Callable[[], float] = time.time
    sleep: Callable[[float], None] = time.sleep
    _refused: set[str] = field(default_factory=set)
    _observed_at: float | None = None

    def run(self) -> str:
        """Return why the disk is still over the limit, or an empty string.

        Raises QuorateError, and removes nothing more, if the engine or the user data cannot be read.
        """
        self._observe()
        problem = self._free_space() if self._is_full() else ""
        self.last_use.save()
        return problem

    def _free_space(self) -> str:
        warm = {self.engine.resolve(name) for name in self.warm_images()}
        self._remove_unused_images(warm)
        if self._is_full():
            self._remove_old_tasks()
        return self._describe_full_disk(warm) if self._is_full() else ""

    def _remove_unused_images(self, warm: Collection[str | None]) -> None:
        waited = False
        while self._is_full():
            # Observe before each removal, because a task may have started during the previous one.
            unused = [image for image in self._observe() if not self._reason_to_keep(image, warm)]
            image = min(unused, key=lambda image: (self.last_use[image], image.built), default=None)
            if image and self.clock() - self.last_use[image] >= self.grace_seconds:
                self._remove(image)
            elif image and not waited:
                waited = True
                self.sleep(self.grace_seconds)
            else:
                return

    def _remove(self, image: Image) -> None:
        try:
            self.engine.remove(image)
            self.journal.info(f"removed unused image {image.name}")
        except Failed as error:
            self.journal.warning(f"cannot remove image {image.name}: {error}")
            self._refused.add(image.id)

    def _remove_old_tasks(self) -> None:
        """Remove finished tasks of the images that are kept. Swarm keeps those of a job forever."""
        containers = [container for image in self._observe() for container in image.containers]
        cutoff = self.clock() - _TASK_LOG_SECONDS
        for container in sorted(containers, key=lambda container: container.created):
            if not (container.disposable and container.created < cutoff and self._is_full()):
                continue
            finished_at = self.engine.finished_at(container)
            if finished_at is not None and finished_at < cutoff:
                try:
                    self.engine.remove_container(container)
                    self.journal.info(f"removed the container {container.id:.12} of a finished task")
                except Failed as error:
                    self.journal.warning(f"cannot remove container {container.id:.12}: {error}")

    def _reason_to_keep(self, image: Image, warm: Collection[str | None]) -> str:
        if not all(container.disposable for container in image.containers):
            return "used by containers"
        if image.id in warm:
            return "in warmImages"
        return "refused by the engine" if image.id in self._refused else ""

    def _describe_full_disk(self, warm: Collection[str | None]) -> str:
        reasons = Counter(self._reason_to_keep(image, warm) or "just used" for image in self._observe())
        kept = ", ".join(f"{count} {reason}" for reason, count in sorted(reasons.items())) or "none is left"
        return (
            f"its disk is {self.usage()}% full, and no image can be removed ({kept}). "
            "Check `docker system df` and `df -i` on the node"
        )

    def _is_full(self) -> bool:
        return self.usage() >= LIMIT_PERCENT

    def _observe(self) -> list[Image]:
        now = self.clock()
        events = self.engine.uses_between(min(now, self._observed_at or now - _EVENT_SECONDS), now)
        images = self.engine.images()
        self.last_use.update(images, events, self.clock())
        self._observed_at = now
        return images
