"""The only manager is stopped until its certificate has expired. The steps that the commands print work."""

import re
import tarfile

import pytest

from ..outages.operations_page import HERE, PageRunner, commands
from ..waiting import eventually
from .restoring import running_site
from .swarm_authority import Authority

pytestmark = pytest.mark.part("data")


def stop_until_expiry(site, folder):
    """Back up, and return the manager once it has been started with an expired certificate."""
    authority, (manager,) = Authority(folder), site.hosts("manager")
    files = (f"--ca-cert={folder}/ca.crt", f"--ca-key={folder}/ca.key")
    site.docker(site.manager(), "swarm", "ca", "--rotate", "--quiet", *files, timeout=240)
    site.back_up()
    ec2, instances = site.aws("ec2"), {"InstanceIds": [manager.instance_id]}
    ec2.stop_instances(**instances)
    ec2.get_waiter("instance_stopped").wait(**instances, WaiterConfig={"Delay": 1})
    eventually(lambda: not any(h.engine for h in site.lab.hosts() if h.instance_id == manager.instance_id))
    authority.expire(site.lab.names.hosts / manager.instance_id / "disk/var/lib/docker/swarm")
    ec2.start_instances(**instances)
    return manager.instance_id


def quoted_commands(message):
    print(message)
    return re.findall("`(.*?)`", message)


def test_the_printed_steps_bring_back_a_swarm_whose_only_manager_has_expired(tmp_path):
    (copy_disk,) = commands("A node certificate has expired")
    with running_site(managers=1, workers=1, access="session-manager") as site:
        operator = PageRunner(site.lab, tmp_path)
        site.docker(site.manager(), "volume", "create", "notes")
        objects = site.objects().keys()
        manager = stop_until_expiry(site, tmp_path)

        def run(command, **variables):
            return operator.run(f"{HERE}\ncd {tmp_path}\n{command}", **variables)

        def advice():
            lines = site.operator.cluster("status").stdout.splitlines()
            return next((line for line in lines if "certificate has expired" in line), "")

        recover_check, _runbook = quoted_commands(eventually(advice))
        restore_check, _runbook = quoted_commands(run(f"! {recover_check} 2>&1"))
        terminate, restore, _runbook = quoted_commands(run(f"! {restore_check} 2>&1"))

        assert site.store.manifest("latest").id in restore
        run(copy_disk, node=manager)
        with tarfile.open(tmp_path / f"{manager}.tar.gz") as archive:
            assert {"volumes/notes/_data", "swarm/raft"} <= set(archive.getnames())
        run(terminate)
        eventually(lambda: site.restore("latest", "--check"))
        run(f"{restore} --yes")

        assert not advice()
        site.lab.wait_healthy()
        assert site.objects().keys() == objects
        site.assert_database_is_intact(1)
