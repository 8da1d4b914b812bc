"""Which secrets leave this machine, and which appear in output."""

import pytest

from quorate.app.build import bake
from quorate.app.release import command as release
from quorate.errors import Failed

from ....memory_swarm.cluster import IMAGE, service
from ..projects import draft_of, write


@pytest.mark.slow
def test_a_secret_that_only_the_build_uses_does_not_reach_the_swarm(shop, monkeypatch):
    write(shop.folder, {"Dockerfile": "FROM a", "npmrc": "private", "key": "key"})
    monkeypatch.setattr(release, "build_images", lambda *steps: steps[3]() or {"web": IMAGE})
    monkeypatch.setattr("quorate.app.prepare.steps.plan_images", lambda *_, **__: ())
    web = service(build={"secrets": ["npmrc"]}, secrets=["key"])

    shop.given({"web": web}, secrets={"npmrc": {"file": "npmrc"}, "key": {"file": "key"}})

    (name,) = shop.names("secret")
    assert name.startswith("shop_key")


def test_the_log_of_a_failed_build_hides_its_secrets(tmp_path, monkeypatch, capsys):
    write(tmp_path, {"key": "from-a-file\n"})
    model = {
        "services": {"web": {"build": {"secrets": [{"source": "a"}, {"source": "b"}]}}},
        "secrets": {"a": {"environment": "A"}, "b": {"file": str(tmp_path / "key")}},
    }
    draft = draft_of(tmp_path, "", model=model, variables={"A": "from-a-variable"})

    def fail(_command, log, **_):
        log.write_text("#5 0.1 + login from-a-variable from-a-file\n")
        return 1

    monkeypatch.setattr(bake, "run_logged", fail)

    with pytest.raises(Failed):
        bake.bake(draft, {"web": bake.bake_target(draft, "web", {})}, {}, print)

    assert capsys.readouterr().out == "#5 0.1 + login *** ***\n"
