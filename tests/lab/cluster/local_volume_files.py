"""The database's local volume, and a script that adds files whose metadata an import must keep."""

from .database_cluster import VOLUME

LOCAL = f"/var/lib/docker/volumes/{VOLUME}/_data"
ADD_FILES = """
import os, sys
os.mkdir(extra := sys.argv[1] + "/extra", 0o750)
with open(f"{extra}/file", "w") as file:
    file.write(sys.argv[2])
os.link(f"{extra}/file", f"{extra}/hard")
os.symlink("file", f"{extra}/soft")
os.setxattr(f"{extra}/file", "user.origin", b"test")
os.chown(f"{extra}/file", 1234, 5678)
os.chown(extra, 65534, 65534)
os.chmod(f"{extra}/file", 0o2644)
"""
