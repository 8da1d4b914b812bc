"""A manager and a worker that both run tasks, behind a TLS listener."""

import json
import ssl
from contextlib import contextmanager
from dataclasses import dataclass

import pytest

from quorate.cli.app.common import open_leader
from quorate.client.request_table import RequestTable

from ...routed_release import Releases
from ..cluster.operator_user import CLUSTER
from ..https.trust import trust_certificate
from ..ingress.ingress_lab import IngressSite, ingress_lab

CONFIG = {
    "managersSchedulable": True,
    "zones": ["use1-az1"],
    "workers": [{"name": "general", "min": 1, "max": 1, "instanceTypes": ["t3.small"]}],
    "ingress": [
        {"name": "https", "port": 443, "protocol": "tls", "target": 80, "domain": "*.example.com"},
        {"name": "http", "port": 80, "target": 81},
    ],
}


@dataclass
class TwoNodes(Releases):
    """A cluster to release to. `tls` trusts its listener's certificate."""

    ingress: IngressSite
    tls: ssl.SSLContext

    @classmethod
    @contextmanager
    def start(cls, folder, more_listeners=()):
        """Yield a new cluster without any services."""
        keys = CONFIG | {"ingress": [*CONFIG["ingress"], *more_listeners]}
        config = {f"quorate:{key}": json.dumps(value) for key, value in keys.items()}
        with ingress_lab(config) as ingress, pytest.MonkeyPatch.context() as patch:
            for name, value in ingress.lab.environment().items():
                patch.setenv(name, value)
            tls = ssl.create_default_context(cafile=trust_certificate(ingress.lab, folder)[1])
            tls.verify_flags = ssl.VERIFY_X509_PARTIAL_CHAIN
            with open_leader(table := RequestTable(CLUSTER, None)) as leader:
                yield cls(leader, table, folder, ingress, tls)

    def wait_healthy(self):
        for listener in json.loads(self.ingress.config["quorate:ingress"]):
            self.ingress.wait_healthy(listener["port"])
