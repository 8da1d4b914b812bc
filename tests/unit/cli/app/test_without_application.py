"""Outside an application, its commands name their counterparts for Swarm stacks."""

import pytest

from quorate.cli import main
from quorate.errors import UsageError


@pytest.mark.parametrize(
    ("command", "counterpart"),
    [
        ("restart web", "cluster restart SERVICE"),
        ("scale web=4", "cluster replicas SERVICE=N"),
        ("scale general=4", "cluster scale POOL=N"),
        ("ps", "cluster services"),
        ("logs web", "cluster logs SERVICE"),
        ("exec web -- true", "cluster exec SERVICE"),
        ("run web", "cluster run SERVICE"),
        ("deploy", "cluster deploy STACK FILE"),
        ("history", "cluster deploy STACK --revisions"),
        ("rollback", "cluster deploy STACK --revision N"),
        ("stop", "cluster replicas SERVICE=0"),
        ("remove", "cluster docker -- stack rm STACK"),
        ("data", "cluster volume"),
    ],
)
def test_a_command_names_its_counterpart(tmp_path, monkeypatch, command, counterpart):
    monkeypatch.chdir(tmp_path)
    with pytest.raises(UsageError, match=f"quorate init.*`quorate {counterpart}`"):
        main.run(command.split())


def test_scaling_a_service_as_a_pool_points_to_replicas():
    with pytest.raises(UsageError, match="quorate cluster replicas SERVICE=N"):
        main.run(["cluster", "scale", "shop_web=3"])
