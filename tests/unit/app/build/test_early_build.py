"""A build starts before the login, and its image is pushed only after the checks."""

from contextlib import ExitStack
from dataclasses import replace
from unittest.mock import Mock

import pytest

from quorate.app.build import bake, images
from quorate.app.translate.document import translate
from quorate.client.programs import run_logged
from quorate.errors import Failed

from ..projects import draft_of


@pytest.fixture
def build(tmp_path, monkeypatch):
    def run(
        steps, *, nodes="amd64", tags=("pushed-1",), has_engine=True, refuses=False, cleanup=None, script=""
    ):
        def run_bake(*_, progress, **__):
            if script:
                return run_logged(["sh", "-c", script], tmp_path / "log", cwd=tmp_path, progress=progress)
            steps.append("start")
            progress("#0 building")
            progress("#1 DONE")
            steps.append("end")
            return 0

        def check():
            steps.append("check")
            if refuses:
                raise Failed("refused")
            translate(draft)
            draft.ask = lambda _: nodes

        ecr = Mock(
            tags=lambda _: dict.fromkeys(tags, "sha256:1"), configuration=lambda _: {"architecture": "amd64"}
        )
        monkeypatch.setattr(images, "Repositories", lambda _: ecr)
        monkeypatch.setattr(images, "build_environment", Mock())
        monkeypatch.setattr(images, "has_engine", lambda _: has_engine)
        monkeypatch.setattr(images, "output_of", lambda argv, **_: argv[1] == "push" and steps.append("push"))
        monkeypatch.setattr(bake, "run_logged", run_bake)
        model = {"services": {"web": {"build": {"context": str(tmp_path)}}}}
        draft = replace(draft_of(tmp_path, "", model=model, table=Mock(cluster="memory")), ask=None)
        images.build_images(draft, print, check_draft=check, cleanup=cleanup)

    return run


@pytest.mark.parametrize(
    ("situation", "expected"),
    [
        ({}, "start check end push"),
        ({"nodes": "arm64"}, "start check end start end push"),
        ({"tags": ()}, "check start end push"),
        ({"has_engine": False}, "check start end"),
    ],
)
def test_the_checks_run_during_a_build_whose_platform_is_known(build, situation, expected):
    build(steps := [], **situation)
    assert steps == expected.split()


def test_the_release_does_not_wait_for_the_removal_of_local_images(build, monkeypatch):
    steps = []
    monkeypatch.setattr(images.ImageBuild, "_remove_images", lambda *_: steps.append("remove"))

    with ExitStack() as cleanup:
        build(steps, cleanup=cleanup)
        steps.append("release")

    assert steps[-3:] == ["push", "release", "remove"]


def test_a_refusal_stops_the_build_and_pushes_nothing(build):
    with pytest.raises(Failed, match="refused"):
        build(steps := [], refuses=True)
    assert steps == ["start", "check"]


def test_the_checks_and_their_question_do_not_wait_for_a_silent_build_step(build, tmp_path):
    with pytest.raises(Failed, match="refused"):
        build(
            [], refuses=True, script="echo '#0 building'; for _ in $(seq 60); do sleep 1; done; touch built"
        )
    assert not (tmp_path / "built").exists()
