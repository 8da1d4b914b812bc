"""The push login is stored only in the command's private directory."""

import json
from pathlib import Path

from quorate.client.docker_config import build_environment
from quorate.swarm.state.registry_login import RegistryLogin


def test_the_push_login_stays_out_of_the_users_file_and_credential_store(tmp_path, monkeypatch):
    (own := tmp_path / "own").mkdir()
    (own / "config.json").write_text(original := '{"credsStore": "desktop"}')
    monkeypatch.setenv("DOCKER_CONFIG", str(own))

    environment = build_environment(tmp_path, RegistryLogin("ecr.example.com", "AWS", "push", 0))

    assert [file.read_text() for file in own.iterdir()] == [original]
    assert json.loads(Path(environment["DOCKER_CONFIG"], "config.json").read_text()) == {
        "auths": {"ecr.example.com": {"auth": "QVdTOnB1c2g="}},
        "credHelpers": {"ecr.example.com": ""},
        "credsStore": "desktop",
    }
