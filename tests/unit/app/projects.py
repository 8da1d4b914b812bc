"""Projects on disk, and drafts of them on a cluster that is only a table."""

from dataclasses import dataclass, field
from pathlib import Path
from types import SimpleNamespace

from quorate.app.application import OVERLAY_FILE, Application
from quorate.app.compose.cli import read_model
from quorate.app.draft import Draft


@dataclass
class DraftTable:
    items: dict = field(default_factory=dict)
    durable: bool = True
    pins: bool = True

    def plan(self):
        return SimpleNamespace(durable_volumes=self.durable or None, pin_volumes=self.pins)

    def get(self, _key):
        return {}

    def read_item(self, key, _parse):
        if isinstance(item := self.items.get(key), Exception):
            raise item
        return item


def write(root: Path, files: dict[str, str]) -> None:
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)


def draft_of(
    root: Path, compose: str, overlay: str = "services: {}", *, model=None, env="", **fields
) -> Draft:
    """Compose reads the files, unless a `model` is given."""
    write(root, {"compose.yaml": compose, OVERLAY_FILE: overlay})
    application = Application(root, (root / "compose.yaml", root / OVERLAY_FILE), "shop", "id", env=env)
    (folder := root / ".draft").mkdir(exist_ok=True)
    model = model or read_model(root, application.files, application.stack)
    return Draft(
        application=application, model=model, folder=folder, ask=None, **{"table": DraftTable(), **fields}
    )
