"""examples/app deploys unchanged."""

import shutil

import pytest

from quorate.resources import resource_path

from ..waiting import eventually
from .base_images import push_base_images


@pytest.mark.part("applications")
def test_the_example_application_keeps_its_count_when_its_database_restarts(developer):
    push_base_images(developer.lab)
    shutil.copytree(resource_path("examples/app"), developer.root, dirs_exist_ok=True)
    (developer.root / ".env").write_text("DB_PASSWORD=5d1c0b7e94aa3f6281c7d0e5b9f34a68\n")
    developer.init()
    developer.quorate("deploy")
    developer.quorate("exec", "db", "--", "psql", "-U", "shop", "-c", "UPDATE visits SET count = 1000")

    developer.quorate("restart", "db")

    page = eventually(lambda: developer.get(f"https://{developer.stack}.example.com"))
    assert page.startswith("Hello from release 1\n")
    assert int(page.split()[-1]) > 1000
