"""Releases with `quorate.assets` on the in-memory swarm, whose copying tasks run the real script."""

import subprocess
from pathlib import Path

from quorate.contract.file_system import FILE_SYSTEM_ITEM

from ...memory_swarm import orchestrator
from ...memory_swarm.cluster import service
from ...memory_swarm.containers import Program

PATH = "/app/assets"
RUN = "shop_quorate-assets-run-1"


class AssetSite:
    """`efs` stands for the file system. Each copy takes `seconds`."""

    def __init__(self, shop, folder, patch):
        self.shop = shop
        self.efs = folder / "efs"
        self.seconds = 0
        self._images = folder / "images"
        self.efs.mkdir()
        shop.table.write(FILE_SYSTEM_ITEM, document="fs-1.test")
        program_of = orchestrator.program_of

        def run_script(container, files):
            is_copy = (container.get("Command") or [""])[-1] == "assets"
            return self._copy(container) if is_copy else program_of(container, files)

        patch.setattr(orchestrator, "program_of", run_script)

    def image(self, version):
        """Return the directory of an image's assets."""
        return self._images / f"web:{version}{PATH}"

    def web(self, version, files=None, script="serve 200", path=PATH, **keys):
        """Return a service whose image has these files, or else one that is named after its version."""
        for name, text in ({f"{version}.js": version} if files is None else files).items():
            (self.image(version) / name).parent.mkdir(parents=True, exist_ok=True)
            (self.image(version) / name).write_text(text)
        deploy = {
            "replicas": 2,
            "labels": {"quorate.assets": path},
            "update_config": {"order": "start-first"},
        }
        return service(version, script, image=f"web:{version}", deploy=deploy, **keys)

    def release(self, version, files=None, **keys):
        return self.shop.given({"web": self.web(version, files, **keys)})

    def served(self, name="shop_web"):
        """Return the files that the service's tasks serve, which must be the same for all."""
        first, *others = (self._files_of(task) for task in self.shop.swarm.in_dns(name))
        assert all(other == first for other in others)
        return first

    def watch(self):
        """Return a set that gets each file of a serving task that another one lacks, at any moment."""
        missing = set()

        def compare():
            tasks = self.shop.swarm.in_dns("shop_web")
            wanted = {name for task in tasks for name in read_tree(self.image(task.env["VERSION"]))}
            for task in tasks:
                missing.update((task.env["VERSION"], name) for name in wanted - self._files_of(task).keys())

        self.shop.swarm.on_step.append(compare)
        return missing

    def _files_of(self, task):
        (mount,) = (mount for mount in task.container["Mounts"] if mount["Target"] == PATH)
        assert mount["ReadOnly"] and mount["VolumeOptions"]["NoCopy"]
        device = mount["VolumeOptions"]["DriverConfig"]["Options"]["device"]
        return read_tree(self.efs / device.removeprefix(":/"))

    def _copy(self, container):
        _, _, *command = container["Command"]
        root, path, *arguments = container["Args"]
        (mount,) = (mount for mount in container["Mounts"] if mount["Type"] == "volume")
        assert mount["VolumeOptions"]["DriverConfig"]["Options"]["device"] == ":/"
        image = self._images / container["Image"].partition("@")[0]
        paths = [self.efs / Path(root).relative_to(mount["Target"]), f"{image}{path}"]
        result = subprocess.run(
            ["bash", *command, *paths, *arguments], capture_output=True, text=True, check=False
        )
        lines = [(0, 2, line) for line in result.stderr.splitlines()]
        return Program(self.seconds, result.returncode, lines)


def read_tree(root):
    return {str(file.relative_to(root)): file.read_text() for file in root.rglob("*") if file.is_file()}
