"""The planner merges and interpolates generated Compose files as `docker stack config` does."""

import random
import subprocess

import pytest
import yaml

from quorate.cli.planner.inputs.compose_files import read_services
from quorate.placement.compose import read_service

from ..debian_13 import cli_folder

pytestmark = pytest.mark.part("stacks")


def random_service(rng):
    def some(**choices):
        chosen = [f"{key}: {rng.choice(values)}" for key, values in choices.items() if rng.random() < 0.7]
        return "{" + ", ".join(chosen).replace("inherit:", "<<:") + "}"

    counts = [
        "0",
        "2",
        "010",
        "$SET",
        "'${SET:-9}'",
        "'${EMPTY:-3}'",
        "'1${EMPTY-3}'",
        "'${UNSET-4}${SET:?a}'",
    ]
    reservations = some(cpus=["'0'", "'0.25'", "$SET"], memory=["'0'", "1.5g", "'${SET}MB'", "64MiB"])
    placement = some(
        max_replicas_per_node=counts,
        constraints=["[]", "[node.role == worker]", "['node.labels.a!=${UNSET:-b-c}']"],
        preferences=["[{spread: node.labels.a}]", "[{spread: node.labels.$SET}]"],
    )
    deploy = some(
        # Keep << first: Docker CLI 26 lets it override earlier keys, unlike CLI 28 and the YAML standard.
        inherit=["*a", "[*a, *b]", "[*b, *a]"],
        replicas=counts,
        mode=["replicated", "'${UNSET:-replicated}'", "global", "replicated-job"],
        resources=[some(reservations=[reservations], limits=["{memory: 9G}"])],
        placement=[placement],
    )
    ports = ["'80:1'", "'80-81:80-81'", "81", "{target: 1, published: 81}"]
    ports += [f"{{target: 1, published: {number}, mode: host}}" for number in (80, 81, "$SET")]
    return "{image: a, " + some(deploy=[deploy], ports=[f"[{', '.join(rng.sample(ports, 2))}]"])[1:]


@pytest.mark.parametrize("count", [1, 2, 3])
def test_the_planner_merges_and_interpolates_compose_files_as_docker_does(tmp_path, monkeypatch, count):
    monkeypatch.setenv("SET", "5")
    monkeypatch.setenv("EMPTY", "")
    monkeypatch.setenv("DOCKER_HOST", f"unix://{tmp_path}/no")
    rng, files = random.Random(count), [tmp_path / f"{n}.yaml" for n in range(count)]
    for file in files:
        services = "".join(f"  s{n}: {random_service(rng)}\n" for n in range(60) if rng.random() < 0.9)
        file.write_text("x-a: &a {replicas: 6}\nx-b: &b {replicas: 7}\nservices:\n" + services)
    printed = subprocess.check_output(
        [cli_folder() / "docker", "stack", "config", *(f"-c={file}" for file in files)]
    )
    expected = {name: read_service(name, raw) for name, raw in yaml.safe_load(printed)["services"].items()}
    assert {service.name: service for service in read_services(*map(str, files))} == expected
