"""The first start of an instance in a warm pool: it pulls images, and is stopped until its group needs it.

Its launch hook waits twice: in `Warmed:Pending:Wait`, and in `Pending:Wait` when it is started for the group
(EC2 Auto Scaling User Guide, "Use lifecycle hooks with a warm pool"). It joins at the second only: a node's
certificate lives for 90 days, and a stopped node renews none.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable

from quorate.agent.journal import Journal
from quorate.agent.metadata import Metadata
from quorate.errors import QuorateError
from quorate.swarm.docker.client import Engine
from quorate.swarm.retry import Backoff, Deadline

STATE_SECONDS = 180.0  # for which AWS has time to say what an instance was launched for
PULL_SECONDS = 120.0  # of failures, after which an instance stands by without an image


def stands_by(metadata: Metadata, journal: Journal) -> bool:
    """Say whether this start is one into the warm pool; where AWS does not say so, the node joins."""
    path = "meta-data/autoscaling/target-lifecycle-state"
    try:
        return metadata.wait_for(path, Deadline(STATE_SECONDS)).startswith(b"Warmed:")
    except QuorateError as error:
        journal.say(f"joining, as nothing says that this instance is to stand by: {error}")
        return False


def pull_images(
    engine: Engine, images: Iterable[str], meanwhile: Callable[[], None], journal: Journal
) -> None:
    """Pull the images. One that cannot be had is said and left out: a task pulls it when it needs it."""
    for image in images:
        trouble = ""
        for _ in Backoff(first=1.0, most=10.0).rounds(Deadline(PULL_SECONDS)):
            try:
                engine.pull(image, meanwhile)
            except QuorateError as error:
                trouble = str(error)
                meanwhile()
            else:
                journal.say(f"pulled {image}")
                break
        else:
            journal.say(f"standing by without an image: {trouble}")
