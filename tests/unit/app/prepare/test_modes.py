"""Quoted modes and tmpfs modes reach Swarm through both commands, and restart no service by themselves."""

from copy import deepcopy

import pytest

from quorate.app.translate import document, mounts
from quorate.app.translate.document import translate
from quorate.deploy.read import specs

from ....memory_swarm.cluster import IMAGE
from ..both_commands import application, deployer, stack, web
from ..projects import draft_of

__all__ = ["application", "deployer", "stack"]
KEY = "secrets: {key: {file: ./key.txt}}\nconfigs: {key: {file: ./key.txt}}"


def with_modes(version=1, secret='"${MODE:-0440}"', tmpfs="0700"):
    settings = f"""
        environment: {{VERSION: {version}}}
        secrets: [{{source: key, mode: {secret}}}]
        volumes: [{{type: tmpfs, target: /keys, tmpfs: {{mode: {tmpfs}}}}}]
    """
    return web(settings, KEY)


def modes(container):
    files = [entry["File"]["Mode"] for key in ("Secrets", "Configs") for entry in container.get(key, ())]
    return [*files, *((mount.get("TmpfsOptions") or {}).get("Mode") for mount in container["Mounts"])]


def deploy_as_docker_converts(deployer, monkeypatch, text):
    """Deploy as version 0.8.0 did."""
    translate_mounts = mounts.translate_mounts

    def without_tmpfs_options(draft, sources, name):
        yield from translate_mounts(draft, sources, name)
        for mount in draft.services[name].get("volumes", ()):
            del mount["tmpfs"]

    with monkeypatch.context() as patch:
        patch.setattr(specs, "stack_modes", lambda *_: {})
        patch.setattr(document, "translate_modes", lambda *_: None)
        patch.setattr(document, "translate_mounts", without_tmpfs_options)
        deployer.deploy(text, "--allow", "value-retyped")


def test_quoted_modes_and_tmpfs_modes_reach_swarm(deployer):
    settings = """
        environment: {UMASK: &mode "0440"}
        secrets:
          - {source: key, mode: *mode}
          - {source: key, target: /etc/b, mode: '400'}
          - {source: key, target: c, mode: "${MODE:-0640}"}
        configs: [{source: key, mode: "0555"}]
        volumes: [{type: tmpfs, target: /keys, tmpfs: {size: 1000000, mode: 01770}}]
    """

    output = deployer.deploy(web(settings, KEY)).output

    container = deployer.container
    assert sorted(modes(container)) == [0o400, 0o440, 0o555, 0o640, 0o1770]
    assert container["Mounts"][0]["TmpfsOptions"]["SizeBytes"] == 1000000
    assert "UMASK=0440" in container["Env"] and "warning" not in output


@pytest.mark.slow
def test_a_running_service_gets_its_modes_only_with_its_next_tasks(deployer, monkeypatch):
    deploy_as_docker_converts(deployer, monkeypatch, with_modes())
    before = (deployer.task_ids, deepcopy(deployer.container))
    assert modes(deployer.container) == [440, None]

    for _ in range(2):
        result = deployer.deploy(with_modes(), "--json").document

        assert [found["code"] for found in result["findings"]].count("mode-deferred") == 2
        assert [change["action"] for change in result["changes"]] == ["unchanged"]
        assert (deployer.task_ids, deployer.container) == before

    output = deployer.deploy(with_modes(version=2)).output

    assert modes(deployer.container) == [0o440, 0o700]
    assert "mode of /run/secrets/key 0670 -> 0440" in output and "mode-deferred" not in output


def test_a_changed_mode_replaces_the_tasks_and_the_preview_names_it(deployer):
    deployer.deploy(with_modes())

    output = deployer.deploy(with_modes(tmpfs="0750")).output

    assert modes(deployer.container) == [0o440, 0o750] and "mode of /keys 0700 -> 0750" in output


def test_a_running_tmpfs_never_gets_a_decimal_mode_that_was_dropped_before(deployer, monkeypatch):
    deploy_as_docker_converts(deployer, monkeypatch, with_modes(tmpfs="1777"))

    output = deployer.deploy(with_modes(version=2, tmpfs="1777")).output

    assert modes(deployer.container) == [0o440, None] and "keeps its default mode" in output


def test_the_mode_of_the_short_tmpfs_syntax_reaches_swarm(application):
    application.deploy(web('tmpfs: ["/keys:mode=700,size=1m"]'))

    assert application.container["Mounts"][0]["TmpfsOptions"] == {"Mode": 0o700, "SizeBytes": 2**20}


def test_a_variable_with_the_decimal_form_of_a_usual_mode_keeps_its_meaning(stack):
    stack.deploy(with_modes(secret='"${MODE:-420}"'), "--strict")

    assert modes(stack.container) == [0o644, 0o700]


def test_a_tmpfs_mode_that_is_no_number_is_refused(stack):
    code, (finding,) = stack.check(with_modes(tmpfs="u+rwx"))

    assert (code, finding["code"], finding["line"]) == (1, "ignored-setting", 7)


@pytest.mark.parametrize(
    ("text", "printed"),
    [("0440", 440), ("0440", "0440"), ("420", 420), ("420", "0420")],
    ids=["octal-compose-2.26", "octal-compose-5", "decimal-compose-2.26", "decimal-compose-5"],
)
def test_each_compose_gives_the_same_stack_file_for_a_quoted_mode(tmp_path, text, printed):
    model = {"services": {"web": {"secrets": [{"source": "key", "mode": printed}]}}}
    draft = draft_of(tmp_path, with_modes(secret=f'"{text}"'), model=model)

    translate(draft)

    assert draft.services["web"]["secrets"][0]["mode"] == text


def test_a_mode_that_a_current_compose_has_read_as_octal_restarts_no_service(application):
    application.deploy(with_modes(secret="0420"))
    before = application.task_ids

    output = application.deploy(with_modes(secret='"420"')).output

    assert application.task_ids == before and "gets the mode 0644" in output


def test_a_running_tmpfs_keeps_its_mode_if_a_variable_names_its_file(application, monkeypatch):
    (application.shop.folder / "base.yaml").write_text(with_modes(tmpfs="1777"))
    text = "services: {web: {extends: {file: '${BASE:-base.yaml}', service: web}, environment: {A: %d}}}\n"
    deploy_as_docker_converts(application, monkeypatch, text % 1 + KEY)

    application.deploy(text % 2 + KEY)

    assert modes(application.container)[-1] is None


def test_a_migration_that_lacks_its_modes_does_not_run_again(deployer, monkeypatch):
    text = f"""
services:
  web:
    image: {IMAGE}
    command: [sh, -c, exec sleep 100000]
    depends_on: {{migrate: {{condition: service_completed_successfully}}}}
  migrate:
    image: {IMAGE}
    command: [sh, -c, exit 0]
    secrets: [{{source: key, mode: "${{MODE:-0440}}"}}]
    volumes: [{{type: tmpfs, target: /keys, tmpfs: {{mode: 0700}}}}]
{KEY}
"""
    deploy_as_docker_converts(deployer, monkeypatch, text)
    before = deployer.task_ids

    output = deployer.deploy(text).output

    assert deployer.task_ids == before and "shop_migrate gets the mode 0700" in output


def test_a_quoted_511_is_octal_and_never_lets_everyone_write(deployer):
    deployer.deploy(with_modes(secret='"511"'))

    assert modes(deployer.container) == [0o511, 0o700]


@pytest.mark.parametrize("text", ["0700", "700", "511"])
def test_a_quoted_tmpfs_mode_is_octal(stack, text):
    stack.deploy(with_modes(tmpfs=f'"{text}"'))

    assert modes(stack.container) == [0o440, int(text, base=8)]
