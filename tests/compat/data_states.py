"""Capture and recreate everything that an application on real PostgreSQL has stored at one moment.

A state maps `KIND/NAME` to a JSON value. A recording has one line for each value that differs from the
previous state: the state's name, the key, and the value or null.
"""

import json
import re
from contextlib import contextmanager
from copy import deepcopy
from datetime import UTC, datetime

from moto.core import DEFAULT_ACCOUNT_ID
from moto.ssm.models import ssm_backends

from quorate.contract.file_system import FILE_SYSTEM_ITEM

from ..unit.app.database.real_rds import open_rds, url
from ..unit.app.projects import write
from ..unit.data.local_tasks import local_tasks
from .recorded_repository import recorded_repository

_OBJECTS = ("config", "network", "secret")
_DATABASES = "SELECT datname FROM pg_database WHERE NOT datistemplate AND datname <> 'postgres'"
_LOGIN = """
SET ROLE quorate;
CREATE ROLE shop LOGIN CREATEDB CREATEROLE PASSWORD '{}';
GRANT rds_superuser TO shop;
GRANT shop TO quorate;
"""
"""PostgreSQL 16 refuses the role memberships in an earlier version's dump."""


class DataSite:
    """A repository with its RDS instances, and with a directory in the place of EFS."""

    def __init__(self, shop, rds, patch):
        self.shop = shop
        self.rds = rds
        self.efs = shop.folder.with_name("efs")
        self.uploads = self.efs / "shop_uploads"
        shop.rules = 2
        shop.table.write(FILE_SYSTEM_ITEM, document="fs-1.test")
        patch.setenv("QUORATE_INGRESS_IMAGE", f"registry.example.com/haproxy@sha256:{'a' * 64}")
        local_tasks(patch, rds, self.efs)

    def sql(self, statement):
        result = self.rds.psql(url(), statement)
        assert result.returncode == 0, result.stderr
        return result.stdout.strip()

    def write(self, text):
        """Store a text in the database and in the volume."""
        self.sql(f"DROP TABLE IF EXISTS note; CREATE TABLE note AS SELECT '{text}' AS text")
        write(self.uploads, {"note": text})

    def read(self):
        return self.sql("TABLE note"), (self.uploads / "note").read_text()

    def capture(self):
        """Return the present state. During a command, it is the state that SIGKILL would leave."""
        swarm = self.shop.swarm
        state = {f"file/{file.name}": file.read_text() for file in sorted(self.shop.folder.glob("*.yaml"))}
        state |= {f"{kind}/{key}": value for kind in _OBJECTS for key, value in swarm.objects[kind].items()}
        state |= {f"service/{found.spec['Name']}": found.spec for found in swarm.services.values()}
        for file in sorted(self.efs.rglob("note")):
            state[f"efs/{file.relative_to(self.efs)}"] = file.read_text()
        for name, server in self.rds.servers.items():
            state[f"login/{name}"] = server.sql("SELECT rolpassword FROM pg_authid WHERE rolname = 'shop'")
            for database in server.sql(_DATABASES).split():
                state[f"database/{name}/{database}"] = _dump(server, database)
        return deepcopy(state) | capture_parameters(self.shop)


def _dump(server, database):
    """Omit comments, the random key of a restricted script, and settings that older servers lack."""
    script = server._folder.run("pg_dump", "--create", "--inserts", "-h", server.data, database)
    return re.sub(r"^((--|SET |\\(un)?restrict ).*)?(\n|\Z)", "", script, flags=re.MULTILINE)


def capture_parameters(shop):
    return {
        f"parameter/{found['Name']}": {
            "value": found["Value"],
            "version": found["Version"],
            "modified": found["LastModifiedDate"].timestamp(),
        }
        for found in shop.ssm.get_parameters_by_path(Path="/quorate", Recursive=True)["Parameters"]
    }


def _put_parameter(shop, name, value, version, modified):
    """A record in a Swarm config names the parameter's version and time, which no API call can set."""
    shop.ssm.put_parameter(Name=name, Value=value, Type="String")
    stored = ssm_backends[DEFAULT_ACCOUNT_ID]["us-east-1"].get_parameter(name)
    stored.version = version
    stored.last_modified_date = datetime.fromtimestamp(modified, UTC).replace(tzinfo=None)


def write_states(file, states):
    previous = {}
    with file.open("w") as lines:
        for name, state in states.items():
            for key in previous | state:
                if state.get(key) != previous.get(key):
                    print(json.dumps([name, key, state.get(key)], separators=(",", ":")), file=lines)
            previous = state


def read_states(file):
    states = {}
    values = {}
    for name, key, value in map(json.loads, file.read_text().splitlines()):
        values[key] = value
        states[name] = {key: value for key, value in values.items() if value is not None}
    return states


def _below(state, kind):
    prefix = f"{kind}/"
    return {key.removeprefix(prefix): value for key, value in state.items() if key.startswith(prefix)}


@contextmanager
def recorded_site(state, root, empty_instance, patch):
    """Recreate a state. The servers start last, so that the recorded set-up does not run against them."""
    stored = {
        "files": _below(state, "file"),
        "objects": {kind: _below(state, kind) for kind in _OBJECTS},
        "services": _below(state, "service").values(),
    }
    with (
        recorded_repository(stored, root / "shop", patch) as shop,
        open_rds(shop, root / "pg", empty_instance) as rds,
    ):
        for name, parameter in _below(state, "parameter").items():
            _put_parameter(shop, name, **parameter)
        for name, password in _below(state, "login").items():
            if name not in rds.servers:
                rds.create(name)
            for script in (_LOGIN.format(password), *_below(state, f"database/{name}").values()):
                rds.servers[name].sql(script)
        site = DataSite(shop, rds, patch)
        write(site.efs, _below(state, "efs"))
        yield site
