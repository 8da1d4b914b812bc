"""The tests' cache of Compose's output never hides a change."""

import subprocess
from unittest.mock import Mock

import pytest

from quorate.app.compose.cli import read_model


def environment_of(shop):
    return read_model(shop.folder, [shop.folder / "compose.yaml"])["services"]["web"]["environment"]


def test_compose_reads_the_same_files_once(shop, monkeypatch):
    shop.write({"web": {"image": "web", "environment": {"A": "1"}}})
    environment_of(shop)
    monkeypatch.setattr(subprocess, "run", run := Mock())

    assert environment_of(shop) == {"A": "1"}
    run.assert_not_called()


@pytest.mark.parametrize("source", ["compose.yaml", ".env", "web.env", "shell"])
def test_compose_runs_again_after_any_input_has_changed(shop, monkeypatch, source):
    for value in ("1", "2"):
        written = {"environment": {"A": value if source == "compose.yaml" else "${A}"}}
        shop.write({"web": {"image": "web", **({"env_file": source} if source == "web.env" else written)}})
        if source == "shell":
            monkeypatch.setenv("A", value)
        elif source.endswith(".env"):
            (shop.folder / source).write_text(f"A={value}\n")

        assert environment_of(shop) == {"A": value}
