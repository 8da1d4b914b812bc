"""The checks refuse none of the shipped examples for a reason in the file itself."""

import re
from pathlib import Path

import pytest

from quorate.operations.deploy.codes import FORCEABLE_PROBLEMS

from ....memory_swarm.cluster import IMAGE

ROOT = Path(__file__).parents[4]
STACKS = [path for path in ROOT.glob("examples/*/compose.yaml") if not path.with_name("Dockerfile").exists()]
FILES = [*STACKS, *ROOT.glob("docs/examples/*.yaml")]
NEEDS_OF_THE_CLUSTER = FORCEABLE_PROBLEMS - {"unusable-mount"} | {"missing-network", "missing-secret"}


@pytest.mark.slow
@pytest.mark.parametrize("path", sorted(FILES), ids=lambda path: str(path.relative_to(ROOT)))
def test_an_example_has_no_problem_and_no_dropped_setting(cluster, monkeypatch, path):
    for name in re.findall(r"\$\{(\w+):?\?", path.read_text()):
        monkeypatch.setenv(name, IMAGE if "IMAGE" in name else "1")
    found = cluster.deploy(path, "--check", "--json").document["findings"]
    assert {finding["code"] for finding in found if finding["level"] == "problem"} <= NEEDS_OF_THE_CLUSTER
    assert not [finding for finding in found if finding["code"].endswith(("-ignored", "local-bind"))]
