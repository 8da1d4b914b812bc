"""A built image is checked before it is pushed. tests/lab/app/test_own_docker.py reads real ones."""

import io
import json
from contextlib import nullcontext
from dataclasses import dataclass, field, replace
from pathlib import PurePosixPath
from unittest.mock import Mock

import pytest

from quorate.app.build import images
from quorate.app.build.image_files import ImageFile
from quorate.app.build.plan import plan_images
from quorate.app.build.pull_access import PullAccess
from quorate.app.translate.document import translate
from quorate.contract.items import PLAN_ITEM
from quorate.swarm.docker.stack_client import StackEngine

from ..projects import draft_of, write

DROP = "services: {web: {x-quorate: {drop_mounts: [/app]}}}"


@dataclass
class Engine:
    """Builds an image with `files`, and records the Docker commands."""

    files: dict = field(default_factory=dict)
    commands: list = field(default_factory=list)

    def under(self, path):
        for name, text in self.files.items():
            if PurePosixPath(name).is_relative_to(path):
                yield ImageFile(PurePosixPath(name), len(text), io.BytesIO(text.encode()))

    def codes(self, draft, files):
        self.files = files
        return [finding.code for finding in plan_images(draft, images.build_images(draft, print))]


@pytest.fixture
def engine(monkeypatch):
    engine = Engine()
    for name in ("bake", "build_environment", "has_engine", "Repositories"):
        monkeypatch.setattr(images, name, Mock())
    images.Repositories.return_value.tags.return_value = {}
    monkeypatch.setattr(images, "open_image", lambda *_: nullcontext(engine))
    monkeypatch.setattr(images, "output_of", lambda command, **_: engine.commands.append(command[1]))
    return engine


def draft_with(root, files, *mounts, overlay=DROP):
    write(root, {"Dockerfile": "FROM a", **files})
    model = {"services": {"web": {"build": {"context": str(root)}, "volumes": list(mounts)}}}
    draft = replace(draft_of(root, "", overlay, model=model, table=Mock()), ask=Mock())
    translate(draft)
    return draft


def bind(source):
    return {"type": "bind", "source": str(source), "target": "/app"}


def test_a_dropped_mount_needs_its_files_in_the_image(engine, tmp_path):
    files = {"main.py": "a", "config/a.json": "a", "README.md": "a", ".dockerignore": "config/*"}
    whole, part = (draft_with(tmp_path, files, bind(tmp_path / name)) for name in ("", "config"))
    assert engine.codes(whole, {"/app/main.py": "a"}) == engine.codes(part, {"/app/a.json": "a"}) == []
    assert engine.codes(whole, {"/main.py": "a"}) == engine.codes(part, {}) == ["image-lacks-files"]


def test_data_in_a_dropped_mount_needs_a_volume(engine, tmp_path):
    files, volume = {"media/.keep": ""}, {"type": "volume", "source": "media", "target": "/app/media"}
    assert engine.codes(draft_with(tmp_path, files, bind(tmp_path)), {}) == ["data-in-container"]
    assert engine.codes(draft_with(tmp_path, files, bind(tmp_path), volume), {}) == []


@pytest.mark.parametrize(
    ("path", "text", "is_copy"),
    [
        ("/a/.env", "A=1\nB=2", True),
        ("/etc/settings", "A=1", True),
        ("/a/.env.example", "A=1", False),
        ("/a/.env", "A=2", False),
    ],
)
def test_a_copied_dotenv_is_a_hazard_once_variables_are_stored(engine, tmp_path, path, text, is_copy):
    draft = draft_with(tmp_path, {".env": "A=1", ".env.example": "A=1"})
    codes = engine.codes(draft, {path: text}) + engine.codes(replace(draft, dotenv=tmp_path), {path: text})
    assert codes == (["image-has-dotenv", "image-overrides-variables"] if is_copy else [])


@pytest.mark.parametrize(
    ("path", "text", "codes"),
    [
        ("/usr/share/nginx/html/keys/token", "private", ["secret-in-web-root"]),
        ("/usr/share/nginx/html/keys/token", "example", []),
        ("/app/keys/token", "private", []),
    ],
)
def test_a_secrets_file_in_the_images_web_root_is_a_hazard(engine, tmp_path, path, text, codes):
    draft = draft_with(tmp_path, {"keys/token": "private"})
    draft.model["secrets"] = {"token": {"file": str(tmp_path / "keys/token")}}
    assert engine.codes(draft, {path: text}) == codes


def test_a_volume_is_a_hazard_when_a_release_changes_the_files_below_it(engine, tmp_path):
    draft = draft_with(tmp_path, {}, {"type": "volume", "source": "assets", "target": "/public"})
    assert engine.codes(draft, {"/public/a.js": "1"}) == ["other"]
    labels = {**draft.labels("web"), "com.docker.stack.namespace": "shop"}
    draft.live = {"shop_web": {"Labels": labels, "TaskTemplate": {"ContainerSpec": {}}}}

    assert engine.codes(draft, {"/public/a.js": "1", "/main.py": "2"}) == []
    assert engine.codes(draft, {"/public/a.js": "2"}) == ["volume-hides-files"]


def test_a_refused_image_is_removed_without_being_pushed(engine, site, shop, monkeypatch):
    plan = replace(shop.table.plan(), ecr_registry="registry.example.com")
    shop.table.write(PLAN_ITEM, document=json.dumps(plan.to_json()))
    monkeypatch.setattr(PullAccess, "request_early", Mock())
    monkeypatch.setattr(StackEngine, "architecture", lambda _: "amd64")
    shop.write({"web": {"build": "."}})
    write(shop.folder, {"Dockerfile": "FROM a", ".env": "KEY=laptop"})
    engine.files = {"/app/.env": "KEY=laptop"}
    shop.succeed("variables", "set", "KEY=stored")

    result = shop.run("deploy")

    assert result.code == 1 and "[image-overrides-variables, compose.yaml:4]" in result.output
    assert engine.commands == ["image"] and images.bake.call_args.kwargs["push"] is False
