"""Packer gets the right arguments and environment, as recorded by a fake Packer."""

from __future__ import annotations

import os
import re
from pathlib import Path

import pytest

from quorate.errors import Failed
from quorate.image.packer import Packer

PANICS = """#!/bin/sh
[ "$1" != version ] || { echo "Packer v1.6.6"; exit; }
echo "$TMPDIR/packer-plugin1234567890" >>"$0.said"
echo panic >crash.log
[ -s crash.log ] || exit 3
exit 1
"""


@pytest.fixture
def panicking(tmp_path: Path) -> Path:
    program = tmp_path / "packer"
    program.write_text(PANICS)
    program.chmod(0o755)
    return program


def test_a_packer_crash_leaves_no_files_in_the_working_directory(
    panicking: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    work, here = tmp_path / "work", tmp_path / "here"
    work.mkdir(), here.mkdir()
    monkeypatch.chdir(here)
    with pytest.raises(Failed, match="failed with exit code 1"):
        Packer(str(panicking)).build("qemu", work, {}, print)
    assert not list(here.iterdir())
    assert not list(tmp_path.rglob("crash.log"))


def test_packer_plugin_socket_paths_are_short_even_in_a_long_build_directory(
    panicking: Path, tmp_path: Path
) -> None:
    work = tmp_path / ("long-" * 20)
    work.mkdir()
    with pytest.raises(Failed):
        Packer(str(panicking)).build("qemu", work, {}, print)
    (socket,) = Path(f"{panicking}.said").read_text().splitlines()
    assert len(socket) <= 107
    assert not Path(socket).parent.exists()


KEEPS_ITS_TEMPLATE = """#!/bin/sh
[ "$1" != version ] || { echo "Packer vVERSION"; exit; }
for folder; do :; done
cp "$folder/node.pkr.hcl" "$0.template"
"""


@pytest.mark.parametrize(("version", "at_launch"), [("1.6.6", False), ("1.16.0", True)])
def test_newer_packer_versions_launch_the_builder_with_imdsv2_required(
    tmp_path: Path, version: str, at_launch: bool
) -> None:
    program = tmp_path / "packer"
    program.write_text(KEEPS_ITS_TEMPLATE.replace("VERSION", version))
    program.chmod(0o755)
    Packer(str(program)).build("amazon-ebs", tmp_path, {}, print)
    template = Path(f"{program}.template").read_text()
    source = template[template.index('source "amazon-ebs"') : template.index('source "qemu"')]
    assert bool(re.search(r'metadata_options {[^}]*http_tokens += "required"', source)) is at_launch


def test_an_image_build_prefers_a_packer_var_file_to_environment_variables() -> None:
    given = Packer(environment={"PKR_VAR_region": "nowhere", "PKR_VAR_caller_cidr": "10.0.0.1/32"}).given(
        "region"
    )
    assert given["caller_cidr"] == "10.0.0.1/32" and given["region"] != "nowhere"


def printing(folder, output, code=0):
    """Return a Packer that prints `output`, and saves its environment."""
    program = folder / "packer"
    (folder / "packer.output").write_text(output)
    program.write_text(
        '#!/bin/sh\n[ "$1" != version ] || { echo "Packer v1.6.6"; exit; }\n'
        f'env >"$0.env"; cat "$0.output"; exit {code}\n'
    )
    program.chmod(0o755)
    return str(program)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("setting", "reason"),
    [
        ('region_kms_key_ids = { "eu-west-3" = "alias/images" }', "eu-west-3 is in region_kms_key_ids"),
        ('kms_key_id = "not a key"', '"not a key" is not a valid KMS Key Id'),
        ('copy_to_regions = "eu-west-3"', "list of string required"),
    ],
)
def test_a_failed_build_shows_the_reason_that_real_packer_gives(setting, reason, tmp_path):
    variables = tmp_path / "image.pkrvars.hcl"
    variables.write_text(setting + "\n")
    environment = {
        "PATH": os.environ["PATH"],
        "HOME": str(tmp_path),
        "AWS_ENDPOINT_URL": "http://127.0.0.1:1",
        "AWS_ACCESS_KEY_ID": "unused",
        "AWS_SECRET_ACCESS_KEY": "unused",
    }
    packer = Packer(vars_folder=variables, environment=environment)
    required = dict.fromkeys(("revision", "bundle", "installed", "build", "manifest", "build_time"), "unused")

    with pytest.raises(Failed, match=reason):
        packer.build("amazon-ebs", tmp_path, {"role": "worker", **required}, print)


def test_a_failed_build_shows_the_items_that_follow_a_count_of_errors(tmp_path):
    output = "Build 'amazon-ebs.node' errored: 2 error(s) occurred:\n\n* no such key\n* no such region\n"

    with pytest.raises(Failed, match=r"no such key.*no such region"):
        Packer(printing(tmp_path, output, code=1)).build("qemu", tmp_path, {}, print)


def test_the_progress_of_current_plugins_shows_only_steps(tmp_path):
    lines = [
        "Launching a source AWS instance...",
        'Adding tag: "quorate:image": "worker"',
        "Instance ID: i-0123456789abcdef0",
        "Executing Ansible: ansible-playbook -e packer_build_name=node",
        "TASK [engine : Install Docker Engine] *******",
        "[WARNING]: Host 'default' is using the discovered Python interpreter",
        "ok: [default]",
        "changed: [default] => (item=docker)",
        "Waiting for AMI to become ready...",
    ]
    output = "".join(f"==> amazon-ebs.node: {line}\n" for line in lines)
    shown = []

    Packer(printing(tmp_path, output)).build("qemu", tmp_path, {}, shown.append)

    assert shown == [lines[0], "engine : Install Docker Engine", lines[-1]]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("variables", "is_kept"),
    [
        ({"AWS_MAX_ATTEMPTS": "10"}, False),
        ({"AWS_MAX_ATTEMPTS": "many"}, False),
        ({"AWS_MAX_ATTEMPTS": "300", "AWS_POLL_DELAY_SECONDS": "5"}, False),
        ({"AWS_MAX_ATTEMPTS": "2000"}, True),
        ({"AWS_MAX_ATTEMPTS": "60", "AWS_POLL_DELAY_SECONDS": "60"}, True),
    ],
)
def test_the_sdk_retry_limit_can_only_lengthen_the_waits_of_packer(variables, is_kept, tmp_path):
    environment = {"PATH": os.environ["PATH"], **variables}

    Packer(printing(tmp_path, ""), environment=environment).build("qemu", tmp_path, {}, print)

    received = dict(re.findall(r"^(AWS_\w+)=(.*)", (tmp_path / "packer.env").read_text(), re.M))
    assert received == (variables if is_kept else {})


@pytest.mark.parametrize(
    "cause", ["KeyError: 'stage'", "[ERROR]: A worker was found in a dead state", "ERROR: no locale"]
)
def test_a_crash_of_ansible_during_a_build_shows_its_cause(tmp_path, cause):
    outcome = "Error executing Ansible: Non-zero exit status: exit status 1"
    output = (
        f"    qemu.node: {cause}\n"
        "==> qemu.node: Provisioning step had errors: Running the cleanup provisioner, if present...\n"
        f"Build 'qemu.node' errored after 1 minute: {outcome}\n"
        "==> Some builds didn't complete successfully and had errors:\n"
        f"--> qemu.node: {outcome}\n"
    )

    with pytest.raises(Failed, match=re.escape(cause)):
        Packer(printing(tmp_path, output, code=1)).build("qemu", tmp_path, {}, print)


def test_ansible_gets_a_utf8_locale_in_a_build(tmp_path):
    environment = {"PATH": os.environ["PATH"], "LC_ALL": "C"}

    Packer(printing(tmp_path, ""), environment=environment).build("qemu", tmp_path, {}, print)

    assert re.search(r"^LC_ALL=.*UTF-8$", (tmp_path / "packer.env").read_text(), re.MULTILINE)
