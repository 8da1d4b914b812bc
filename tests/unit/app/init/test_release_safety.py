"""`init` prepares releases that neither interrupt the application nor publish its `.env`."""

import shutil

import pytest

from quorate.app.prepare.update_order import choose_update_order
from quorate.app.translate.document import translate
from quorate.app.translate.sources import Sources
from quorate.cli import init
from quorate.resources import resource_path

from ....sampling import sampled
from ..projects import draft_of, write

NFS = {"driver_opts": {"type": "nfs", "o": "addr=efs.example", "device": ":/shop_uploads"}}


@pytest.mark.slow
@pytest.mark.parametrize("size", ["trial", "small"])
def test_a_public_service_with_uploads_starts_its_new_task_first(tmp_path, real_compose, size):
    root = shutil.copytree(resource_path("examples/app"), tmp_path / "shop")
    (root / ".env").write_text("DB_PASSWORD=5d1c0b7e94aa3f62\n")
    init.run([str(root), "--lab", f"--size={size}"])
    draft = draft_of(root, (root / "compose.yaml").read_text(), (root / "compose.quorate.yaml").read_text())
    assert Sources(draft.application).storage("uploads") == "efs"
    list(translate(draft))
    draft.document["volumes"]["uploads"] = NFS

    choose_update_order(draft)

    assert draft.services["web"]["deploy"]["update_config"]["order"] == "start-first"


@pytest.mark.parametrize(("ignored", "warns"), sampled([("", True), (".env", False)], every=2))
def test_init_warns_before_a_release_would_push_the_dotenv(tmp_path, real_compose, capsys, ignored, warns):
    files = {"Dockerfile": "FROM scratch\nCOPY . .\nEXPOSE 80\n", ".env": "KEY=1", ".dockerignore": ignored}
    write(tmp_path / "shop", files)

    init.run([str(tmp_path / "shop"), "--lab"])

    output = capsys.readouterr().err
    assert ("would contain your .env" in output) is warns
    assert ("pass its variables with `env_file`" in output) is warns


@pytest.mark.parametrize(("path", "replicates"), [("/app/data", True), ("/app/db", False)])
def test_a_trial_replicates_only_without_known_database_files(
    tmp_path, real_compose, capsys, path, replicates
):
    compose = f"""
        services:
          web: {{build: ., ports: ["8000:8000"], volumes: ["uploads:/app/uploads", "files:{path}"]}}
          db: {{image: "postgres:17"}}
        volumes: {{uploads: {{}}, files: {{}}}}
    """
    write(tmp_path / "shop", {"Dockerfile": "FROM scratch\n", "compose.yaml": compose})

    init.run([str(tmp_path / "shop"), "--lab"])

    output = capsys.readouterr().out
    assert "volume uploads (efs)" in output
    assert ("web has 2 replicas" in output) is replicates
    assert ("if volume files holds SQLite" in output) is replicates
    assert "if volume uploads" not in output
