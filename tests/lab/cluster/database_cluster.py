"""A lab cluster with durable volumes, an operator under the exported policy, and a PostgreSQL stack."""

import json
from contextlib import contextmanager
from urllib.request import Request, urlopen

from quorate.contract.durable_volumes import TAG_VOLUME
from quorate_lab.hosts import loop_device
from quorate_lab.hosts.engines import IMAGE_ENGINE, requested_engine
from quorate_lab.lab import Lab

from ..timers import shorten_timers
from .conftest import folder
from .deploying import STACK, Deployer
from .operator_user import operator_of
from .postgres import DATA, RecordingClient, upload_postgres
from .upgrading import PARAMETERS, UpgradeSite

ZONE = "use1-az1"
VOLUME, SERVICE = f"{STACK}_data", f"{STACK}_db"
UNRESPONSIVE_SECONDS = 10


class DatabaseCluster(UpgradeSite):
    """Has `operator`, `deployer`, `client`, the stack's `config` and `outputs`, and `run` for commands."""

    def publish_image(self):
        """Publish a new AMI, which makes every node outdated."""
        return self.publish(requested_engine() or IMAGE_ENGINE)

    def compose_file(self, volume=None, **options):
        """Write the stack's file. `options` are driver options, and `volume={}` makes the volume local."""
        durable = {"driver": "quorate-ebs", "driver_opts": {"size": 1, "zone": ZONE, **options}}
        service = {
            "image": self.deployer.image,
            "networks": ["host"],
            "volumes": [f"data:{DATA}"],
            "deploy": {"restart_policy": {"delay": "1s"}},
        }
        document = {
            "version": "3.9",
            "services": {"db": service},
            "networks": {"host": {"external": True, "name": "host"}},
            "volumes": {"data": durable if volume is None else volume},
        }
        path = self.deployer.folder / "database.yaml"
        path.write_text(json.dumps(document))
        return str(path)

    def deploy_database(self, volume=None, **options):
        """Deploy PostgreSQL, and return the ID of the instance on which it accepts commits."""
        # The client needs the host network, also on a single node. Old releases know no mark for one disk.
        consent = ["--allow=host-network", *(["--allow=local-data"] if volume == {} else [])]
        result = self.deployer.deploy(self.compose_file(volume, **options), *consent)
        assert result.code == 0, result.said
        return self.client.wait_for_commit()

    def ebs_volumes(self):
        """Return every EBS volume that was created for the database."""
        named = [{"Name": f"tag:{TAG_VOLUME}", "Values": [VOLUME]}]
        return self.lab.aws.client("ec2").describe_volumes(Filters=named)["Volumes"]

    def control(self, method, path, **document):
        """Call the lab's control API, such as `control("PUT", "ebs", stuck={"attach": 1})`."""
        url = f"{self.lab.endpoint}/quorate-lab/{path}"
        with urlopen(Request(url, json.dumps(document).encode(), method=method)) as response:
            return json.load(response)


@contextmanager
def database_cluster(
    tmp_path,
    managers=1,
    pool=None,
    customize=lambda image: None,
    unresponsive=UNRESPONSIVE_SECONDS,
    *,
    provision=Lab.deploy,
    **settings,
):
    """Yield a `DatabaseCluster` whose client is already trying to write. The database is not deployed yet.

    `pool` overrides the default of two workers in `ZONE`, and `None` values remove its keys. `settings` are
    stack configuration strings. `customize` can add files to the first image. `provision` creates the
    stack and returns its outputs.
    """
    assert loop_device.available(), "durable volumes in the lab need loop devices"
    workers = {"name": "general", "min": 1, "desired": 2, "max": 4, "instanceTypes": ["t3.small"]}
    workers = {
        key: value for key, value in (workers | {"zones": [ZONE]} | (pool or {})).items() if value is not None
    }
    config = {
        "managers": str(managers),
        "survive": "zone" if managers > 1 else "none",
        "workers": json.dumps([workers]),
        "durableVolumes": "true",
        **{key: f"resolve:ssm:{name}" for key, name in PARAMETERS.items()},
        **settings,
    }
    with folder() as directory:
        cluster = DatabaseCluster(Lab(directory))
        cluster.config = {f"quorate:{key}": value for key, value in config.items()}
        cluster.lab.start()
        customize(cluster.publish_image())
        shorten_timers(cluster.lab, "base", unresponsive=unresponsive)
        cluster.outputs = provision(cluster.lab, cluster.config)
        cluster.lab.wait_healthy(240)
        with (
            operator_of(cluster, cluster.outputs["operatorPolicy"]) as cluster.operator,
            RecordingClient(cluster.lab) as cluster.client,
        ):
            cluster.deployer = Deployer(cluster.operator, tmp_path, upload_postgres(cluster.lab))
            yield cluster
