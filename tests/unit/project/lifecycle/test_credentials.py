"""`up` and `down` give Pulumi an MFA session, and `up` warns of credentials that cannot be renewed.

tests/unit/lab/official_provider/test_mfa.py checks the profiles with the real CLI and the official provider.
"""

import json
import os
import subprocess
import sys
import time
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from tests.mfa_profile import SECRET, use_mfa_profile

from quorate.cli import doctor
from quorate.cli.lifecycle import down, up
from quorate.cli.stack import adopt
from quorate.client.aws.delegated_credentials import pulumi_environment
from quorate.project.lifecycle.pulumi_stack import open_stack

from .account_resources import CLUSTER, publish

LIKE_GO_SDK = """\
case "$1" in version) ;; *)
  /bin/cat "${AWS_CONFIG_FILE:-$HOME/.aws/config}" "${AWS_SHARED_CREDENTIALS_FILE:-$HOME/.aws/credentials}" \\
    >"$HOME/profiles" 2>&-
  /bin/grep -q mfa_serial "$HOME/profiles" && { echo AssumeRoleTokenProvider not set >&2; exit 1; }
esac
"""


def refuse_mfa_like_pulumi():
    pulumi = Path.home() / "pulumi"
    pulumi.write_text(pulumi.read_text().replace("\n", f"\n{LIKE_GO_SDK}", 1))


def set_stack_profile():
    with Path("Pulumi.trial.yaml").open("a") as stack:
        stack.write("  aws:profile: work\n")


def end_session_in(minutes):
    (file,) = (Path.home() / ".aws/cli/cache").iterdir()
    session = json.loads(file.read_text())
    session["Credentials"]["Expiration"] = (datetime.now(UTC) + timedelta(minutes=minutes)).isoformat()
    file.write_text(json.dumps(session))
    return session["Credentials"]["AccessKeyId"]


@pytest.mark.slow
@pytest.mark.parametrize("file", ["config", "credentials"])
def test_one_mfa_code_serves_every_pulumi_call(operator, monkeypatch, file):
    publish(operator)
    prompt = use_mfa_profile(monkeypatch, file=file)
    set_stack_profile()
    refuse_mfa_like_pulumi()
    operator.set_state(cluster=CLUSTER, region="us-east-1")

    assert doctor.run([]) == 0
    up.run(["--check"])
    adopt.run(["--region=us-east-1"])
    down.run(["--yes"])

    assert (operator.pulumi_calls(), prompt.call_count) == (["destroy"], 1)
    assert SECRET not in (Path.home() / "profiles").read_text()


def test_the_stacks_mfa_profile_is_delegated_beside_exported_keys(operator, monkeypatch):
    prompt = use_mfa_profile(monkeypatch)
    os.environ.update(AWS_ACCESS_KEY_ID="lab", AWS_SECRET_ACCESS_KEY="lab", AWS_PROFILE="work")
    with pulumi_environment("us-east-1") as environment:
        assert (environment, prompt.call_count) == (dict(os.environ), 0)
    with pulumi_environment("us-east-1", "work") as environment:
        assert "AWS_CONFIG_FILE" in environment and prompt.call_count == 1


@pytest.mark.parametrize("profile", ["user", "missing"])
def test_other_profiles_reach_pulumi_unchanged(operator, monkeypatch, profile):
    use_mfa_profile(monkeypatch)
    os.environ["AWS_PROFILE"] = profile
    with pulumi_environment("us-east-1", profile) as environment:
        assert environment == dict(os.environ)


@pytest.mark.slow
def test_a_pulumi_program_can_use_an_mfa_session_in_its_last_quarter_hour(operator, monkeypatch):
    use_mfa_profile(monkeypatch)
    with pulumi_environment("us-east-1", "work") as environment:
        key = end_session_in(minutes=6)
        program = "import boto3; print(boto3.Session(profile_name='work').get_credentials().access_key)"
        assert (
            subprocess.check_output([sys.executable, "-c", program], env=environment, text=True) == f"{key}\n"
        )


@pytest.mark.slow
def test_each_profile_keeps_its_own_keys_and_region(operator, monkeypatch):
    use_mfa_profile(monkeypatch, "region = eu-west-1")
    program = "import boto3\nfor name in ('user', 'work'):\n session = boto3.Session(profile_name=name)\n"
    program += " print(session.get_credentials().secret_key, session.region_name)"
    for name in ("AWS_REGION", "AWS_DEFAULT_REGION"):
        os.environ.pop(name, None)

    with pulumi_environment("us-east-1", "work") as environment:
        output = subprocess.check_output([sys.executable, "-c", program], env=environment, text=True)

    user, work = map(str.split, output.splitlines())
    assert user[0] == SECRET != work[0]
    assert user[1] != work[1] == "eu-west-1"


def test_a_pulumi_that_outlives_the_command_keeps_its_credentials(operator, monkeypatch):
    use_mfa_profile(monkeypatch, "region = us-east-1")
    os.environ["AWS_PROFILE"] = "work"
    (Path.home() / "pulumi").write_text(
        "#!/bin/sh\nuntil [ -e abandoned ]; do /bin/sleep .05; done\n"
        '/bin/sh "${AWS_SHARED_CREDENTIALS_FILE%/*}/credentials.sh" work >keys 2>&1; /bin/mv keys result\n'
    )
    monkeypatch.setattr("quorate.project.lifecycle.pulumi_stack._POLL_SECONDS", 0.01)

    with pytest.raises(SystemExit), open_stack(Path.cwd(), "trial", print) as pulumi:
        pulumi.run("up", meanwhile=sys.exit)
    Path("abandoned").touch()

    while not Path("result").exists():
        time.sleep(0.05)
    assert "AccessKeyId" in Path("result").read_text()


def test_without_a_terminal_the_missing_mfa_code_is_named(operator, monkeypatch, capsys):
    use_mfa_profile(monkeypatch).side_effect = EOFError
    set_stack_profile()
    assert doctor.run([]) != 0
    assert "the AWS profile needs an MFA code" in capsys.readouterr().out


@pytest.mark.slow
def test_up_warns_of_the_stacks_profile_when_the_shell_selects_another(operator, monkeypatch, capsys):
    use_mfa_profile(monkeypatch)
    set_stack_profile()
    os.environ["AWS_PROFILE"] = "user"
    up.run(["--check"])
    assert "expiry: the AWS credentials expire in 59 minutes" in capsys.readouterr().out


@pytest.mark.slow
@pytest.mark.parametrize(("minutes", "warns"), [(30, True), (90, False)])
def test_up_warns_if_exported_keys_expire_within_an_hour(operator, capsys, minutes, warns):
    os.environ["AWS_CREDENTIAL_EXPIRATION"] = (datetime.now(UTC) + timedelta(minutes=minutes)).isoformat()
    up.run(["--check"])
    assert ("expiry: the AWS credentials expire in" in capsys.readouterr().out) == warns


@pytest.mark.slow
@pytest.mark.parametrize(
    ("profile", "seconds"), [("work", 3600), ("work", 7200), ("chained", 7200), ("renewable", 3600)]
)
def test_up_warns_of_a_role_session_only_if_renewing_it_needs_a_code(
    operator, capsys, monkeypatch, profile, seconds
):
    role = "role_arn = arn:aws:iam::123456789012:role/admin"
    others = f"[profile chained]\n{role}\nsource_profile = work\n"
    others += f"[profile renewable]\n{role}\nsource_profile = user"
    use_mfa_profile(monkeypatch, f"duration_seconds = {seconds}\n{others}")
    os.environ["AWS_PROFILE"] = profile
    up.run(["--check"])
    warns = (profile, seconds) == ("work", 3600)
    assert ("expiry: the AWS credentials expire in 59 minutes" in capsys.readouterr().out) == warns
