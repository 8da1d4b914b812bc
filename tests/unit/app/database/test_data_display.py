"""The output of `stop`, `start` and `data` on a pseudo-terminal."""

import re
import sys
from types import SimpleNamespace

import pytest

from quorate.cli import main
from quorate_transcripts.terminal import final_screen

from ....memory_swarm.cluster import service
from ....pseudo_terminal import pseudo_terminal
from ...data.local_tasks import local_tasks
from .real_rds import app

pytestmark = pytest.mark.slow


def screen(*arguments):
    with pseudo_terminal() as shown:
        assert main.run(arguments) == 0
    text = re.sub(r" +\d+\.\d s  ", ": ", final_screen(shown.decode()))
    assert not re.search(r"converged|\dZ  ", text), text
    return [line for line in text.splitlines() if not line.startswith("cluster memory:")]


def test_stop_and_start_leave_only_their_results(shop):
    shop.given({"web": service()})

    assert screen("stop")[:-1] == ["web will be stopped", "✓ shop: stopped"]
    assert screen("start") == ["web will be started", "✓ web: 1 of 1 task ready", "shop is running"]


def test_an_import_shows_its_steps_in_order_around_its_question(shop, rds, tmp_path, monkeypatch):
    local_tasks(monkeypatch, rds, tmp_path)
    shop.given(app())
    dump = tmp_path / "orders.sql"
    dump.write_text(
        "--\n-- PostgreSQL database dump\n--\nCREATE TABLE public.orders (id int);\n"
        "--\n-- PostgreSQL database dump complete\n--\n"
    )

    def answer():
        print("y")  # The terminal's echo.
        return "y\n"

    monkeypatch.setattr(sys, "stdin", SimpleNamespace(isatty=lambda: True, readline=answer))

    lines = screen("data", "import", str(dump))

    steps = [line for line in lines if line.startswith(("✓", "- ", "Replace the"))]
    assert steps[0].startswith("✓ db: loaded "), lines
    assert steps[1:4] == ["Replace the data of shop? [y/N] y", "✓ shop: stopped", "✓ db: switched"]
    assert steps[-1].startswith("✓ web: ")
