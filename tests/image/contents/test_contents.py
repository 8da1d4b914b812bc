"""Inspects the contents of the built disks with testinfra, without booting them."""

from __future__ import annotations

import json
import re
import stat
from pathlib import Path

from cyclonedx.schema import SchemaVersion
from cyclonedx.validation.json import JsonStrictValidator
from testinfra.host import Host

from quorate.image.build_paths import NodeDisk
from quorate.resources import resource_path

PRIVATE_KEY = re.compile(rb"-----BEGIN [A-Z ]*PRIVATE KEY-----")
ACCESS_KEY = re.compile(rb"\b(AKIA|ASIA)[0-9A-Z]{16}\b")


def pinned(name: str) -> str:
    text = resource_path("images/packer/vars/engine.pkrvars.hcl").read_text()
    match = re.search(rf'^{name}\s*=\s*"(.*)"', text, re.MULTILINE)
    assert match
    return match[1]


def enabled(root: Path) -> set[str]:
    return {link.name for link in (root / "etc/systemd/system").glob("*.wants/*")}


def test_the_image_has_docker_engine_at_the_pinned_version_with_an_apt_hold(node: Host) -> None:
    engine = node.package(pinned("engine_package"))
    assert engine.is_installed
    installed = node.check_output("dpkg-query -W -f '${Version}' docker.io")
    assert re.fullmatch(re.escape(pinned("engine_version")) + r"(\+b\d+)?", installed)
    assert node.check_output("dpkg-query -W -f '${db:Status-Want}' docker.io") == "hold"


def test_the_images_docker_daemon_settings_suit_swarm(node: Host) -> None:
    settings = json.loads(node.file("/etc/docker/daemon.json").content_string)
    assert settings["live-restore"] is False
    assert settings["storage-driver"] == "overlay2"
    assert settings["metrics-addr"].startswith("127.0.0.1:")
    assert settings["log-opts"] == {"max-size": "10m", "max-file": "3"}
    assert [pool["base"] for pool in settings["default-address-pools"]] == ["172.17.0.0/16", "172.18.0.0/16"]


def test_the_port_probe_that_the_engine_announces_needs_no_libraries(node: Host, root: Path) -> None:
    assert "quorate.port-probe=1" in json.loads(node.file("/etc/docker/daemon.json").content_string)["labels"]
    assert b"/ld-linux" not in (root / "usr/bin/busybox").read_bytes()[:4096]
    assert "-e PROG" in node.run("/usr/bin/busybox nc --help 2>&1").stdout


def test_only_the_manager_image_contains_the_steward_and_watchdog(node: Host, root: Path, role: str) -> None:
    packages = next(root.glob("opt/quorate/lib/python3*/site-packages"))
    managing = role == "manager"
    assert node.file("/usr/lib/systemd/system/quorate-steward.service").exists == managing
    assert node.file("/usr/lib/systemd/system/quorate-watchdog.service").exists == managing
    assert (packages / "quorate/agent/steward").exists() == managing
    assert (packages / "quorate/agent/join").exists()


def test_the_node_image_contains_no_operator_or_lab_code(root: Path) -> None:
    packages = next(root.glob("opt/quorate/lib/python3*/site-packages"))
    for name in ("project", "data", "app", "cluster", "deploy", "image", "client", "components", "settings"):
        assert (resource_path("infra/quorate") / name).is_dir(), f"{name} has moved"
        assert not (packages / "quorate" / name).exists(), name
    assert not (packages / "quorate/_data").exists()
    assert not (packages / "quorate_lab").exists()


def test_the_node_image_provides_quorum_layout_live(node: Host) -> None:
    assert "--zone-lost" in node.check_output("/usr/local/bin/quorum-layout live --help")
    assert node.run("/usr/local/bin/quorum-layout plan").rc == 2


def test_the_admin_user_is_the_only_member_of_the_docker_group(root: Path) -> None:
    (group,) = [line for line in (root / "etc/group").read_text().splitlines() if line.startswith("docker:")]
    assert group.split(":")[3] == "admin"


def test_the_agents_installed_packages_match_its_lock_file(root: Path) -> None:
    lock = resource_path("requirements/agent.txt").read_text()
    locked = dict(re.findall(r"^([a-z0-9-]+)==([^ ;\\]+)(?![^\\]*win32)", lock, re.MULTILINE))
    packages = next(root.glob("opt/quorate/lib/python3*/site-packages"))
    installed = {}
    for folder in packages.glob("*.dist-info"):
        name, _, version = folder.name.removesuffix(".dist-info").rpartition("-")
        installed[name.replace("_", "-").lower()] = version
    assert installed == locked


def test_the_agent_in_the_image_can_be_imported_and_its_files_are_not_writable(
    node: Host, root: Path
) -> None:
    check = "import botocore.session, docker, quorate.agent.join.__main__"
    assert node.run("/opt/quorate/bin/python -B -c %s", check).rc == 0
    for path in (root / "opt/quorate").rglob("*"):
        if not path.is_symlink():
            status = path.stat()
            assert status.st_uid == 0 and not status.st_mode & 0o222, path


def test_the_join_systemd_unit_is_enabled_and_starts_in_parallel_with_docker(node: Host, root: Path) -> None:
    assert {"quorate-join.service", "quorate-hostname.service", "docker.service"} <= enabled(root)
    unit = node.file("/usr/lib/systemd/system/quorate-join.service").content_string
    after = next(line for line in unit.splitlines() if line.startswith("After="))
    assert "docker.service" not in after


def test_the_engine_is_configured_at_its_first_boot_and_not_in_the_image(node: Host, root: Path) -> None:
    assert "quorate-configure-engine.service" in enabled(root)
    unit = node.file("/usr/lib/systemd/system/quorate-configure-engine.service").content_string
    assert "Before=docker.service" in unit.splitlines()
    assert not (root / "var/lib/quorate/engine-configured").exists()
    assert not (root / "etc/docker/proxy.env").exists()


def test_the_sampler_service_is_enabled_and_cannot_reach_instance_credentials(node: Host, root: Path) -> None:
    assert "quorate-sampler.service" in enabled(root)
    unit = node.file("/usr/lib/systemd/system/quorate-sampler.service").content_string
    assert "IPAddressDeny=169.254.169.254 fd00:ec2::254" in unit.splitlines()
    assert node.run("/opt/quorate/bin/python -B -c 'import quorate.agent.sampler.__main__'").rc == 0


def test_the_disk_cleanup_service_is_enabled_on_every_node(node, root):
    assert (root / "etc/systemd/system/timers.target.wants/quorate-disk-guard.timer").is_symlink()
    assert node.file("/usr/lib/systemd/system/quorate-disk-guard.service").exists
    assert node.run("/opt/quorate/bin/python -B -c 'import quorate.agent.disk_guard.__main__'").rc == 0


def test_the_image_has_the_durable_volume_plugin_and_its_tools_but_leaves_it_off(node, root):
    assert {"quorate-volumes.service", "quorate-volumes.socket"} <= enabled(root)
    assert not (root / "var/lib/quorate/durable-volumes").exists()
    assert node.run("/opt/quorate/bin/python -B -c 'import quorate.agent.volumes.__main__'").rc == 0
    for program in ("sbin/mkfs.ext4", "sbin/e2fsck", "sbin/resize2fs", "bin/mount", "bin/umount", "bin/tar"):
        assert node.file(f"/usr/{program}").exists


def test_the_image_has_the_units_for_service_roles_but_no_runtime_wrapper(node, root, role):
    assert "quorate-role-endpoint.service" in enabled(root)
    assert node.file("/usr/lib/systemd/system/quorate-role-issuer.service").exists == (role == "manager")
    assert not list(root.glob("var/lib/quorate/*-roles")) and not (root / "etc/docker/quorate-roles").exists()


def test_the_image_has_a_udev_rule_that_gives_ebs_volumes_the_longest_io_timeout(node):
    rule = node.file("/usr/lib/udev/rules.d/70-quorate-ebs.rules").content_string
    assert 'ATTR{queue/io_timeout}="4294967295"' in rule


def test_the_image_enables_the_unit_that_sets_sysctls_at_boot_but_stores_no_values(node, root):
    assert "quorate-sysctl.service" in enabled(root)
    assert node.file("/lib/systemd/systemd-sysctl").exists
    assert not (root / "var/lib/quorate/sysctl.conf").exists()


def test_the_agent_in_the_image_has_the_botocore_models_that_it_uses(root: Path) -> None:
    models = root.glob("opt/quorate/lib/python3*/site-packages/botocore/data/*/*/service-2.json*")
    kept = {path.parents[1].name for path in models}
    assert {"autoscaling", "dynamodb", "ec2", "ecr", "elbv2", "s3", "ssm", "sts"} <= kept
    assert "sagemaker" not in kept


def test_the_docker_cli_in_the_image_has_the_same_version_as_the_engine(node: Host) -> None:
    assert pinned("engine_version").partition("+")[0] in node.check_output("docker --version")


def test_the_image_has_few_apparmor_profiles_and_no_systemd_updates_to_delay_boot(root: Path) -> None:
    assert sum(path.is_file() for path in (root / "etc/apparmor.d").iterdir()) < 10
    assert (root / "etc/.updated").stat().st_mtime >= (root / "usr").stat().st_mtime


def test_the_image_has_no_automatic_package_updates(node: Host, root: Path) -> None:
    for package in ("cloud-init", "unattended-upgrades", "needrestart"):
        assert not node.package(package).is_installed
    for unit in ("apt-daily.timer", "apt-daily-upgrade.timer"):
        assert (root / "etc/systemd/system" / unit).readlink() == Path("/dev/null")


def test_the_image_has_no_machine_id_host_keys_or_docker_state(root: Path) -> None:
    assert (root / "etc/machine-id").read_text() == ""
    assert not list(root.glob("etc/ssh/ssh_host_*"))
    assert not (root / "var/lib/dbus/machine-id").exists() or (root / "var/lib/dbus/machine-id").is_symlink()
    assert not (root / "etc/docker/key.json").exists()
    assert not (root / "var/lib/systemd/random-seed").exists()
    assert not (root / "var/lib/docker").exists()


def test_the_build_leaves_no_keys_shell_history_or_logs_in_the_image(root: Path) -> None:
    for home in [root / "root", *(root / "home").iterdir()]:
        remaining = {path.name for path in home.iterdir()} - {".bashrc", ".profile", ".bash_logout"}
        assert not remaining, home
    logs = [path for path in (root / "var/log").rglob("*") if path.is_file() and not path.is_symlink()]
    assert not logs
    assert not list((root / "var/tmp").iterdir()) and not list((root / "tmp").iterdir())


def test_the_image_contains_no_private_keys_or_aws_access_keys(root: Path) -> None:
    for place in (
        "etc",
        "opt/quorate",
        "var/lib",
        "usr/lib/quorate",
        "usr/lib/systemd",
        "root",
        "home",
        "srv",
    ):
        for path in (root / place).rglob("*"):
            if path.is_file() and not path.is_symlink() and path.stat().st_size < 2**20:
                body = path.read_bytes()
                assert not PRIVATE_KEY.search(body), path
                examples = "/botocore/" in str(path)  # AWS's documented example keys
                assert examples or not ACCESS_KEY.search(body), path


def test_no_account_in_the_image_has_a_usable_password(root: Path) -> None:
    for line in (root / "etc/shadow").read_text().splitlines():
        user, password = line.split(":")[:2]
        assert password in {"*", "!", "!*"}, user


def test_sshd_listens_only_on_loopback_and_rejects_root_and_passwords(node: Host) -> None:
    sshd = node.file("/etc/ssh/sshd_config.d/10-quorate.conf").content_string
    assert re.findall(r"^ListenAddress (.*)$", sshd, re.MULTILINE) == ["127.0.0.1"]
    assert "PermitRootLogin no" in sshd and "PasswordAuthentication no" in sshd
    assert node.run("/usr/sbin/sshd -t -h /dev/null -f /etc/ssh/sshd_config").rc in (0, 1)


def test_the_image_enables_an_nftables_rule_that_drops_metadata_service_traffic(
    node: Host, root: Path
) -> None:
    assert "nftables.service" in enabled(root)
    assert "ip daddr 169.254.169.254 counter drop" in node.file("/etc/nftables.conf").content_string


def test_the_image_has_only_debians_usual_setuid_programs(root: Path) -> None:
    known = {"chfn", "chsh", "gpasswd", "mount", "newgrp", "passwd", "su", "sudo", "umount"}
    known |= {"dbus-daemon-launch-helper", "ssh-keysign", "fusermount3"}
    setuid = set()
    for path in (root / "usr").rglob("*"):
        if not path.is_symlink() and path.is_file() and path.stat().st_mode & stat.S_ISUID:
            setuid.add(path.name)
    assert setuid <= known


def test_the_vm_disk_manifest_records_role_engine_revision_and_build_time(disk: NodeDisk, role: str) -> None:
    manifest = json.loads(disk.manifest.read_text())
    assert manifest["schema"] == 1 and manifest["role"] == role
    assert manifest["engine_version"] == pinned("engine_version")
    assert re.fullmatch(r"[0-9a-f]{12}(-dirty)?|unknown", manifest["revision"])
    assert re.fullmatch(r"\d{8}T\d{6}Z", manifest["build_time"])


def test_the_images_bill_of_materials_is_valid_and_lists_every_package(disk: NodeDisk, node: Host) -> None:
    text = disk.bill_of_materials.read_text()
    assert JsonStrictValidator(SchemaVersion.V1_5).validate_str(text) is None
    listed = {(component["name"], component["version"]) for component in json.loads(text)["components"]}
    lines = node.check_output("dpkg-query -W -f '${Package} ${Version}\\n'").splitlines()
    assert {tuple(line.split()) for line in lines} <= listed
    assert any(name == "botocore" for name, _ in listed)
