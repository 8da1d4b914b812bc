"""Shortens the steward's long timers in a lab. Each timer also has one test that waits for its real value."""

from pathlib import Path

import yaml

from quorate.agent.timers import parse_timers
from quorate_lab.hosts.units import TIMERS

LAB_STACK = Path(__file__).parents[2] / "Pulumi.lab.yaml"


def shorten_timers(lab, image=None, **seconds):
    """Set fields of `Timers` on hosts launched from now on. `image` defaults to that of the lab's stack."""
    text = ",".join(f"{name}={value}" for name, value in seconds.items())
    parse_timers(text)
    image = image or yaml.safe_load(LAB_STACK.read_text())["config"]["quorate:image"]
    path = lab.names.image(image) / TIMERS.removeprefix("/")
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
