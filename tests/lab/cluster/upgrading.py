"""A lab cluster that starts on the oldest engine, with an aged swarm and images to upgrade to."""

import json
import re
import subprocess
import threading
from contextlib import contextmanager, suppress
from dataclasses import replace

from quorate.contract.cluster_names import ClusterNames
from quorate.contract.engines import TAG_ENGINE
from quorate.swarm.docker.client import Engine
from quorate_lab.hosts.engines import SUITES, install_engine
from quorate_lab.lab import Lab

from ..waiting import TRANSIENT, eventually
from .conftest import Witness, folder
from .operator_user import CLUSTER, REPOSITORY, operator_of

OLDEST, *_, NEWEST = SUITES
PARAMETERS = {"image": "/images/manager", "workerImage": "/images/worker"}
INTERVAL = 7777


class UpgradeSite(Witness):
    def publish(self, engine):
        """Publish a new AMI for both roles, and return the directory with its files."""
        ec2, ssm = self.aws("ec2"), self.aws("ssm")
        name = f"node-{len(ec2.describe_images(Owners=['self'])['Images'])}"
        image = ec2.copy_image(Name=name, SourceImageId="ami-785db401", SourceRegion="us-east-1")["ImageId"]
        ec2.create_tags(Resources=[image], Tags=[{"Key": TAG_ENGINE, "Value": f"{engine}.99"}])
        install_engine(self.lab.names.image(image), engine)
        for parameter in PARAMETERS.values():
            ssm.put_parameter(
                Name=parameter, Value=image, Type="String", DataType="aws:ec2:image", Overwrite=True
            )
            ssm.label_parameter_version(Name=parameter, Labels=[ClusterNames(CLUSTER).image_label])
        return self.lab.names.image(image)

    def age(self):
        """Compact every manager's log, as happens after 10,000 entries, and leave a custom interval."""
        engine = Engine(self.manager(), 30)
        for interval, kept in ((1, 1), (1, 1), (1, 1), (INTERVAL, 50)):
            *_, spec = engine.inspect_swarm()
            raft = spec.raw["Raft"] | {"SnapshotInterval": interval, "LogEntriesForSlowFollowers": kept}
            engine.update_swarm(replace(spec, raw=spec.raw | {"Raft": raft}))
        # The log must also outgrow the entries that later snapshots keep for slow followers.
        for _ in range(60):
            eventually(lambda: engine.update_swarm(engine.inspect_swarm()[2]) is None)
        self.before = self.identity()
        for host in self.hosts("manager"):
            assert ".snap" in self.lab.exec(host.name, ["ls", "-R", "/var/lib/docker/swarm/raft"]).stdout

    def identity(self):
        cluster, _, spec = Engine(self.manager(), 30).inspect_swarm()
        return cluster, spec.raw["Raft"], spec.raw["Labels"]

    def hosts(self, role):
        return [host for host in self.lab.hosts() if host.role == role]

    def voters(self):
        nodes = Engine(self.manager(), 30).nodes()
        return {node.instance: node for node in nodes if node.reachable}

    def leader(self):
        return next(name for name, node in self.voters().items() if node.leader)

    def run(self, command, exit_code=0, on_line=lambda line: None):
        """Run `quorate cluster` as the operator. Return its JSON result, or else its standard error."""
        argv = [REPOSITORY / "scripts/cluster", *command.split(), "--cluster", CLUSTER, "--json"]
        print(f"$ {command}")
        lines = []
        with subprocess.Popen(
            argv, env=self.operator.environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
        ) as process:
            try:
                for line in process.stdout:
                    print(line[:600].rstrip(), flush=True)
                    lines.append(line)
                    on_line(line)
            except BaseException:
                process.terminate()
                raise
        assert process.returncode == exit_code
        return next((json.loads(line) for line in lines if line.startswith("{")), "".join(lines))

    def assert_upgraded(self, engine=NEWEST):
        def versions():
            status = self.run("status")
            assert status["writable"]
            return {
                (re.match(r"\d+\.\d+", n["engine"])[0], bool(n["agent"]), n["outdated"])
                for n in status["nodes"]
            }

        eventually(lambda: versions() == {(engine, True, False)}, seconds=120, pause=5)
        assert all(node["Description"]["Engine"]["EngineVersion"].startswith(engine) for node in self.nodes())
        assert self.identity() == self.before

    @contextmanager
    def watching_voters(self):
        """Yield a growing list of the sets of working voters.

        The swarm is aged, so a manager has received the log only if it has a snapshot on its disk.
        """
        seen, done, has_log = [], threading.Event(), set()

        def watch():
            while not done.wait(0.5):
                with suppress(*TRANSIENT):
                    voters = set(self.voters())
                    for voter in voters - has_log:
                        if ".snap" in self.lab.exec(voter, ["ls", "-R", "/var/lib/docker/swarm/raft"]).stdout:
                            has_log.add(voter)
                    seen.append(voters & has_log)

        thread = threading.Thread(target=watch)
        thread.start()
        try:
            yield seen
        finally:
            done.set()
            thread.join()


@contextmanager
def aged_cluster(managers, *, customize=lambda image: None, pool=None, **settings):
    """Yield an `UpgradeSite`. `customize` can add files to the first image."""
    workers = {"name": "general", "min": 1, "max": 4, "instanceTypes": ["t3.small"], **(pool or {})}
    config = {
        "managers": str(managers),
        "survive": "zone" if managers > 1 else "none",
        "workers": json.dumps([workers]),
        **{key: f"resolve:ssm:{name}" for key, name in PARAMETERS.items()},
        **settings,
    }
    with folder() as directory:
        site = UpgradeSite(Lab(directory))
        site.lab.start()
        customize(site.publish(OLDEST))
        site.outputs = site.lab.deploy({f"quorate:{key}": value for key, value in config.items()})
        site.lab.wait_healthy(240)
        site.age()
        with operator_of(site, site.outputs["operatorPolicy"]) as site.operator:
            yield site
