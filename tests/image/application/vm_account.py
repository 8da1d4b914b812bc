"""A simulated AWS account whose instances boot the built disk, with ECR, RDS, EFS and Docker Hub."""

import io
import logging
import socket
import threading
from collections import ChainMap
from contextlib import ExitStack, contextmanager
from dataclasses import replace

from quorate_lab.clients import OperatorClients
from quorate_lab.cloud import Cloud
from quorate_lab.daemon.running_lab import _DNS_TRAFFIC, ECR_PORT, _decline_tls
from quorate_lab.databases.service import DatabaseService
from quorate_lab.hosts.builder import BUILDER_TRAFFIC, Builder
from quorate_lab.hosts.fabric import ECR_HOST, NAME_SERVER_ADDRESS, REGISTRY_ADDRESS
from quorate_lab.hosts.names import Names
from quorate_lab.hosts.namespaces import inside
from quorate_lab.hosts.registry import ADDRESS, Registry, busybox_rootfs
from quorate_lab.hosts.sweep import sweep
from quorate_lab.vms.engine_socket import ENGINE_THREADS
from quorate_lab.vms.fleet import Fleet
from quorate_lab.vms.nfs import serve_file_system
from quorate_lab.vms.vm_sessions import SESSION_FILES

from ...lab.app.base_images import push_base_images
from ...lab.https.stand_in_images import haproxy_rootfs
from ...lab.uncompressed_images import upload_layer, upload_platforms
from ..journals import logs_kept
from ..vms.conftest import FREQUENT_TIME_SYNC, boot_of
from ..workloads.vm_verify import NAME_ENDPOINT

REGISTRIES = (
    f"--insecure-registry={ECR_HOST} --insecure-registry={ADDRESS} --registry-mirror=http://{ADDRESS}"
)
KEEP_UP = "while sleep 1; do date -s +0.1seconds; df -t nfs4; done >/dev/null 2>&1"
"""Compensates for the VM's slow clock.

Setting the date makes timesyncd correct it at once. Its regular steps of 20 seconds or more would expire
psql's connection timeout. `df` renews the NFS lease, which an idle VM would do too late.
"""
FILES = {
    "systemd/system/lab.service": (
        f"[Service]\nExecStartPre=/bin/sh -c '{NAME_ENDPOINT}'\nExecStart=/bin/sh -c '{KEEP_UP}'\n"
    ),
    "systemd/system/multi-user.target.d/lab.conf": "[Unit]\nWants=lab.service\n",
    "systemd/resolved.conf.d/lab.conf": f"[Resolve]\nDNS={NAME_SERVER_ADDRESS}\n",
    "systemd/system/docker.service.d/registries.conf": f'[Service]\nEnvironment="DOCKER_OPTS={REGISTRIES}"\n',
    **ENGINE_THREADS,
    **FREQUENT_TIME_SYNC,
    **SESSION_FILES,
}
CERTIFICATES = "certificates.pem"
"""The file in the fleet's directory that has the account's issued certificates."""

log = logging.getLogger(__name__)


@contextmanager
def vm_account(folder):
    """Yield the fleet of an account without resources. Each server starts when its resource is created."""
    names = Names.of(folder)
    spec = replace(
        boot_of("manager"), files=FILES, slow_clock=True, processors=2, memory_mib=4096, niceness=0
    )
    unfiltered = (BUILDER_TRAFFIC, _DNS_TRAFFIC)
    with ExitStack() as stack:
        stack.callback(sweep, names)
        cloud = stack.enter_context(Cloud())
        fleet = stack.enter_context(Fleet(names, cloud, lambda _: spec, filtered=True, unfiltered=unfiltered))
        stack.enter_context(_registries(fleet))
        Builder(names, fleet.fabric, log.warning).start()
        databases = DatabaseService(cloud.storage, fleet.fabric, frozenset)
        databases.start()
        fleet.also_resolve(ChainMap(databases.addresses, {ECR_HOST: [REGISTRY_ADDRESS]}))
        closed = threading.Event()
        follower = threading.Thread(target=_follow_resources, args=(fleet, closed))
        follower.start()
        stack.callback(follower.join)
        stack.callback(closed.set)
        with logs_kept(fleet):
            yield fleet


@contextmanager
def _registries(fleet):
    def connect(address):
        return inside(fleet.fabric.netns, lambda: socket.create_connection(address))

    registry = Registry(fleet.names, fleet.fabric, log.warning)
    registry.start()
    try:
        with fleet.fabric.listen(REGISTRY_ADDRESS, ECR_PORT) as ecr:
            fleet.cloud.serve_ecr(ecr, f"http://{ADDRESS}", connect)
        tls = fleet.fabric.listen(REGISTRY_ADDRESS, 443)
        threading.Thread(target=_decline_tls, args=(tls,), daemon=True).start()
        push_base_images(fleet)
        _push_haproxy(fleet)
        yield
    finally:
        registry.stop()


def _push_haproxy(fleet):
    """Serve haproxy:3.0 with the official image's settings. Its arm64 variant cannot run HAProxy."""
    with haproxy_rootfs(fleet.names.directory).open("rb") as archive:
        layers = {"amd64": [upload_layer(fleet, archive)]}
    layers["arm64"] = [upload_layer(fleet, io.BytesIO(busybox_rootfs()))]
    settings = {"User": "99:99", "WorkingDir": "/var/lib/haproxy", "Entrypoint": ["/entrypoint"]}
    upload_platforms(fleet, "library/haproxy:3.0", layers, settings)


def _follow_resources(fleet, closed):
    """Once the ingress is being installed, Pulumi has finished. Then serve EFS, and write the certificate."""
    client = OperatorClients(fleet.cloud.endpoint).client
    while not client("ecr").describe_repositories()["repositories"]:
        if closed.wait(2):
            return
    (summary,) = client("acm").list_certificates()["CertificateSummaryList"]
    certificate = client("acm").get_certificate(CertificateArn=summary["CertificateArn"])
    (fleet.names.directory / CERTIFICATES).write_text(certificate["Certificate"])
    (file_system,) = client("efs").describe_file_systems()["FileSystems"]
    with serve_file_system(fleet, file_system["FileSystemId"]):
        closed.wait()
