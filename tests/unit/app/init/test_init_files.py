"""Which files, routes and mounts `quorate init` chooses in repositories of common shapes."""

import io
import subprocess
from pathlib import Path

import pytest

from quorate.app.application import find_application
from quorate.app.init.decide import decide
from quorate.app.init.decisions import Target
from quorate.app.init.image_contents import image_contains
from quorate.app.init.selection import select_files
from quorate.app.variables.resolve import resolve
from quorate.app.variables.store import StoredVariables
from quorate.cli import init
from quorate.errors import Failed, UsageError

from ....sampling import sampled
from ..projects import write

DOMAIN = "--domain=example.com"
LAYERS = {
    "compose.yaml": "services: {app: {build: ., environment: {DEBUG: 'true'}}, j: {image: a, profiles: [a]}}",
    "compose.prod.yaml": "services: {app: {environment: {DEBUG: 'false'}}}",
}


@pytest.fixture
def run(tmp_path, monkeypatch, capsys, real_compose):
    def run_init(files, *options):
        write(Path(), files)
        assert init.run([".", "--region=us-east-1", "--zones=use1-az1", *options]) == 0
        return "".join(capsys.readouterr())

    (tmp_path / "2048.example").mkdir()
    monkeypatch.chdir(tmp_path / "2048.example")
    return run_init


def deployed(**stored):
    return resolve(find_application(), StoredVariables(stored), Path.cwd().parent / "private").model[
        "services"
    ]


def test_the_files_and_profiles_of_dotenv_are_recorded(run):
    run({**LAYERS, ".env": "COMPOSE_FILE=compose.yaml:compose.prod.yaml\nCOMPOSE_PROFILES=a"})
    services = deployed(OTHER="1")
    assert services["app"]["environment"] == {"DEBUG": "false"} and "j" in services


def test_a_production_file_is_named_or_asked_about(run, monkeypatch):
    assert "`-f compose.yaml -f compose.prod.yaml`" in run(LAYERS, DOMAIN, "--check")
    terminal = io.StringIO("9\n2\n")
    terminal.isatty = lambda: True
    monkeypatch.setattr("sys.stdin", terminal)
    assert "files: compose.yaml, compose.prod.yaml" in run({}, DOMAIN)
    with pytest.raises(Failed, match="other Compose files"):
        run({}, DOMAIN, "-f", "compose.yaml")
    with pytest.raises(UsageError, match=r"has compose\.prod\.yaml, compose\.yaml"):
        run({}, DOMAIN, "-f", "prod.yaml")


@pytest.mark.parametrize("name", ["compose.deploy.yml", "deploy-compose.yml", "compose.release.yaml"])
def test_a_file_named_for_deployment_counts_as_a_production_file(tmp_path, name):
    write(tmp_path, {"compose.yml": "", name: "", "compose.products.yml": ""})
    assert f"and not {name}." in select_files(tmp_path).warning


def test_a_syntax_error_names_its_file(run):
    with pytest.raises(UsageError, match=r"b\.yaml is not valid YAML: line 2"):
        run({**LAYERS, "b.yaml": "services:\n\tapp: {}"}, DOMAIN, "-f", "compose.yaml", "-f", "b.yaml")


@pytest.mark.slow
def test_stored_variables_replace_dotenv_for_a_file_in_a_subdirectory(run):
    compose = "services: {app: {build: .., env_file: ../.env, command: $KEY}}"
    run({"ops/stack.yml": compose, ".env": "KEY=laptop"}, "-f", "ops/stack.yml")
    app = deployed(KEY="stored")["app"]
    assert (app["environment"], app["command"]) == ({"KEY": "stored"}, ["stored"])
    assert app["build"]["context"] == str(Path.cwd())


def test_a_dockerfile_alone_gets_a_compose_file(run):
    output = run({"Dockerfile": "FROM a\nARG PORT=4000\nEXPOSE $PORT/tcp\nVOLUME /data"}, DOMAIN)
    web = deployed(KEY="stored")["web"]
    assert web["deploy"]["labels"] == {
        "quorate.compress": "assets",
        "quorate.port": "4000",
    }
    assert web["environment"] == {"KEY": "stored"}
    assert web["volumes"][0]["source"] == "web-data" and "each release interrupts the site" in output


def test_a_standalone_next_server_listens_on_every_network_unless_its_author_chose(run):
    dockerfile = "FROM a\nCOPY --from=builder /app/.next/standalone ./\n# Set HOSTNAME if needed.\n"
    compose = "services: {a: {build: .}, b: {build: ., environment: {HOSTNAME: '::'}}, c: {build: c}}"
    files = {"Dockerfile": dockerfile, "c/Dockerfile": dockerfile + "CMD HOSTNAME=:: node server.js"}
    assert "a gets HOSTNAME=0.0.0.0" in run({"compose.yaml": compose, **files}, DOMAIN)
    found = {name: service.get("environment", {}).get("HOSTNAME") for name, service in deployed().items()}
    assert found == {"a": "0.0.0.0", "b": "::", "c": None}


def test_images_alone_need_an_application_option(run):
    files = {"compose.yaml": "services: {web: {image: busybox, ports: ['80:8000']}}"}
    assert "builds no image" in run(files, DOMAIN, "--check")
    for value in ("wbe:80", "web", "web:65536"):
        with pytest.raises(UsageError, match="invalid --public"):
            run({}, DOMAIN, "--public", value)
    assert "on port 9000" in run({}, DOMAIN, "--public=web:9000")
    with pytest.raises(Failed, match="does not route to port 80"):
        run({}, DOMAIN, "--public=web:80")


@pytest.mark.parametrize(
    "setting", sampled(["image: 'web:${TAG:?}', ports: ['80:${PORT}']", "env_file: [.env, a/b.env]"], every=2)
)
def test_missing_values_prevent_neither_a_plain_project_nor_an_application(run, setting):
    files = {"compose.yaml": f"services: {{web: {{build: ., {setting}}}}}"}
    assert "would create Pulumi.yaml" in run(files, "--check")
    assert "no service is public" in run({}, DOMAIN, "-f", "compose.yaml")
    assert not Path(".env").exists() and not Path("a").exists()


def test_a_plain_project_needs_no_compose_plugin(run, monkeypatch):
    assert "would create Pulumi.yaml" in run(LAYERS, "--check", "--no-application")
    monkeypatch.setenv("PATH", "")
    output = run({})
    assert "created Pulumi.yaml" in output and "Install Docker Compose" in output


def test_an_ignore_file_or_dotenv_in_utf_16_is_refused_by_name(run):
    Path(".dockerignore").write_text("*.log", "utf-16")
    with pytest.raises(UsageError, match=r"\.dockerignore is not UTF-8"):
        run(LAYERS, DOMAIN)
    assert Path(".dockerignore").read_text("utf-16") == "*.log"
    assert not Path("compose.quorate.yaml").exists()

    Path(".dockerignore").write_text("*.log")
    run(LAYERS, DOMAIN)
    Path(".env").write_text("A=1", "utf-16")
    with pytest.raises(UsageError, match=r"\.env' is not UTF-8"):
        deployed()


def decisions(root, **services):
    return decide(root, {"services": services}, Target("a", "b"), lambda _ports: None)


@pytest.mark.parametrize(
    ("other", "public"),
    [
        ({"ports": [{"target": 443, "published": "443"}]}, ()),
        ({"ports": [{"target": 8080}], "depends_on": {"app": {}}}, ("app",)),
        ({"ports": [{"target": 8080}], "image": "darthsim/imgproxy"}, ("app",)),
        ({"ports": [{"target": 4180}], "image": "bitnami/oauth2-proxy"}, ()),
        ({"ports": [{"target": 80, "published": "8080"}], "image": "nginx"}, ()),
        ({"ports": [{"target": 80, "published": "8080"}], "image": "adminer"}, ("app",)),
    ],
)
def test_no_route_bypasses_a_proxy(tmp_path, other, public):
    assert decisions(tmp_path, app={"build": {}, "ports": [{"target": 5173}]}, other=other).public == public


def mounting(root, folder, **options):
    write(root, {"Dockerfile": "FROM a\nCOPY . /app"})
    mount = {"type": "bind", "source": str(root / folder), "target": f"/app/{folder}", **options}
    return {"build": {"context": str(root)}, "volumes": [mount]}


@pytest.mark.parametrize(
    ("files", "data"),
    sampled(
        [
            ({"site/media/.gitignore": "*\n!.gitignore", "site/media/a.jpg": "a"}, ["media"]),
            ({".gitignore": "site/media/*  \r\n"}, ["media"]),
            ({"site/public/uploads/.keep": "", "site/tmp/storage/.keep": ""}, ["public/uploads"]),
            ({"site/.gitignore": "media/*\n!media/default.jpg", "site/media/default.jpg": "a"}, ["media"]),
            ({"site/.gitignore": "**/media/\n/data/\npublic/uploads/"}, ["data", "media", "public/uploads"]),
            (
                {"site/uploads/a.jpg": "a", "site/files/README.md": "a", "site/media/logo.png": "a"},
                ["files", "uploads"],
            ),
            (
                {
                    "site/data/uploads/.keep": "",
                    "compose.yaml": "services: {a: {image: mysql, volumes: [./site/data/db:/db]}}",
                },
                ["data/uploads"],
            ),
            (
                {
                    "site/data/.keep": "",
                    "compose.yaml": "services: {a: {image: nginx, volumes: [./site/data:/data]}}",
                },
                ["data"],
            ),
            ({"site/pages/uploads/index.vue": "a"}, []),
            ({"site/media/models.py": "a", "site/node_modules/a/data/.keep": ""}, []),
        ],
        every=4,
    ),
)
def test_data_in_a_dropped_mount_gets_one_volume_for_all_its_users(tmp_path, files, data):
    write(tmp_path, {"site/main.py": "a", **files})
    if ".gitignore" in files:
        subprocess.run(["git", "init", "--quiet", tmp_path], check=True)
    found = decisions(
        tmp_path, app=mounting(tmp_path, "site"), reader=mounting(tmp_path, "site", read_only=True)
    )
    app, reader = found.services.values()
    assert app.drop_mounts == app.loses_writes == ["/app/site"] and not reader.loses_writes
    assert list(app.volumes) == reader.read_only == [f"/app/site/{path}" for path in data]
    assert app.volumes == reader.volumes


def test_a_mount_without_source_is_data_whatever_its_name(tmp_path):
    write(tmp_path, {"invoices/.keep": ""})
    app = decisions(tmp_path, app=mounting(tmp_path, "invoices")).services["app"]
    assert (app.drop_mounts, list(app.volumes)) == ([], ["/app/invoices"])


@pytest.mark.parametrize("pattern", ["config/*", "config/**", "**/*.json", "config/prod.json"])
def test_a_mount_stays_if_the_image_omits_one_of_its_files(tmp_path, pattern):
    write(tmp_path, {"config/prod.json": "{}", "config/a.ini": "a", ".dockerignore": pattern})
    assert decisions(tmp_path, app=mounting(tmp_path, "config", read_only=True)).services == {}


@pytest.mark.parametrize(
    "dockerfile",
    [
        "FROM a\nWORKDIR '/app'\nCOPY .env* ./",
        "ARG D=/app\nFROM a\nARG D\nWORKDIR $D\nCOPY * ./",
        "FROM a\nWORKDIR ${D:-/app}\nCOPY --exclude=*.md . .",
        'FROM a\nRUN echo $((1<<4)) <<<"yes"\nCOPY . \\\n\n /app',
        "FROM a\nENV A=a\n" + "ENV A=$A$A\n" * 60 + f"COPY {'a' * 300} . /app/",
        "FROM a \nRUN <<EOF \ntrue \nEOF \nCOPY . /app ",
        "# Comment\rFROM a\rCOPY . \\\r /app\r",
    ],
    ids=range(7),
)
def test_the_dockerfile_reader_follows_common_forms(tmp_path, dockerfile):
    write(tmp_path, {"dockerfile": dockerfile, ".env": "A=1", ".dockerignore": "[z-a]"})
    assert image_contains({"context": str(tmp_path)}, tmp_path / ".env", "/app/.env")
