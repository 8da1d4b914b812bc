"""A simulated autoscaled pool that runs a database on a durable volume."""

from dataclasses import replace

from quorate.contract.durable_volumes import DurableVolume, DurableVolumesConfig, Phase, VolumeRegistry
from quorate.contract.labels import LABEL_ZONE
from quorate.contract.volume_options import DRIVER, VolumeOptions

from .played_pools import ZONES, Fleet, PlayedPools

MOUNT = {"Type": "volume", "Source": "data", "VolumeOptions": {"DriverConfig": {"Name": DRIVER}}}


class VolumeCluster(PlayedPools):
    """Its volume is in zone a, where the simulated Auto Scaling launches last."""

    reads = 0

    def snapshot(self):
        found = super().snapshot()
        volume = DurableVolume(
            "key", "data", "a", VolumeOptions(1), phase=Phase.USE if self.host else Phase.FREE
        )
        plan = replace(found.plan, durable_volumes=DurableVolumesConfig("key"))
        return replace(
            found, plan=plan, volumes=VolumeRegistry(1, (volume,) if "db" in self.swarm.apps else ())
        )

    def read_holds(self, pools):
        self.reads += 1
        return super().read_holds(pools)

    def deploy(self, **options):
        self.swarm.deploy("db", 1, constraint=f"node.labels.{LABEL_ZONE}==a", mounts=(MOUNT,), **options)
        self.run(5)

    @property
    def host(self):
        app = self.swarm.apps.get("db")
        return next((task.node for task in app.tasks if task.node and task.node.ready), None) if app else None

    @property
    def zones(self):
        return "".join(sorted(machine.zone for machine in self.staying()))


def in_zone_a(**fleet):
    """Return a pool that spans three zones, with all of its nodes and the database in the first."""
    cluster = VolumeCluster(
        Fleet(**{"desired": 1, "least": 1, "autoscale": False, "unneeded": 30, **fleet}, zones=("a",))
    )
    cluster.fleets["web"].zones = ZONES
    cluster.deploy()
    return cluster
