"""Which names count as variables, where their values come from, and which are masked."""

import json

import pytest

from quorate.app.application import find_application
from quorate.app.variables.dotenv import local_values
from quorate.app.variables.released import released_mask
from quorate.app.variables.resolve import resolve
from quorate.app.variables.secrets import is_secret
from quorate.app.variables.store import StoredVariables, VariableStore

from ....memory_swarm.cluster import IMAGE, service
from ....sampling import sampled
from ..projects import write

RULES_2 = "x-quorate: {cluster: memory, stack: shop, project: ours, rules: 2}\n"


def project(shop, services, files=()):
    shop.write(services)
    write(shop.folder, {"compose.quorate.yaml": RULES_2, **dict(files)})


def stored(shop, env=None):
    return VariableStore(shop.table, find_application(env)).read()


@pytest.mark.parametrize("mount", sampled(["./$MOUNT:/a", "${MOUNT:-./a}:/a:ro"], every=2))
def test_every_form_of_use_counts_and_a_literal_does_not(shop, tmp_path, mount):
    web = {
        "build": {"args": ["ARGUMENT"]},
        "environment": ["PASSED", "A=${DEFAULT:-${NESTED:-a}}", "LITERAL=./a", "B=$$ESCAPED"],
        "env_file": "other.env",
        "volumes": [mount],
        "extends": {"file": "base.yaml", "service": "base"},
    }
    used = {"ARGUMENT", "PASSED", "DEFAULT", "NESTED", "MOUNT", "IN_FILE", "EXTENDED"}
    files = {"other.env": "C=$IN_FILE", "base.yaml": "services: {base: {command: $EXTENDED}}  # $COMMENT"}
    project(shop, {"web": web, "off": {"image": "a:$INACTIVE", "profiles": ["a"]}}, files)
    found = resolve(find_application(), StoredVariables({"LITERAL": "./a"}), tmp_path / "private")
    assert found.used({*used, "LITERAL", "ESCAPED", "COMMENT", "INACTIVE"}) == used


def test_an_unset_name_is_needed_only_where_its_value_would_be_deployed(shop):
    compose = f"""services:
      web:
        image: {IMAGE}
        env_file: other.env
        environment:
          A: ${{GUARDED:+https://${{GUARDED}}}} ${{SET:-${{FALLBACK}}}} ${{PLAIN:-}}
          B: ${{PLAIN}} ${{SET:+${{NESTED}}}}
          C: $OVERRIDDEN
      tool: {{image: a, profiles: [a], command: $INACTIVE $IN_FILE $IN_DOTENV}}
    """
    overlay = RULES_2 + "services: {web: {environment: {C: c}}}"
    files = {".env": "SET=a$IN_DOTENV", "other.env": "D=$IN_FILE"}
    write(shop.folder, {"compose.yaml": compose, "compose.quorate.yaml": overlay, **files})

    findings = shop.run("deploy", "--check", "--json").document["findings"]

    lines = {f["cause"].split()[3].rstrip(","): f["line"] for f in findings if f["code"] == "variable-unset"}
    assert lines.keys() == {"PLAIN", "NESTED", "IN_FILE", "IN_DOTENV"} and lines["PLAIN"] == 7


def test_a_name_of_dotenv_is_refused_until_it_is_set_or_unset(shop):
    web = service(environment={"SECRET": None, "SIGNING": "${SIGNING:-insecure}", "DEBUG": "${DEBUG:-1}"})
    overlay = RULES_2 + "services: {web: {environment: {DEBUG: '0'}}}"
    project(shop, {"web": web}, {".env": "SECRET=a\nSIGNING=b\nDEBUG=0", "compose.quorate.yaml": overlay})
    shop.succeed("variables", "set", "OTHER=1")

    refused = shop.run("deploy")

    assert refused.code == 1 and refused.output.count("[variable-not-stored, compose.yaml:") == 2
    shop.succeed("variables", "unset", "SECRET", "SIGNING")
    shop.succeed("deploy", "--check")


def test_another_environment_does_not_fall_back_to_dotenv_but_can_copy(shop):
    project(shop, {"web": service("${URL}")}, {".env": "URL=hunter22\nOLD=1"})
    shop.succeed("variables", "import", ".env")
    shop.succeed("variables", "unset", "OLD")

    refused = shop.run("deploy", "--env", "staging")

    assert refused.code == 1 and "[variables-shared" in refused.output
    copy = ("variables", "copy", "--env", "staging", "--from")
    assert [shop.run(*copy, name).code for name in ("shpo", "shop-staging", "../a")] == [1, 2, 2]
    shop.succeed(*copy, "shop", "--check")
    assert not stored(shop, "staging").in_use
    assert "hunter22" not in shop.succeed(*copy, "shop").output
    assert stored(shop, "staging") == stored(shop)


def test_variables_are_copied_from_another_cluster(shop):
    project(shop, {"web": service()})
    VariableStore(shop.table, find_application(), cluster="old").write("KEY", "{{a}}")
    shop.succeed("variables", "set", "KEY=own")
    copy = ("variables", "copy", "--from", "shop", "--cluster", "old")
    assert shop.run(*copy).code == 1 and stored(shop).values == {"KEY": "own"}
    shop.succeed(*copy, "--yes")
    assert stored(shop).values == {"KEY": "{{a}}"}


def test_an_import_prefers_its_file_and_names_what_it_takes_from_the_shell(shop, monkeypatch):
    project(shop, {"web": service()}, {"new.env": "PW=file\nURL=a:${PW}\nB=${OTHER:-b}\nC='$OTHER'\nOTHER"})
    monkeypatch.setenv("PW", "laptop")
    monkeypatch.setenv("OTHER", "laptop")

    result = shop.succeed("variables", "import", "new.env")

    assert stored(shop).values["URL"] == "a:file" and "laptop" not in result.output
    assert "B takes OTHER" in result.stderr and result.stderr.count("from this shell") == 2


def test_the_shell_changes_nothing_once_variables_are_stored(shop, monkeypatch):
    project(shop, {"web": service(environment={"EMPTY": ""}), "debug": service(profiles=["debug"])})
    shop.succeed("variables", "set", "OTHER=1")
    monkeypatch.setenv("EMPTY", "shell")
    monkeypatch.setenv("COMPOSE_PROFILES", "debug")

    assert "ignored: COMPOSE_PROFILES" in shop.succeed("deploy").output
    assert len(shop.running()) == 1 and shop.environment("shop_web")["EMPTY"] == ""


def test_another_shell_does_not_remove_the_services_of_a_profile(shop, monkeypatch):
    project(shop, {"web": service(), "worker": service(profiles=["jobs"])}, {".env": ""})
    monkeypatch.setenv("COMPOSE_PROFILES", "jobs")
    shop.succeed("deploy")
    monkeypatch.delenv("COMPOSE_PROFILES")

    result = shop.run("deploy")

    assert result.code == 1 and "COMPOSE_PROFILES" in result.output and len(shop.running()) == 2


def test_values_of_env_files_and_commands_are_masked_but_a_database_name_is_not(shop, tmp_path):
    web = service(
        script="echo $$A bad ${WORD}; sleep 1000", env_file="other.env", environment={"BUCKET": "shop"}
    )
    project(shop, {"web": web}, {".env": "WORD=swordfish", "other.env": "STRIPE=sk_live\nDB_NAME=shop"})
    shop.succeed("deploy")
    specs = {found.spec["Name"]: found.spec for found in shop.swarm.services.values()}

    for mask in (released_mask(specs), resolve(find_application(), StoredVariables(), tmp_path).mask):
        assert mask("/shop/a.js: echo sk_live swordfish") == "/shop/a.js: echo *** ***"


@pytest.mark.parametrize(
    "entry", ["DB_PASSWORD=shop", "PIN=1234", "SECRET_PATH=/admin", "SMTP_USER=a8Xk2Lq9"]
)
def test_a_value_is_masked_unless_both_its_name_and_its_form_are_harmless(entry):
    assert is_secret(*entry.split("="))


def test_no_other_env_file_takes_the_place_of_the_store_in_silence(shop):
    included = {"services": {"api": service("${INCLUDED}", env_file="../.env")}}
    web = service(env_file=["web.env", "link.env"], volumes=["${FILE:-./web.env}:/a:ro"])
    shop.write({"web": web}, include=["api/compose.yaml"])
    files = {"web.env": "KEY=laptop", ".env": "ROOT=1", "api/.env": "INCLUDED=1"}
    write(shop.folder, {"compose.quorate.yaml": RULES_2, "api/compose.yaml": json.dumps(included), **files})
    (shop.folder / "link.env").symlink_to(".env")
    shop.succeed("variables", "set", "KEY=stored")

    output = shop.run("deploy", "--check").output

    for cause in ("web takes KEY", "web takes ROOT", "api takes INCLUDED", "the files use ROOT"):
        assert f"error: {cause}" in output


def test_a_line_of_an_unquoted_key_is_not_taken_for_a_name(tmp_path):
    write(tmp_path, {".env": "KEY=-----BEGIN KEY-----\nMC4CAQAw==\n-----END KEY-----\nNEXT=1"})
    assert list(local_values([tmp_path / ".env"])) == ["KEY", "NEXT"]


@pytest.mark.slow
def test_a_release_requires_even_a_switch_of_the_last_release(shop, monkeypatch):
    with monkeypatch.context() as shell:
        for name, value in {"COMPOSE_PROFILES": "debug", "SUFFIX": "", "VERBOSE": "yes"}.items():
            shell.setenv(name, value)
        shop.given({"web": service("${SUFFIX:-}${VERBOSE:+-v}"), "debug": service(profiles=["debug"])})

    result = shop.run("deploy", "--check")

    assert result.code == 1 and "VERBOSE" in result.output
