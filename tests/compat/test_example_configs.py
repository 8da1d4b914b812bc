"""Swarm configs are immutable, so an example must rename a released config when its content changes."""

import hashlib
import json
import re
from pathlib import Path

import yaml

HERE = Path(__file__).parent


def config_digests(examples):
    """Return a digest for each config name. Add the result to example_configs.json for each release."""
    digests = {}
    for file in sorted(examples.glob("*/*.yaml")):
        for key, config in yaml.safe_load(file.read_text()).get("configs", {}).items():
            source = file.parent / re.sub(r"\$\{\w+:-(.*)\}", r"\1", config["file"])
            name = config.get("name", f"{file.parent.name}_{key}")
            digests[name] = hashlib.sha256(source.read_bytes()).hexdigest()[:12]
    return digests


def test_a_swarm_config_of_a_released_example_keeps_its_content_or_is_renamed():
    released = json.loads((HERE / "example_configs.json").read_text())
    current = config_digests(HERE.parents[1] / "examples")
    assert [name for name in current.keys() & released.keys() if current[name] != released[name]] == []
