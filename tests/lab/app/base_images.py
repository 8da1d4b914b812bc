"""Stand-ins for the Python, PostgreSQL and Redis images. Their layers have Debian 12's packages."""

import fcntl
import hashlib
import io
import subprocess
import tarfile
from pathlib import Path
from tempfile import TemporaryDirectory

from quorate.image.base import MIRROR
from quorate_lab.hosts.engines import CACHE_HOME

from ..uncompressed_images import upload_image, upload_layer

PACKAGES = "busybox,postgresql-15,redis-server,gunicorn,python3-django,python3-psycopg2,python3-redis"
PACKAGES += ",python3-httpbin,bash"
RECIPE = f"""
unshare --mount -- mmdebstrap --quiet --variant=extract --include={PACKAGES} bookworm root \
    'deb {MIRROR} bookworm main'
cd root
rm -rf dev/* usr/share/doc usr/share/man usr/share/locale usr/share/i18n usr/share/perl* usr/lib/*/perl* \
    usr/lib/*/libLLVM* usr/lib/*/libz3* usr/lib/*/gconv usr/lib/postgresql/15/lib/bitcode var/cache \
var/lib/apt
find usr/lib/python3 -path '*/locale/*' ! -path '*/en/*' -name '*.[mp]o' -delete
find usr/lib/python3 -path '*/locale/*' -type d -empty -delete
rm -rf usr/bin/perl* usr/lib/*/libperl* usr/bin/redis-benchmark usr/bin/redis-check-aof \
    usr/share/zoneinfo/right usr/share/postgresql/15/man usr/lib/python3/dist-packages/django/contrib/gis
chroot . /bin/busybox --install -s /bin
ln -s python3 usr/bin/python
chroot . /usr/bin/python -m compileall -q /usr/lib/python3.11 /usr/lib/python3 || true
printf 'root:x:0:0::/:/bin/sh\\npostgres:x:999:999::/:/bin/sh\\n' >etc/passwd
printf 'root:x:0:\\npostgres:x:999:\\n' >etc/group
install -d -m 1777 tmp var/run/postgresql
mkdir ../layers
tar --numeric-owner --remove-files -cf ../layers/servers.tar usr/lib/postgresql usr/share/postgresql \
    usr/bin/redis* usr/lib/*/libicu* usr/lib/*/libxml2*
tar -xf ../layers/servers.tar usr/lib/postgresql/15/bin/psql
tar --numeric-owner -cf ../layers/python.tar .
"""
"""The servers have their own layer, because each application pushes Python's to its ECR repository."""
START_POSTGRES = """\
#!/bin/sh -e
if [ "$(id -u)" = 0 ]; then
    chown postgres "$PGDATA"
    chmod 700 "$PGDATA"
    exec python -c "import os; os.setgid(999); os.setuid(999); os.execl('$0', '$0')"
fi
if [ ! -e "$PGDATA/PG_VERSION" ]; then
    echo "${POSTGRES_PASSWORD:?}" >/tmp/password
    initdb --no-sync --encoding=UTF8 --pwfile=/tmp/password --username="${POSTGRES_USER:=postgres}"
    export PGUSER="$POSTGRES_USER" PGDATABASE="${POSTGRES_DB:-$POSTGRES_USER}"
    pg_ctl --options=--listen_addresses= start
    [ "$PGDATABASE" = postgres ] || createdb
    for script in /docker-entrypoint-initdb.d/*.sql; do [ ! -e "$script" ] || psql -f "$script"; done
    pg_ctl stop
    echo 'host all all all scram-sha-256' >>"$PGDATA/pg_hba.conf"
fi
exec postgres -c 'listen_addresses=*' -c jit=off
"""
DATA = "/var/lib/postgresql/data"
PYTHON = {"Cmd": ["python"]}
POSTGRES = {
    "Env": [f"PGDATA={DATA}", "PATH=/usr/lib/postgresql/15/bin:/usr/bin:/bin"],
    "Volumes": {DATA: {}},
    "Cmd": ["start-postgres"],
}
REDIS = {"Volumes": {"/data": {}}, "WorkingDir": "/data", "Cmd": ["redis-server", "--protected-mode", "no"]}


def push_base_images(lab):
    """Serve the images under their names on Docker Hub. The example's newer tags get the same programs."""
    layers = _cached_layers()
    with (layers / "python.tar").open("rb") as archive:
        python = upload_layer(lab, archive)
    with (layers / "servers.tar").open("rb") as archive:
        servers = upload_layer(lab, archive)
    script = upload_layer(lab, _script_archive())
    for tag in ("3.11-slim", "3.15-slim"):
        upload_image(lab, f"library/python:{tag}", [python], PYTHON)
    for tag in ("15", "17"):
        upload_image(lab, f"library/postgres:{tag}", [python, servers, script], POSTGRES)
    upload_image(lab, "library/redis:7", [python, servers], REDIS)


def _cached_layers():
    layers = CACHE_HOME / f"quorate/base-images/{hashlib.sha256(RECIPE.encode()).hexdigest()[:12]}"
    layers.parent.mkdir(parents=True, exist_ok=True)
    with (layers.parent / "lock").open("w") as lock, TemporaryDirectory(dir=layers.parent) as work:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not layers.exists():
            subprocess.run(["sh", "-ec", RECIPE], cwd=work, umask=0o022, check=True)
            Path(work, "layers").rename(layers)
    return layers


def _script_archive():
    script = tarfile.TarInfo("bin/start-postgres")
    script.size = len(START_POSTGRES)
    script.mode = 0o755
    content = io.BytesIO()
    with tarfile.open(fileobj=content, mode="w") as archive:
        archive.addfile(script, io.BytesIO(START_POSTGRES.encode()))
    return content
