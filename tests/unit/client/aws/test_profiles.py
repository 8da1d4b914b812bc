"""Commands and the real Packer use every kind of AWS profile. A loopback server records the signing keys."""

import hashlib
import json
import os
import re
import subprocess
import sys
from http.server import BaseHTTPRequestHandler

import pytest

from quorate.errors import Failed
from quorate.image.packer import Packer

from ....loopback import http_server

pytestmark = pytest.mark.part("operations")

FUTURE, PAST, ACCOUNT, TOKEN = "2099-01-01T00:00:00Z", "2020-01-01T00:00:00Z", "123456789012", "t" * 1500
ROLE = f"role_arn = arn:aws:iam::{ACCOUNT}:role/admin\nsource_profile = "
SSO = f"sso_account_id = {ACCOUNT}\nsso_role_name = admin\nsso_session = "
PROFILES = {
    "sso": f"{SSO}valid",
    "login": "login_session = valid",
    "role": f"{ROLE}sso",
    "process": "credential_process = cat valid.json",
    "mfa": f"{ROLE}process\nmfa_serial = arn:aws:iam::{ACCOUNT}:mfa/operator",
    "sso-expired": f"{SSO}expired",
    "sso-missing": f"{SSO}missing",
    "login-missing": "login_session = missing",
    "role-invalid": f"{ROLE}nowhere",
    "process-missing": "credential_process = ./missing",
    "process-garbled": "credential_process = echo garbage",
    "process-expired": "credential_process = cat expired.json",
    "keys-expired": "aws_access_key_id = expired\naws_secret_access_key = s",
    "empty": "",
}
STATUS, DRAIN, PRUNE = "cluster status --cluster shop", "cluster drain node --cluster shop", "image prune"
TEMPLATE = """
variable "ansible_playbook" {}
variable "endpoint_ec2" {}
source "amazon-ebs" "node" {
  region                  = "us-east-1"
  source_ami              = "ami-1"
  instance_type           = "t3.small"
  ami_name                = "node"
  ssh_username            = "admin"
  custom_endpoint_ec2     = var.endpoint_ec2
  skip_region_validation  = true
  skip_metadata_api_check = true
}
build {
  sources = ["source.amazon-ebs.node"]
}
"""


class Handler(BaseHTTPRequestHandler):
    """Issues SSO and role credentials, and rejects every other call."""

    def do_GET(self):
        keys = {"accessKeyId": "sso", "secretAccessKey": "s", "sessionToken": TOKEN, "expiration": 4 * 10**12}
        self.respond(200, json.dumps({"roleCredentials": keys}))

    def do_POST(self):
        if b"Action=AssumeRole" in self.rfile.read(int(self.headers["Content-Length"])):
            keys = "".join(f"<{name}>{value}</{name}>" for name, value in credentials("role").items())
            self.respond(
                200, f"<R><AssumeRoleResult><Credentials>{keys}</Credentials></AssumeRoleResult></R>"
            )
            return
        key = re.search(r"Credential=(\w+)", self.headers["Authorization"])[1]
        self.server.keys.append(key)
        code = "ExpiredToken" if key == "expired" else "Recorded"
        xml = f"<R><Errors><Error><Code>{code}</Code></Error></Errors></R>"
        self.respond(400, json.dumps({"__type": code}) if "X-Amz-Target" in self.headers else xml)

    def respond(self, status, body):
        self.send_response(status)
        self.end_headers()
        self.wfile.write(body.encode())


def credentials(key, expiry=FUTURE):
    return {"AccessKeyId": key, "SecretAccessKey": "s", "SessionToken": TOKEN, "Expiration": expiry}


def write_home(home):
    config = [f"[profile {name}]\nregion = us-east-1\n{text}" for name, text in PROFILES.items()]
    for name in ("valid", "expired", "missing"):
        config.append(f"[sso-session {name}]\nsso_region = us-east-1\nsso_start_url = https://sso.invalid")
    keys = {"accessKeyId": "login", "secretAccessKey": "s", "sessionToken": TOKEN, "accountId": ACCOUNT}
    login = {
        "accessToken": {**keys, "expiresAt": FUTURE},
        "refreshToken": "r",
        "dpopKey": "k",
        "clientId": "c",
    }
    files = {f".aws/login/cache/{hashlib.sha256(b'valid').hexdigest()}": login}
    for name, expiry in (("valid", FUTURE), ("expired", PAST)):
        digest = hashlib.sha1(name.encode(), usedforsecurity=False).hexdigest()
        files[f".aws/sso/cache/{digest}"] = {"accessToken": "a", "expiresAt": expiry}
        files[name] = {"Version": 1, **credentials("process", expiry)}
    for name, document in files.items():
        (home / name).parent.mkdir(parents=True, exist_ok=True)
        (home / f"{name}.json").write_text(json.dumps(document))
    (home / ".aws/config").write_text("\n".join(config))


@pytest.fixture
def aws(tmp_path, monkeypatch):
    write_home(tmp_path)
    monkeypatch.chdir(tmp_path)
    with http_server(Handler) as server:
        server.keys = []
        server.environment = {
            "PATH": os.environ["PATH"],
            "HOME": str(tmp_path),
            "LC_ALL": "C.UTF-8",
            "AWS_ENDPOINT_URL": server.url,
            "HTTPS_PROXY": server.url,  # for any call that ignores the endpoint
            "AWS_EC2_METADATA_DISABLED": "true",
        }
        yield server


def quorate(aws, profile, command, stdin=""):
    """Run a command, and return its error output and the keys that it signed with."""
    aws.keys.clear()
    result = subprocess.run(
        [sys.executable, "-m", "quorate", *command.split()],
        env={**aws.environment, "AWS_PROFILE": profile},
        input=stdin,
        capture_output=True,
        text=True,
        check=False,
        start_new_session=True,
        timeout=120,
    )
    print(result.stderr)
    assert result.returncode == 3
    return result.stderr, set(aws.keys)


def packer(aws, profile, folder):
    """Start a build, and return the keys that Packer signed with."""
    aws.keys.clear()
    (folder / "node.pkr.hcl").write_text(TEMPLATE)
    environment = {**aws.environment, "AWS_PROFILE": profile}
    with pytest.raises(Failed):
        Packer(images=folder, environment=environment).build("amazon-ebs", folder, {}, print)
    print(log := (folder / "packer.log").read_text())
    assert TOKEN not in log
    return set(aws.keys)


@pytest.mark.parametrize("profile", ["sso", "login", "role", "process"])
def test_commands_and_packer_sign_with_the_aws_profiles_credentials(aws, tmp_path, profile):
    assert packer(aws, profile, tmp_path) == {profile}
    for command in (STATUS, DRAIN, PRUNE):
        assert quorate(aws, profile, command)[1] == {profile}


def test_one_mfa_code_is_reused_by_playbooks_later_commands_and_packer(aws, tmp_path):
    assert quorate(aws, "mfa", DRAIN, stdin="123456\n")[1] == {"role"}
    assert quorate(aws, "mfa", PRUNE)[1] == {"role"}
    assert packer(aws, "mfa", tmp_path) == {"role"}


@pytest.mark.parametrize(
    ("profile", "command", "advice"),
    [
        ("sso-expired", STATUS, "Run `aws sso login`"),
        ("sso-missing", PRUNE, "Run `aws sso login`"),
        ("login-missing", PRUNE, "Run `aws login`"),
        ("login-missing", DRAIN, "Run `aws login`"),
        ("role-invalid", STATUS, "invalid AWS profile"),
        ("process-missing", DRAIN, "cannot load AWS credentials"),
        ("process-garbled", PRUNE, "cannot load AWS credentials"),
        ("process-expired", STATUS, "renew its login"),
        ("keys-expired", STATUS, "credentials have expired"),
        ("empty", STATUS, "no AWS credentials found"),
        ("unknown", STATUS, "aws configure list-profiles"),
    ],
)
def test_an_aws_login_problem_is_reported_in_one_line_with_its_fix(aws, profile, command, advice):
    (line,) = quorate(aws, profile, command)[0].splitlines()
    assert advice in line
