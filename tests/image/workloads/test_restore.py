"""Backup and restore under the image's systemd units. At most two VMs run at a time."""

from dataclasses import replace

from quorate.contract.metrics import VOLUME_METRICS, Metric
from quorate.contract.port_numbers import SAMPLES_PORT
from quorate_lab.clients import OperatorClients
from quorate_lab.vms.engine_socket import engine_socket

from ...lab import engine_api
from ...lab.docker_cli import docker
from .vm_cluster import VmNode, vm_cluster, wait

PORT = 8090


def journals(fleet):
    command = "journalctl --no-pager -n 60 -u quorate-backup -u quorate-join -u quorate-rejoin"
    return "".join(vm.qemu.console.attempt(command)[1] for vm in fleet.vms().values())


def assert_metrics_are_published(cluster):
    cloudwatch = OperatorClients(cluster.fleet.cloud.endpoint).client("cloudwatch")
    namespace = {"Namespace": cluster.outputs["monitoring"]["namespace"]}
    wait(
        lambda: (
            {metric["MetricName"] for metric in cloudwatch.list_metrics(**namespace)["Metrics"]}
            >= set(Metric) - VOLUME_METRICS
        )
    )
    scrape = f"import urllib.request as r; print(r.urlopen('http://127.0.0.1:{SAMPLES_PORT}/metrics').read())"
    console = cluster.manager.vm.qemu.console
    wait(lambda: Metric.LEADER_PRESENT.series in console.attempt(f'python3 -c "{scrape}"')[1])


def test_after_a_backup_restore_a_service_keeps_its_volume_and_routing_mesh_port(tmp_path_factory):
    listener = {"name": "files", "port": PORT, "health": {"port": PORT}}
    with vm_cluster(
        tmp_path_factory.mktemp("vms"), workers=1, backup=True, monitoring=True, ingress=[listener]
    ) as cluster:
        fleet, old_instances = cluster.fleet, set(cluster.fleet.vms())
        docker(
            cluster.engine,
            *("service", "create", "--detach", "--no-resolve-image", "--name=files", "--stop-signal=KILL"),
            *("--constraint=node.role==worker", "--mount=source=data,target=/data", f"--publish={PORT}:80"),
            *(cluster.load_image("web"), "busybox", "httpd", "-f", "-h", "/data"),
        )
        (before,) = cluster.wait_running("files", 1)
        cluster.at_task(before, "exec", "sh", "-c", "echo kept >/data/file")
        cluster_id = engine_api.ask(cluster.engine, "/swarm")["ID"]
        backup = cluster.operator("backup")
        assert backup.returncode == 0, backup.stderr + journals(fleet)
        assert_metrics_are_published(cluster)

        ec2 = OperatorClients(fleet.cloud.endpoint).client("ec2")
        ec2.terminate_instances(InstanceIds=[cluster.manager.vm.view.id])
        (vm,) = wait(lambda: [vm for instance, vm in fleet.vms().items() if instance not in old_instances])
        with engine_socket(fleet, vm) as engine:
            wait(lambda: engine_api.ask(engine, "/version"))
            restore = cluster.operator("restore", "latest", "--yes", "--timeout=8m")
            assert restore.returncode == 0, restore.stderr + journals(fleet)

            restored = replace(cluster, manager=VmNode(vm, engine))
            assert engine_api.ask(engine, "/swarm")["ID"] == cluster_id
            (after,) = restored.wait_running("files", 1)
            assert after["NodeID"] == before["NodeID"]
            # The manager runs no task, so its response has crossed the mesh.
            wait(lambda: restored.target_states().count("healthy") == 2)
            for node in restored.nodes:
                assert wait(lambda node=node: restored.get(node, PORT, "/file")).strip() == "kept"
