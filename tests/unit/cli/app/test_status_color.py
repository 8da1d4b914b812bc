"""`quorate status` colours its verdict only on a terminal."""

from unittest.mock import Mock

from quorate.cli import main
from quorate.cli.cluster import common
from quorate.cluster import read_status
from quorate.cluster.status.facts import ClusterFacts

from ....pseudo_terminal import pseudo_terminal


def test_an_unknown_state_is_red_on_a_terminal_and_plain_in_a_pipe(monkeypatch, capsys):
    monkeypatch.setattr(common, "open_table", lambda _arguments: Mock())
    monkeypatch.setattr(read_status, "read_facts", lambda _table: ClusterFacts("shop", 0.0, None, []))

    with pseudo_terminal() as shown:
        assert main.run(["status", "--cluster", "shop"]) == 3
    main.run(["status", "--cluster", "shop"])

    assert shown.startswith(b"\x1b[31mshop: unknown: no report\x1b[0m")
    assert capsys.readouterr().out.startswith("shop: unknown: no report\n")
