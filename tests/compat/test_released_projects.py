"""Today's `init` and `deploy` give the exit codes and decisions that the last release gave."""

import json
from pathlib import Path

import pytest

from quorate import __version__

from ..memory_swarm.repository import open_repository
from ..unit.app.projects import write
from .record_projects import add_plan, project_files, run_deploy, run_init

FOLDER = Path(__file__).parent
RELEASES = [json.loads(file.read_text()) for file in sorted(FOLDER.glob("projects/*.json"))]
PROJECTS = {f"{own['version']}/{name}": found for own in RELEASES for name, found in own["projects"].items()}
FAST = "/repeating-worker"
CASES = [pytest.param(case, marks=() if case.endswith(FAST) else pytest.mark.slow) for case in PROJECTS]


@pytest.fixture
def shop(tmp_path, monkeypatch, real_compose):
    with open_repository(tmp_path / "shop", monkeypatch) as repository:
        add_plan(repository)
        yield repository


def differences(recorded, present, path):
    """Yield the path and present value of each recorded field that has changed. New fields are no change."""
    if isinstance(recorded, dict) and isinstance(present, dict) and recorded:
        for key, value in recorded.items():
            yield from differences(value, present.get(key), f"{path}.{key}")
    elif recorded != present:
        yield path, sorted(present) if isinstance(present, dict) else present


def assert_as_recorded(case, step, result):
    assert dict(differences(PROJECTS[case][step], result, step)) == {}, result


def test_the_current_release_has_recorded_projects():
    assert __version__ in {release["version"] for release in RELEASES}


@pytest.mark.parametrize("case", CASES)
def test_init_decides_as_the_release_did(shop, case):
    write(shop.folder, PROJECTS[case]["source"])

    assert_as_recorded(case, "init", run_init(shop, PROJECTS[case]["options"]))


@pytest.mark.parametrize("case", CASES)
def test_a_released_project_is_kept_by_init_and_deploys_as_it_did(shop, case):
    project = PROJECTS[case]
    write(shop.folder, project["files"])

    assert_as_recorded(case, "init_again", run_init(shop, project["options"]))
    assert project_files(shop.folder) == project["files"]
    assert_as_recorded(case, "deploy", run_deploy(shop))
