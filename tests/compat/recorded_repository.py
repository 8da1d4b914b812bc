"""Opens a repository and its cluster as a release left them."""

from contextlib import contextmanager
from itertools import count

import yaml

from ..memory_swarm.repository import open_repository
from ..unit.app.projects import write


@contextmanager
def recorded_repository(stored, folder, monkeypatch):
    with open_repository(folder, monkeypatch) as shop:
        write(shop.folder, stored["files"])
        for parameter in stored.get("parameters", ()):
            shop.ssm.put_parameter(**parameter)
        shop.swarm.objects, shop.swarm.indexes = stored["objects"], count(10_000)  # after the recorded IDs
        shop.sleep(3600)
        for spec in stored["services"]:
            assert shop.swarm.respond("POST", "/services/create", {}, spec)[0] == 200
        shop.sleep(60)
        yield shop


def set_rules(shop):
    """Take the upgrade step without which an older project cannot release."""
    file = shop.folder / "compose.quorate.yaml"
    overlay = yaml.safe_load(file.read_text())
    overlay["x-quorate"]["rules"] = 2
    file.write_text(yaml.safe_dump(overlay))
