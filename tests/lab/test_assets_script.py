"""The script that copies assets, run by a real BusyBox without any other program."""

import shutil
import stat
import subprocess
from pathlib import Path

import pytest

from quorate.app import storage
from quorate_lab.hosts.node_programs import static_busybox

from ..unit.app.asset_site import read_tree

SCRIPT = Path(storage.__file__).with_name("assets.sh").read_text()


@pytest.fixture
def publish(tmp_path):
    def publish(view, files, predecessors="", script=SCRIPT, code=0):
        """Return the files of each view."""
        image = tmp_path / "images" / view
        for name, text in files.items():
            (image / name).parent.mkdir(parents=True, exist_ok=True)
            (image / name).write_text(text)
        command = [static_busybox(), "sh", "-ec", script, "assets", tmp_path / "efs", image, view]
        result = subprocess.run([*command, predecessors, ""], env={"PATH": "/none"}, check=False)
        assert result.returncode == code
        return {own.name: read_tree(own / "files") for own in tmp_path.glob("efs/views/*")}

    return publish


def test_any_file_name_is_copied_and_later_removed(publish):
    names = ["-rf", "a b/[id]/(é)*.js", "line\nbreak", "back\\slash", "$(false)", " x "]
    files = dict.fromkeys(names, "a")
    publish("a", files)

    assert publish("b", {"b.js": "b"}, "a") == dict.fromkeys("ab", files | {"b.js": "b"})
    publish("c", {"c.js": "c"}, "b")
    assert publish("b", {}, "c")["b"] == {"b.js": "b", "c.js": "c"}


def test_each_release_has_only_its_own_hidden_manifest(publish):
    old = {".sprockets-manifest-1.json": "a"}
    new = {".sprockets-manifest-2.json": "b"}
    publish("a", old)

    assert publish("b", new, "a") == {"a": old, "b": new}


def test_a_compressed_file_is_shared_only_with_the_file_that_it_stands_for(publish):
    shared = {"b.js": "b", "b.js.br": "b"}
    new = shared | {"site.css": "b", "site.css.gz": "b"}
    publish("a", {"site.css": "a"})

    assert publish("b", new, "a") == {"a": shared | {"site.css": "a"}, "b": new}


def test_a_name_may_be_a_file_in_one_release_and_a_directory_in_the_other(publish):
    publish("a", {"page": "a"})

    assert publish("b", {"page/index.js": "b"}, "a") == {"a": {"page": "a"}, "b": {"page/index.js": "b"}}


def test_a_link_is_copied_as_a_file_that_any_user_can_read(publish, tmp_path):
    package = tmp_path / "package.css"
    package.write_text("linked")
    package.chmod(0o600)
    (tmp_path / "images/a").mkdir(parents=True)
    (tmp_path / "images/a/admin.css").symlink_to(package)

    assert publish("a", {}) == {"a": {"admin.css": "linked"}}
    assert (tmp_path / "efs/views/a/files/admin.css").lstat().st_mode == stat.S_IFREG | 0o644


def test_a_view_keeps_its_files_if_their_set_is_lost(publish, tmp_path):
    publish("a", {"old/a.js": "a"})
    served = publish("b", {"b.js": "b"}, "a")["b"]
    shutil.rmtree(tmp_path / "efs/sets")

    assert publish("b", {}, "b")["b"] == served
    shutil.rmtree(tmp_path / "efs/sets")
    assert publish("c", {"c.js": "c"}, "b")["b"] == served | {"c.js": "c"}


def test_a_path_through_a_link_is_refused_with_the_real_one(publish, tmp_path, capfd):
    (tmp_path / "data").mkdir()
    (tmp_path / "images").symlink_to("data")

    assert publish("a", {"a.js": "a"}, code=1) == {}
    assert f"Set quorate.assets to {tmp_path}/data/a" in capfd.readouterr().err


def test_a_link_to_a_directory_is_refused_because_a_copy_would_hide_uploads(publish, tmp_path, capfd):
    (tmp_path / "uploads").mkdir()
    (tmp_path / "images/a").mkdir(parents=True)
    (tmp_path / "images/a/storage").symlink_to("../../uploads")

    assert publish("a", {"a.js": "a"}, code=1) == {}
    assert "images/a/storage is a link to a directory" in capfd.readouterr().err


@pytest.mark.parametrize("command", ["cp", "chmod", "mv", "ln", "rm"])
def test_a_killed_run_takes_no_served_file_and_is_completed_by_the_next(publish, tmp_path, command):
    publish("a", {"a.js": "a"})
    publish("b", {"b.js": "b"}, "a")
    files = {"c.js": "c", "more/c.css": "c"}
    killing = f'{command}() {{ command {command} "$@"; kill -9 $$; exit 1; }}\n{SCRIPT}'

    assert publish("c", files, "b", killing, code=-9)["b"].items() >= {"a.js": "a", "b.js": "b"}.items()

    views = publish("c", files, "b")
    assert views == {"b": files | {"a.js": "a", "b.js": "b"}, "c": files | {"b.js": "b"}}
    assert not (tmp_path / "efs/work").exists()
