"""Read a marker row and a marker file as each running service, with only what its task was given."""

from urllib.parse import urlsplit

from ..real_rds import connection_error
from .checkout import UPLOADS, URL_FILE


class Markers:
    """Each database and volume gets its own name as its marker, when the application first uses it.

    By kind of marker, `allowed` has the places that the application may use now, and `known` the marked ones.
    While `accepts_imports`, a place may have another's marker, and then gets its own again.
    """

    def __init__(self, shop, rds, file_system):
        self.allowed = {"row": set(), "file": set()}
        self.known = {"row": set(), "file": set()}
        self.accepts_imports = False
        self._swarm = shop.swarm
        self._rds = rds
        self._file_system = file_system
        self._swarm.on_step += [self._create_directories, self._check_relays]

    def read(self):
        """Return the places in use by kind, and the error of each service that cannot read its row."""
        used = {"row": set(), "file": set()}
        errors = {}
        for name, address in sorted(set(self._logins())):
            parts = urlsplit(address)
            result = self._rds.psql(address, "TABLE marker")
            if result.returncode:
                errors[name] = connection_error(result)
                continue
            place = self._rds.relayed(parts.hostname) + parts.path
            if self._check("row", name, place, result.stdout.strip()):
                statement = f"DELETE FROM marker; INSERT INTO marker VALUES ('{place}')"
                self._rds.psql(address, statement).check_returncode()
            used["row"].add(place)
        for name, place in sorted(set(self._mounts())):
            file = self._file_system / place / "marker"
            assert file.parent.is_dir(), f"{name} mounts {place}, which nothing has created"
            if self._check("file", name, place, file.read_text() if file.exists() else ""):
                file.write_text(place)
            used["file"].add(place)
        return used, errors

    def running(self):
        return [
            task for task in self._swarm.tasks if task.state == "running" and task.name.startswith("shop_")
        ]

    def _check(self, kind, service, place, content):
        """Return whether the place is new, and so needs its marker."""
        assert place in self.allowed[kind], f"{service} has left {self.allowed[kind]} for {place}"
        is_new = place not in self.known[kind] or (self.accepts_imports and content != place)
        assert is_new or content == place, f"{service} reads {content!r} from the marker {kind} of {place}"
        self.known[kind].add(place)
        return is_new

    def _logins(self):
        for task in self.running():
            if address := task.env.get("DATABASE_URL") or self._rds.files(task).get(URL_FILE, b"").decode():
                yield task.name, address

    def _mounts(self):
        for task in self.running():
            for mount in task.container.get("Mounts") or ():
                if mount["Target"] == UPLOADS:
                    device = mount["VolumeOptions"]["DriverConfig"]["Options"]["device"]
                    yield task.name, device.removeprefix(":/")

    def _create_directories(self):
        for task in self._swarm.tasks:
            if (task.name, task.state) == ("shop_efs-directories", "complete"):
                for path in task.container["Args"][1::2]:
                    (self._file_system / path.removeprefix("/efs/")).mkdir(exist_ok=True)

    def _check_relays(self):
        """This also holds in the middle of a command, where a write could otherwise be lost."""
        relays = (task for task in self.running() if "DATABASE_HOST" in task.env)
        instances = {task.env["DATABASE_HOST"].removesuffix(".test") for task in relays}
        allowed = {place.partition("/")[0] for place in self.allowed["row"]}
        assert len(instances) <= 1, f"relays lead to {instances} at the same time"
        assert instances <= allowed, f"a relay has left {allowed} for {instances}"
