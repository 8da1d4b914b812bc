"""The volume plugin on the real kernel: loop devices for EBS, and mount namespaces for containers."""

import fcntl
import os
import struct
import subprocess
import time
from pathlib import Path

from quorate.agent.journal import Journal
from quorate.agent.volumes.disks import Disks
from quorate.agent.volumes.driver import Driver
from quorate.agent.volumes.grants import GrantStore
from quorate.agent.volumes.volume import Node
from quorate.contract.volume_grants import Grant, Grants, GrantState, Mounts
from quorate.errors import Failed, Unknown

VOLUME, OTHER = "vol-0123456789abcdef0", "vol-0fedcba9876543210"
EXT4_IOC_SHUTDOWN, NO_LOG_FLUSH = 0x8004587D, 2


def run(*argv):
    return subprocess.run(argv, check=True, capture_output=True, text=True).stdout.strip()


class Items:
    def __init__(self):
        self.grants, self.mounts, self.reachable = None, Mounts(), True

    def read_grants(self):
        if not self.reachable:
            raise Unknown("dynamodb get_item: timed out")
        return self.grants

    def write_mounts(self, mounts):
        self.read_grants()
        self.mounts = Mounts.from_json(mounts.to_json())


class PluginNode:
    def __init__(self, directory):
        self.directory, self.items = directory, Items()
        self.state, self.sys_block = directory / "state with space", directory / "block"
        for path in (self.state / "names", self.state / "mounts", self.sys_block, directory / "target"):
            path.mkdir(parents=True)
        self.disks = Disks(self.sys_block, Path("/dev"))
        self.loops, self.containers, self.local_volumes = {}, [], {}
        self.skipped, self.revision = 0.0, 0
        self.restart()

    def restart(self):
        """Start a new plugin, which knows only the disk and the kernel."""
        journal = Journal("volumes")
        grants = GrantStore(self.items, self.state, journal)
        node = Node(self.disks, grants, self.state / "mounts", self.local_volumes.get, journal, self.clock)
        self.driver = Driver(node, self.state / "names")

    def clock(self):
        return time.monotonic() + self.skipped

    def attach(self, volume=VOLUME):
        """Attach a volume under a new device number. A new volume has random contents."""
        image = self.directory / volume
        if not image.exists():
            image.write_bytes(os.urandom(1 << 16))
            os.truncate(image, 64 << 20)
        loop = Path(run("losetup", "--find", "--show", image))
        self.loops[loop] = volume
        (self.sys_block / loop.name / "device").mkdir(parents=True)
        (self.sys_block / loop.name / "device/serial").write_text(f"{volume.replace('-', '')}  \n")
        return loop

    def detach(self, loop):
        (self.sys_block / loop.name / "device/serial").unlink()

    def cut_power(self, loop, path):
        """Lose everything that the file system has not flushed."""
        handle = os.open(path, os.O_RDONLY)
        try:
            assert os.fstat(handle).st_dev == loop.stat().st_rdev
            fcntl.ioctl(handle, EXT4_IOC_SHUTDOWN, struct.pack("I", NO_LOG_FLUSH))
        finally:
            os.close(handle)

    def grant(self, state=None, volume=VOLUME, refusals=None, **fields):
        """Replace the node's grants, and let the plugin react."""
        self.revision += 1
        grants = (Grant("db", volume, GrantState(state), self.revision, **fields),) if state else ()
        self.items.grants = Grants(self.revision, grants, refusals or {})
        return self.step()

    def step(self, seconds=0.0):
        """Let time pass, run one step, and return what the leader reads."""
        self.skipped += seconds
        self.driver.poll()
        for thread in self.driver.advance():
            thread.join()
        self.driver.poll()
        return next(iter(self.items.mounts.volumes), None)

    def wait_done(self, status):
        """Step until the grant is complete, as the plugin does.

        A mount namespace that another test creates copies this machine's mounts, and the kernel releases
        that copy a moment after the unmount.
        """
        for _ in range(50):
            if status.done:
                break
            time.sleep(0.1)
            status = self.step()
        assert status.done, status

    def in_use(self):
        """Attach, prepare and grant a volume, and return its device."""
        loop = self.attach()
        self.wait_done(self.grant("prepare"))
        self.grant("use")
        return loop

    def mount(self, caller, polls=3):
        """Return the path, or None if the Mount still blocked when the engine gave up."""
        patience = iter(range(polls))
        try:
            return self.driver.mount("db", caller, lambda: next(patience, None) is None)
        except Failed as error:
            if "stopped waiting" not in str(error):
                raise
            return None

    def start_container(self, path=None):
        """Start a process in its own mount namespace, with `path` bind-mounted if it is given."""
        script = '{ [ -z "$0" ] || mount --bind "$0" "$1"; } && echo started && exec sleep 600'
        process = subprocess.Popen(
            ["unshare", "--mount", "sh", "-c", script, path or "", self.directory / "target"],
            stdout=subprocess.PIPE,
        )
        self.containers.append(process)
        with process.stdout:
            process.stdout.readline()
        return process

    def close(self):
        for process in self.containers:
            stop(process)
        for directory in (self.state / "mounts").iterdir():
            self.disks.unmount(directory)
        for loop in self.loops:
            run("losetup", "--detach", loop)


def stop(process):
    process.kill()
    process.wait()
