"""The first boot of a warm pool instance, which pulls images and is then stopped until it is needed.

The launch hook runs twice: in `Warmed:Pending:Wait`, and in `Pending:Wait` when the instance leaves the warm
pool (EC2 Auto Scaling User Guide, "Use lifecycle hooks with a warm pool"). The node joins only the second
time, because node certificates expire after 90 days and a stopped node cannot renew them.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable

from quorate.agent.journal import Journal
from quorate.agent.metadata import Metadata
from quorate.errors import QuorateError
from quorate.swarm.docker.client import Engine
from quorate.swarm.retry import Backoff, Deadline

STATE_SECONDS = 180.0  # how long to wait for the target lifecycle state
PULL_SECONDS = 120.0  # how long to retry a failing pull before skipping the image


def is_warm_standby(metadata: Metadata, journal: Journal) -> bool:
    """Return whether the instance is entering the warm pool. If that is unknown, the node joins."""
    path = "meta-data/autoscaling/target-lifecycle-state"
    try:
        return metadata.wait_for(path, Deadline(STATE_SECONDS)).startswith(b"Warmed:")
    except QuorateError as error:
        journal.warning(f"cannot read the target lifecycle state, so joining the swarm: {error}")
        return False


def pull_images(
    engine: Engine, images: Iterable[str], meanwhile: Callable[[], None], journal: Journal
) -> None:
    """Pull the images. Log and skip any that fail, because tasks pull missing images on demand."""
    for image in images:
        problem = ""
        for _ in Backoff(first=1.0, most=10.0).rounds(Deadline(PULL_SECONDS)):
            try:
                engine.pull(image, meanwhile)
            except QuorateError as error:
                problem = str(error)
                meanwhile()
            else:
                journal.info(f"pulled {image}")
                break
        else:
            journal.warning(f"skipping image: {problem}", image=image)
