"""The application's files, as a value that the model edits."""

from dataclasses import dataclass

from .....memory_swarm.cluster import service
from .....memory_swarm.site import BUILT, routed
from ..real_rds import OLD, url

URL_FILE = "/run/secrets/url"
UPLOADS = "/uploads"
# A second run of this script would lose the marker row.
_INIT_SCRIPT = "DROP TABLE IF EXISTS marker; CREATE TABLE marker (content text);"


@dataclass(frozen=True)
class Checkout:
    """A database, a migration, a server with uploads, and a worker that reads its URL from a secret."""

    version: int = 1
    instance: str = "main"
    database: str = "shop"
    user: str = "shop"
    password: str = OLD
    server_password: str = OLD
    worker_password: str = OLD
    relay: str = "db"
    server: str = "web"
    volume: str = "uploads"
    decoy: str = ""
    """The password of a URL that the worker has, but does not use."""
    broken: str = ""
    """The part that fails, if any: "migration" or "server"."""

    @property
    def places(self):
        """Where the files keep each kind of marker."""
        return {"row": f"{self.instance}/{self.database}", "file": f"shop_{self.volume}"}

    def url(self, password):
        return url(password, self.relay, self.user, self.database)

    def write(self, shop):
        (shop.folder / "init.sql").write_text(_INIT_SCRIPT)
        (shop.folder / "url.txt").write_text(self.url(self.worker_password))
        worker = service(restart="always", secrets=["url"], depends_on=[self.relay])
        if self.decoy:
            worker["environment"] = {"EXAMPLE_URL": self.url(self.decoy)}
        shop.write(
            {
                self.relay: self._database(),
                self.server: self._server(),
                "migrate": self._migration(),
                "worker": worker,
            },
            configs={"init": {"file": "init.sql"}},
            secrets={"url": {"file": "url.txt"}},
            volumes={self.volume: {"x-quorate": {"storage": "efs"}}},
        )

    def _database(self):
        login = {"POSTGRES_USER": self.user, "POSTGRES_PASSWORD": self.password}
        return {
            "image": "postgres:17",
            "environment": login | {"POSTGRES_DB": self.database},
            "configs": [{"source": "init", "target": "/docker-entrypoint-initdb.d/init.sql"}],
            "x-quorate": {"database": self.instance},
        }

    def _server(self):
        return routed(
            script="exit 1" if self.broken == "server" else "serve 200",
            image=f"{BUILT}:{self.version}",
            environment=self._variables(),
            deploy={"replicas": 2},
            volumes=[f"{self.volume}:{UPLOADS}"],
            depends_on={
                self.relay: {"condition": "service_started"},
                "migrate": {"condition": "service_completed_successfully"},
            },
        )

    def _migration(self):
        statement = "a mistake" if self.broken == "migration" else "SELECT FROM marker"
        variables = self._variables() | {"SQL": statement}
        return service(script="true", environment=variables, depends_on=[self.relay])

    def _variables(self):
        return {"VERSION": str(self.version), "DATABASE_URL": self.url(self.server_password)}
