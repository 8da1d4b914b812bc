"""An image that has `.env` in any layer is not pushed without consent."""

import json
import re
import subprocess
from dataclasses import replace
from unittest.mock import Mock

import pytest

from quorate.app.build import images
from quorate.app.build.pull_access import PullAccess
from quorate.contract.items import PLAN_ITEM
from quorate.swarm.docker.stack_client import StackEngine

from ..projects import write
from .test_image_checks import draft_with, engine

__all__ = ["engine"]

DOTENV = "KEY=from-the-laptop"


@pytest.mark.parametrize("instruction", ["COPY . /app", "COPY .env /app/"])
def test_an_image_with_dotenv_is_not_pushed(engine, site, shop, monkeypatch, instruction):
    plan = replace(shop.table.plan(), ecr_registry="registry.example.com")
    shop.table.write(PLAN_ITEM, document=json.dumps(plan.to_json()))
    monkeypatch.setattr(PullAccess, "request_early", Mock())
    monkeypatch.setattr(StackEngine, "architecture", lambda _: "amd64")
    shop.write({"web": {"build": "."}})
    write(shop.folder, {"Dockerfile": f"FROM a\n{instruction}", ".env": DOTENV})
    engine.files = {"/app/.env": DOTENV}

    result = shop.run("deploy")

    assert result.code == 1 and "[image-has-dotenv, " in result.output
    assert engine.commands == ["image"] and images.bake.call_args.kwargs["push"] is False
    assert "from-the-laptop" not in result.output


@pytest.mark.parametrize(
    ("dockerfile", "codes"),
    [
        ("FROM a\nCOPY . /app\nRUN rm /app/.env", ["image-has-dotenv"]),
        ("FROM a AS base\nCOPY . /app\nFROM base\nRUN rm /app/.env", ["image-has-dotenv"]),
        ("FROM a AS base\nCOPY . /app\nRUN rm /app/.env\nFROM a\nCOPY --from=base /app /app", []),
        ("FROM a\nCOPY --exclude=.env . /app", []),
        ("FROM a\nCOPY src /app", []),
    ],
)
def test_a_deleted_dotenv_is_still_in_its_layer(engine, tmp_path, dockerfile, codes):
    draft = draft_with(tmp_path, {"Dockerfile": dockerfile, ".env": DOTENV})

    assert engine.codes(draft, {}) == codes


@pytest.mark.parametrize(("choice", "files"), [(0, {}), (1, {"/app/.env": DOTENV})], ids=["omit", "publish"])
def test_either_printed_command_ends_the_refusal(engine, tmp_path, choice, files):
    draft = draft_with(tmp_path, {"Dockerfile": "FROM a\nCOPY . /app", ".env": DOTENV})
    engine.files = {"/app/.env": DOTENV}
    (finding,) = images.build_images(draft, print).findings

    command = re.findall(r"`(printf [^`]*)`", finding.remedy)[choice]
    subprocess.run(["sh", "-c", command], cwd=tmp_path, check=True)

    assert engine.codes(draft, files) == []
