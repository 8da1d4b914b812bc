"""Adds the manual's present topics and sections to the names that `quorate docs` must keep opening:

    .venv/bin/python -m tests.compat.record_manual

Messages, alarms and users' notes cite these names. Never remove one from the recording.
"""

from pathlib import Path

import yaml

from quorate import manual

RECORDING = Path(__file__).with_name("manual_sections.yaml")


def recorded() -> dict[str, list[str]]:
    return yaml.safe_load(RECORDING.read_text())


def record(topics: list[manual.Topic]) -> None:
    names = recorded()
    for topic in topics:
        names[topic.name] = sorted({*names.get(topic.name, ()), *topic.sections()} - {""})
    text = yaml.safe_dump(names, default_flow_style=None, width=120)
    RECORDING.write_text(f"# Recorded by tests/compat/record_manual.py. Do not edit.\n{text}")


if __name__ == "__main__":
    record([topic for topic in manual.topics().values() if topic.part])
