"""Real PostgreSQL behind the in-memory swarm. It needs root but no lab, so its tests are marked slow.

A task that has the set-up script runs it for real, with its own configs and secrets. A task with the variable
SQL is an application's migration, and runs that statement through the relay. A simulated server responds
without the database, as one with an open pool does. POSTGRES_BIN selects another version's programs.
"""

import base64
import json
import os
import secrets
import shutil
import subprocess
from contextlib import contextmanager
from pathlib import Path
from urllib.parse import quote, urlsplit

import pytest

from quorate.contract.databases import DATABASES_ITEM, ManagedDatabase, ManagedDatabases
from quorate_lab.cloud.database_views import postgres_programs
from quorate_lab.databases import server as servers

from ....memory_swarm.cluster import service
from ....memory_swarm.site import routed

OLD = "the-first-long-password"
NEW = "the-second-long-password"
_MASTER = "quorate"
_SCRIPT = "/.quorate/setup.sh"
_ACCESS_RULES = "local all rdsadmin trust\nlocal replication all trust\nlocal all all md5\n"
"""SCRAM is slow by design, and each set-up connects many times. The script's own tests use it."""


def url(password=OLD, host="db", user="shop", name="shop"):
    return f"postgres://{user}:{quote(password, safe='')}@{host}/{name}"


def app(version="1", password=OLD, *, database="main", sql="", script="serve 200", address="", **variables):
    """Return the services `db` and `web`, and with `sql` also `migrate`. `variables` are those of `db`."""
    variables = {"POSTGRES_USER": "shop", "POSTGRES_PASSWORD": password, **variables}
    db = {"image": "postgres:17", "environment": variables, "x-quorate": {"database": database}}
    own = {"VERSION": version, "DATABASE_URL": address or url(password)}
    web = routed(version, script, environment=own, depends_on={"db": {"condition": "service_started"}})
    if not sql:
        return {"db": db, "web": web}
    web["depends_on"]["migrate"] = {"condition": "service_completed_successfully"}
    migrate = service(version, "true", environment=own | {"SQL": sql}, depends_on=["db"])
    return {"db": db, "web": web, "migrate": migrate}


class Rds:
    """The cluster's instances. `setups` has each task that has run the set-up script."""

    def __init__(self, shop, root, template):
        self.servers = {}
        self.setups = []
        self._shop = shop
        self._root = root
        self._template = template
        self._folder = _server_folder(root)
        self._variables = {"PATH": f"{_programs()}:/usr/bin:/bin"}
        self._instances = []
        self._started = set()
        (root / "hba").write_text(_ACCESS_RULES)
        shop.swarm.on_step.append(self._run_tasks)

    def back_up(self, source, name):
        """Keep the present state of an instance, for `create(name)` to restore."""
        self.servers[source].copy_to(self._folder.path / name)

    def create(self, name, **parameters):
        restored = (self._root / name).exists()
        if not restored:
            subprocess.run(["cp", "-a", self._template, self._root / name], check=True)
        self.servers[name] = servers.Server(self._folder, self._folder.path / name)
        settings = {"hba_file": f"{self._folder.path}/hba", "log_min_messages": "panic", "autovacuum": "off"}
        settings |= {"password_encryption": "md5", "ssl": "off"}
        self.servers[name].start(settings | parameters)
        self.rotate(name)
        names = {"name": name, "identifier": name, "resource_id": f"db-{name}", "host": f"{name}.test"}
        self._instances.append(ManagedDatabase(version=17, secret=f"rds!{name}", restored=restored, **names))
        self._publish()

    def delete(self, name):
        self.servers.pop(name).kill()
        self._instances = [instance for instance in self._instances if instance.name != name]
        self._publish()

    def rotate(self, name="main"):
        """Change the master password, as RDS does every seven days."""
        password = secrets.token_hex(8)
        self.servers[name].sql(f"ALTER ROLE {_MASTER} PASSWORD '{password}'")
        self._shop.aws_secrets[f"rds!{name}"] = json.dumps({"username": _MASTER, "password": password})

    def relayed(self, host="db"):
        """Name the instance that a service's relays lead to, or return "" if none runs."""
        hosts = {task.env.get("DATABASE_HOST", "") for task in self._shop.swarm.in_dns(f"shop_{host}")}
        assert len(hosts) <= 1, f"the relays of {host} lead to different instances: {sorted(hosts)}"
        return "".join(hosts).removesuffix(".test")

    def psql(self, address, statement, instance=None):
        """Run a statement in a new connection. Without `instance`, the URL's host names the relay."""
        host = urlsplit(address).hostname
        instance = instance or self.relayed(host)
        if not instance:
            return subprocess.CompletedProcess([], 2, "", f"no task of {host} is running")
        argv = [*self._client(address, instance), "-c", statement]
        return subprocess.run(argv, env=self._variables, capture_output=True, text=True, check=False)

    def connect(self, address, instance):
        """Return an idle client, as a context manager that disconnects it."""
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "bufsize": 0}
        client = subprocess.Popen(self._client(address, instance), env=self._variables, **pipes)
        client.stdin.write(b"SELECT 1;\n")
        assert client.stdout.readline() == b"1\n"
        return client

    def locked_out(self):
        """Return the error of each running service that cannot open a new connection."""
        tasks = [task for task in self._shop.swarm.tasks if task.state == "running"]
        logins = {(task.name, task.env["DATABASE_URL"]) for task in tasks if "DATABASE_URL" in task.env}
        assert logins, "no client is running"
        results = [(name, self.psql(address, "SELECT 1")) for name, address in logins]
        return {name: connection_error(result) for name, result in results if result.returncode}

    def files(self, task):
        """Return the content of a task's configs and secrets by path."""
        files = {}
        for kind, folder in (("Config", "/"), ("Secret", "/run/secrets")):
            for entry in task.container.get(f"{kind}s") or ():
                stored = self._shop.swarm.objects[kind.lower()][entry[f"{kind}ID"]]
                files[str(Path(folder, entry["File"]["Name"]))] = base64.b64decode(stored["Spec"]["Data"])
        return files

    def _publish(self):
        self._shop.table.write(DATABASES_ITEM, document=ManagedDatabases(tuple(self._instances)).to_json())

    def _client(self, address, instance):
        parts = urlsplit(address)
        login = parts.netloc.rpartition("@")[0]
        return ["psql", "-XAtqw", f"postgres://{login}@{parts.path}?host={self._root / instance}"]

    def _run_tasks(self):
        for task in self._shop.swarm.tasks:
            if task.state != "starting" or task.id in self._started:
                continue
            self._started.add(task.id)
            if _SCRIPT in (task.container.get("Command") or ()):
                result = self._run_setup(task)
            elif "SQL" in task.env:
                result = self.psql(task.env["DATABASE_URL"], task.env["SQL"])
            else:
                continue
            task.program.seconds = 0.0
            task.program.exit_code = result.returncode
            task.program.lines = [(0.0, 1, line) for line in result.stdout.splitlines()]
            task.program.lines += [(0.0, 2, line) for line in result.stderr.splitlines()]

    def _run_setup(self, task):
        self.setups.append(task)
        root = self._root / task.id
        paths = {}
        for path, content in self.files(task).items():
            paths[path] = file = Path(f"{root}{path}")
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(content)
        variables = {name: paths.get(value, value) for name, value in task.env.items()} | self._variables
        for name in task.env.keys() & {"PGHOST", "QUORATE_SOURCE"}:
            variables[name] = self._root / task.env[name].removesuffix(".test")
        variables["QUORATE_INIT_SCRIPTS"] = root / "docker-entrypoint-initdb.d"
        words = [*task.container["Command"], *(task.container.get("Args") or ())]
        argv = [paths.get(word, word) for word in words]
        options = {"capture_output": True, "text": True, "start_new_session": True}
        return subprocess.run(argv, env=variables, stdin=subprocess.DEVNULL, check=False, **options)


def connection_error(result):
    """Return psql's error without the path of the socket."""
    return result.stderr.rpartition("failed: ")[2].strip()


def create_template(root):
    """Return the files of an empty instance. Copying them is much cheaper than `initdb`."""
    folder = _server_folder(root)
    servers.Server(folder, folder.path / "data").initialize(_MASTER)
    return root / "data"


@contextmanager
def open_rds(shop, root, template):
    """Start the instance `main`. Afterwards, delete all instances."""
    rds = Rds(shop, root, template)
    try:
        rds.create("main")
        yield rds
    finally:
        for server in rds.servers.values():
            server.kill()
        shutil.rmtree(root)


def _programs():
    return Path(os.environ.get("POSTGRES_BIN") or postgres_programs())


def _server_folder(root):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(servers, "postgres_programs", _programs)
        return servers.ServerFolder(root, secrets.token_hex(4))
