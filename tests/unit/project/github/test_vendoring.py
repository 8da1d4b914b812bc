"""A project's copy of Quorate is complete, locked by hashes, and follows upgrades but not downgrades."""

import hashlib
import io
import shutil
import subprocess
import zipfile

import pytest

from quorate import __version__
from quorate.project.github import vendoring, wheel
from quorate.project.github.wheel import WHEEL_NAME


def test_the_wheel_has_the_packaged_files_and_every_requirement_has_a_hash(monkeypatch):
    monkeypatch.setattr(vendoring, "build_wheel", wheel.build_wheel)
    files = vendoring.vendored_files()
    archive = zipfile.ZipFile(io.BytesIO(files[WHEEL_NAME]))
    assert {
        "quorate/cli/main.py",
        "quorate/_data/requirements/program.txt",
        "quorate/_data/mkdocs.yml",
        "quorate/_data/ansible/playbooks/roll-managers.yml",
        "ansible_collections/quorate/swarm/playbooks/roll_managers.yml",
    } < set(archive.namelist())
    assert archive.getinfo("quorate/_data/examples/build-image").external_attr >> 16 & 0o111
    _, own, *others, _ = files["requirements.txt"].decode().replace("\\\n", "").splitlines()
    assert own == f"./{WHEEL_NAME} --hash=sha256:{hashlib.sha256(files[WHEEL_NAME]).hexdigest()}"
    assert others and all("--hash=sha256:" in line for line in others)
    assert {"botocore", "botocore[crt]"} < {line.partition("==")[0] for line in others}
    assert vendoring.vendored_files() == files


@pytest.fixture
def update(tmp_path, monkeypatch):
    def run(text):
        (file := tmp_path / "requirements.txt").write_text(text)
        if files := vendoring.outdated_files(tmp_path):
            vendoring.update_files(tmp_path, files)
        assert not vendoring.outdated_files(tmp_path)
        return file.read_text()

    monkeypatch.setattr(vendoring, "build_wheel", lambda: b"wheel")
    return run


def test_a_local_path_or_an_older_copy_is_replaced_and_other_lines_stay(update, tmp_path):
    current = update("# A comment\nquorate-swarm @ file:///home/me/quorate\n")
    assert "file://" not in current and vendoring.vendored_version(tmp_path) == __version__
    older, newer = (WHEEL_NAME.replace(__version__, version) for version in ("0.1.0", "99.0.0"))
    (tmp_path / WHEEL_NAME).rename(tmp_path / older)
    assert update(f"first\n{current.replace(WHEEL_NAME, older)}last\n") == f"first\n{current}last\n"
    assert [file.name for file in tmp_path.glob("*.whl")] == [WHEEL_NAME]
    assert newer in update(current.replace(WHEEL_NAME, newer))


@pytest.mark.parametrize(
    "text",
    [
        "quorate-swarm @ git+https://git.example/q@1\n",
        "quorate-swarm @ file:///quorate_swarm-99.0.0-py3-none-any.whl\n",
        "-e file:///another-package\n",
        "quorate-swarm @ file:///q\npulumi-random\n",
        "",
    ],
)
def test_requirements_that_the_user_has_written_stay(update, text):
    assert update(text) == text


def test_hidden_files_and_bytecode_of_an_installation_are_not_copied(tmp_path, monkeypatch):
    for name in ("main.py", ".env", ".lab/key", "__pycache__/main.pyc"):
        (file := tmp_path / "quorate" / name).parent.mkdir(exist_ok=True)
        file.touch()
    monkeypatch.setattr(wheel, "source_checkout", lambda: None)
    monkeypatch.setattr(wheel, "PACKAGE", tmp_path / "quorate")
    names = zipfile.ZipFile(io.BytesIO(wheel.build_wheel())).namelist()
    assert [name for name in names if name.startswith("quorate/")] == ["quorate/main.py"]


def test_a_copy_of_an_installation_has_only_quorates_own_ansible_collection(tmp_path, monkeypatch):
    ours, other = (f"ansible_collections/{name}/MANIFEST.json" for name in ("quorate/swarm", "amazon/aws"))
    for name in (ours, other):
        (tmp_path / name).parent.mkdir(parents=True)
        (tmp_path / name).touch()
    monkeypatch.setattr(wheel, "source_checkout", lambda: None)
    monkeypatch.setattr(wheel, "PACKAGE", tmp_path / "quorate")
    names = zipfile.ZipFile(io.BytesIO(wheel.build_wheel())).namelist()
    assert [name for name in names if name.startswith("ansible_collections/")] == [ours]


def test_untracked_files_and_nested_repositories_of_a_checkout_are_not_copied(tmp_path, monkeypatch):
    shutil.copy(wheel.source_checkout() / "pyproject.toml", tmp_path)
    for repository in (tmp_path, tmp_path / "examples/mine"):
        subprocess.run(["git", "init", "--quiet", repository], check=True)
    subprocess.run(["git", "init", "--quiet", tmp_path / "examples/staged"], check=True)
    # `git add --all` stages a nested repository as such a link.
    link = f"160000,{'1' * 40},examples/staged"
    subprocess.run(["git", "update-index", "--add", "--cacheinfo", link], cwd=tmp_path, check=True)
    for name in ("tracked", "key.pem", "key.pem\r", "mine/key.pem", "staged/key.pem"):
        (tmp_path / "examples" / name).touch()
    subprocess.run(["git", "add", "examples/tracked"], cwd=tmp_path, check=True)
    monkeypatch.setattr(wheel, "source_checkout", lambda: tmp_path)
    monkeypatch.setattr(wheel, "PACKAGE", tmp_path / "infra/quorate")

    names = zipfile.ZipFile(io.BytesIO(wheel.build_wheel())).namelist()

    assert [name for name in names if name.startswith("quorate/")] == ["quorate/_data/examples/tracked"]
