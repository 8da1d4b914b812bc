"""Follows the manual's restore of uploads, from the directory that AWS Backup would create."""

import os
import re
import shlex
from pathlib import Path

PAGE = Path(__file__).parents[1] / "docs/apps/databases.md"


def restore_uploads_as_documented(file_system, quorate):
    """`quorate` takes a command's arguments and its expected exit `code`, and returns the process."""
    lines = re.findall(r"^(?:\$| {3}) quorate (run efs-directories .+)", PAGE.read_text(), re.MULTILINE)
    listing, copy, compare, delete = map(shlex.split, lines)
    restored = file_system / "aws-backup-restore_TIME"
    live = file_system / "shop_uploads"
    for name in ("lost", "album/.lost", "album/edited", "lost album/photo"):
        file = restored / live.name / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text("backup")
        file.chmod(0o640)
        os.utime(file, (1000, 1000))
    (live / "album").mkdir()
    for name in ("album/edited", "album/added"):
        (live / name).write_text("newer")
        os.utime(live / name, (0, 0))  # A rename or an import can leave a time before the backup's.

    assert restored.name in quorate(*listing, code=0).stdout.split()
    quorate(*copy, code=0)
    differences = quorate(*compare, code=1).stdout
    quorate(*delete, code=0)

    for name in ("lost", "album/.lost", "lost album/photo"):
        assert (live / name).read_text() == "backup"
        assert (live / name).stat().st_mode & 0o777 == 0o640
    for name in ("album/edited", "album/added"):
        assert (live / name).read_text() == "newer"
    assert "album/edited" in differences
    assert not restored.exists()
