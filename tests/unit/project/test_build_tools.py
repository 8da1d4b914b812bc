"""What `quorate doctor` and `quorate up` report about the files of an application."""

import pytest

from quorate.project.doctor import build_tools

PROFILE = "services: {web: {image: nginx}, tool: {build: ., profiles: [tools]}}"


@pytest.fixture
def checks(real_compose, tmp_path, monkeypatch):
    monkeypatch.setattr(build_tools, "run_tool", lambda _: (True, "installed"))

    def statuses(compose, overlay="x-quorate: {stack: shop, project: 0123456789abcdef}"):
        (tmp_path / "compose.yaml").write_text(compose)
        (tmp_path / "compose.quorate.yaml").write_text(overlay)
        return {check.name: check.status for check in build_tools.check_build_tools(tmp_path, None)}

    return statuses


@pytest.mark.parametrize("setting", ["environment: ['PASSWORD=${DB_PASSWORD:?}']", "env_file: .env"])
def test_a_value_that_stored_variables_supply_is_no_problem(checks, setting):
    assert checks(f"services: {{web: {{image: nginx, {setting}}}}}") == {"docker compose": "ok"}


def test_files_that_compose_refuses_with_any_values_get_a_warning(checks):
    assert checks("services: {web: {image: nginx, port: 80}}")["application"] == "warning"


def test_buildx_is_needed_only_for_a_profile_that_is_deployed(checks, tmp_path):
    assert checks(PROFILE) == {"docker compose": "ok"}

    (tmp_path / ".env").write_text("COMPOSE_PROFILES=tools\n")

    assert checks(PROFILE) == {"docker compose": "ok", "docker buildx": "ok"}
    recorded = "x-quorate: {stack: shop, project: 0123456789abcdef, profiles: []}"
    assert checks(PROFILE, recorded) == {"docker compose": "ok"}
