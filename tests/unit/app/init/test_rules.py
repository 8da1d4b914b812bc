"""The rules by which `init` chooses storage and replicas."""

import pytest

from quorate.app.init.decide import decide
from quorate.app.init.decisions import Target
from quorate.app.init.summary import describe
from quorate.app.init.warnings import decision_warnings

from ..projects import write

TARGET = Target("shop-prod", "us-east-1", zones=3, efs=True, without_rds="")
DB = {"image": "postgres:17", "environment": {"POSTGRES_PASSWORD": "x"}}
READY = {"image": "vendor/app"}
BUILT = {"build": {"context": "/absent", "dockerfile_inline": "FROM python"}}
PHP = {"build": {"context": "/absent", "dockerfile_inline": "FROM php:8-fpm"}}
NGINX = {"image": "nginx:1.27", "depends_on": {"app": {}}}


def at(service, target, **options):
    return service | {"volumes": [{"type": "volume", "source": "v", "target": target, **options}]}


def decided(root, services, *, agrees=False, route=("web", 80)):
    model = {"services": services, "volumes": {"v": {}, "photos-config": {}}}
    return decide(root, model, TARGET, lambda _: None, route, choose_remedy=lambda _: agrees)


def said(decisions):
    return "\n".join([*describe(decisions, TARGET), *decision_warnings(decisions, TARGET)])


def replicated(decisions):
    return {name for name, service in decisions.services.items() if service.replicas}


STORAGE = {
    "ready-made uploads": ({"web": at(READY, "/uploads")}, "efs", "If it can run twice"),
    "storage beside a server": ({"web": at(READY, "/storage"), "db": DB}, "efs", "holds SQLite"),
    "storage alone": ({"web": at(READY, "/storage")}, "durable", "nothing shows"),
    "ready-made data": ({"web": at(READY, "/data"), "db": DB}, "durable", "nothing shows"),
    "shared": ({"web": at(READY, "/papers"), "cron": at(READY, "/papers"), "db": DB}, "efs", "holds SQLite"),
    "backed up": ({"web": at(READY, "/data"), "cron": at(READY, "/backup")}, "pinned", "cron at /backup"),
    "dumps": ({"web": at(READY, "/backups"), "db": at(DB, "/backups")}, "efs", "v (efs)"),
    "private": ({"web": BUILT, "cron": at(BUILT, "/uploads")}, "durable", "its volume: cron"),
    "index": ({"web": at(BUILT, "/app/index"), "db": DB}, "durable", "a search index"),
    "search server": (
        {"web": at(BUILT, "/a"), "solr": at({"image": "solr:9"}, "/var/solr"), "db": DB},
        "pinned",
        "web at /a",
    ),
    "packages": ({"web": at(READY, "/public/node_modules"), "db": DB}, "durable", "installed packages"),
    "possible packages": ({"web": at(BUILT, "/app/vendor"), "db": DB}, "durable", "installed packages"),
    "socket by path": (
        {"web": at(NGINX, "/run/app"), "app": at(BUILT, "/run/app"), "db": DB},
        "pinned",
        "TCP",
    ),
    "socket in tmp": ({"web": at(NGINX, "/app/tmp"), "app": at(BUILT, "/app/tmp")}, "pinned", "TCP"),
    "socket by setting": (
        {"web": at(NGINX, "/a"), "app": at(BUILT, "/a") | {"command": ["-b", "/a/b.sock"]}, "db": DB},
        "pinned",
        "TCP",
    ),
}


@pytest.mark.parametrize(("services", "storage", "reason"), STORAGE.values(), ids=STORAGE)
def test_only_plain_files_go_on_efs(tmp_path, services, storage, reason):
    decisions = decided(tmp_path, services)
    assert decisions.storage["v"] == storage
    assert reason in said(decisions)


def test_a_volume_named_after_a_ready_made_application_is_no_evidence(tmp_path):
    services = {"web": at(READY, "/config", source="photos-config")}
    assert decided(tmp_path, services).storage == {"photos-config": "durable"}


def test_a_built_image_uses_its_own_packages(tmp_path):
    decisions = decided(tmp_path, {"web": at(BUILT, "/lib/site-packages")})
    assert decisions.services["web"].drop_mounts == ["/lib/site-packages"]
    assert not decisions.storage


def test_a_shared_database_directory_is_pinned_until_the_user_drops_the_mount(tmp_path):
    services = {"web": at(BUILT, "/source", read_only=True), "db": at(DB, "/var/lib/postgresql/data")}
    declined = decided(tmp_path, services)
    assert declined.storage == {"v": "pinned"}
    assert "`x-quorate: {drop_mounts: [/source]}` on web" in said(declined)
    agreed = decided(tmp_path, services, agrees=True)
    assert agreed.databases == {"db": 17} and not agreed.pins


@pytest.mark.parametrize(("path", "storage"), [("/data", "efs"), ("/sqlite", "pinned"), ("/run", "pinned")])
def test_efs_is_offered_only_for_unknown_files(tmp_path, path, storage):
    services = {"web": at(READY, path), "cron": at(READY, path)}
    assert decided(tmp_path, services, agrees=True).storage == {"v": storage}


@pytest.mark.parametrize(
    ("name", "is_volume"),
    [
        ("absent", True),
        ("empty", True),
        ("full", False),
        ("a.yml", False),
        ("Caddyfile", False),
        ("dist", False),
    ],
)
def test_an_empty_or_absent_directory_becomes_a_volume(tmp_path, name, is_volume):
    write(tmp_path, {"empty/.gitkeep": "", "full/a": "a"})
    web = at(READY, f"/srv/{name}", type="bind", source=str(tmp_path / name))
    assert bool(decided(tmp_path, {"web": web}).storage) is is_volume


REPLICAS = {
    "built": ({"web": BUILT}, {"web"}, "To decline, set `replicas: 1`"),
    "ready-made": ({"web": READY}, {"web"}, "a cookie keeps"),
    "ready-made with files": ({"web": at(READY, "/uploads")}, set(), "each release interrupts"),
    "ready-made with a database": ({"web": READY, "db": DB}, set(), "web has no volume"),
    "behind nginx": (
        {"web": at(NGINX, "/media"), "app": at(BUILT, "/media")},
        {"web", "app"},
        "`healthcheck`",
    ),
    "ready-made behind nginx": ({"web": NGINX, "app": at(READY, "/media")}, {"web"}, "if it changes app"),
    "file sessions": (
        {"web": NGINX, "app": BUILT | {"environment": {"SESSION_DRIVER": "file"}}},
        {"web"},
        "SESSION_DRIVER",
    ),
    "PHP's sessions": ({"web": NGINX, "app": PHP}, {"web"}, "session.save_handler"),
    "shared sessions": (
        {"web": NGINX, "app": PHP | {"environment": {"SESSION_DRIVER": "redis"}}},
        {"web", "app"},
        "behind web",
    ),
    "routed PHP": ({"web": PHP}, {"web"}, "a cookie keeps"),
}


@pytest.mark.parametrize(("services", "expected", "text"), REPLICAS.values(), ids=REPLICAS)
def test_the_site_is_replicated_where_it_can_run_twice(tmp_path, services, expected, text):
    decisions = decided(tmp_path, services)
    assert replicated(decisions) == expected
    assert {name for name, service in decisions.services.items() if service.sticky} == expected & {"web"}
    assert text in said(decisions)


def test_a_worker_that_the_proxy_only_waits_for_is_not_replicated(tmp_path):
    write(tmp_path, {"Dockerfile": "FROM nginx", "site.conf": "# server beat:1;\nproxy_pass http://app:80;"})
    web = {"build": {"context": str(tmp_path)}, "depends_on": {"app": {}, "beat": {}}}
    assert replicated(decided(tmp_path, {"web": web, "app": BUILT, "beat": BUILT})) == {"web", "app"}


@pytest.mark.parametrize(("url", "is_left_out"), [("", True), ("https://tls/api", False)])
def test_a_bypassed_tls_proxy_is_left_out_unless_it_is_called(tmp_path, url, is_left_out):
    proxy = {"image": "caddy", "command": ["--to", "web:80"], "ports": [{"target": 443}]}
    decisions = decided(tmp_path, {"web": READY | {"environment": {"URL": url}}, "tls": at(proxy, "/data")})
    assert decisions.services["tls"].left_out is is_left_out
    assert ("v" in decisions.storage) is not is_left_out
    assert ("make tls public instead" in said(decisions)) is is_left_out


@pytest.mark.parametrize("keys", [{"ports": [{"target": 5678}]}, {"expose": ["5679"]}])
def test_an_unusual_port_is_still_suggested(tmp_path, keys):
    assert "`--public web:567" in said(decided(tmp_path, {"web": READY | keys}, route=None))


def test_a_route_beside_a_possible_gateway_names_the_alternative(tmp_path):
    flower = READY | {"ports": [{"target": 5555}], "depends_on": {"web": {}}}
    decisions = decided(tmp_path, {"web": BUILT | {"ports": [{"target": 80}]}, "flower": flower}, route=None)
    assert decisions.public == ("web",)
    assert "`--public flower:5555`" in said(decisions)


DASHBOARD = at(READY, "/var/lib/dashboard")
NOT_PLAIN = {
    "read by an archiver": (DASHBOARD, at({"image": "archiver"}, "/source", read_only=True)),
    "read by a built archiver": (DASHBOARD, at(BUILT, "/source", read_only=True)),
    "restored by an archiver": (DASHBOARD, at({"image": "archiver"}, "/backup/files")),
    "written by a replicator": (DASHBOARD, at({"image": "litestream"}, "/data")),
    "written by a built archiver": (DASHBOARD, at(BUILT, "/source")),
    "a proxy's unexplained mount": (at(NGINX, "/shared"), at(BUILT, "/shared")),
    "built, beside another's server": (at(BUILT, "/pb_data"), READY | {"depends_on": {"db": {}}}),
    "storage, beside another's server": (at(READY, "/storage"), BUILT | {"environment": {"DB_HOST": "db"}}),
    "an unknown image's MySQL": (at(READY, "/var/lib/mysql"), at(BUILT, "/a")),
    "SQL Server": (at(READY, "/var/opt/mssql"), at(BUILT, "/a")),
    "a server's argument": (at({"image": "minio", "command": ["server", "/export"]}, "/export"), BUILT),
    "a proxy's view of tmp": (at(NGINX, "/app/tmp"), at(BUILT, "/app/tmp")),
    "a proxy's view of run": (at(NGINX, "/app/run"), at(BUILT, "/app/run")),
}


@pytest.mark.parametrize(("web", "app"), NOT_PLAIN.values(), ids=NOT_PLAIN)
def test_a_database_server_nearby_does_not_make_every_volume_plain(tmp_path, web, app):
    assert decided(tmp_path, {"web": web, "app": app, "db": DB}).storage["v"] != "efs"


@pytest.mark.parametrize("reader", [NGINX, READY])
def test_a_proxy_or_the_same_image_shares_files_by_reading_them(tmp_path, reader):
    services = {"web": at(reader, "/html", read_only=True), "app": at(READY, "/html"), "db": DB}
    assert decided(tmp_path, services).storage["v"] == "efs"


@pytest.mark.parametrize("is_built", [True, False])
@pytest.mark.parametrize("source", ["deploy/sites", "deploy/sites/default"])
def test_a_socket_is_found_in_a_proxys_configuration_of_any_name(tmp_path, source, is_built):
    dockerfile = f"FROM nginx\nCOPY --chmod=644 {source} /etc/nginx/sites\n"
    write(tmp_path, {"deploy/sites/default": "proxy_pass http://unix:/shared/app;", "Dockerfile": dockerfile})
    web = at(NGINX, "/shared")
    if is_built:
        web["build"] = {"context": str(tmp_path)}
    else:
        web["volumes"].append(
            {"type": "bind", "source": str(tmp_path / source), "target": "/etc/nginx/sites"}
        )
    assert decided(tmp_path, {"web": web, "app": at(BUILT, "/shared"), "db": DB}).contents["v"] == "a socket"


@pytest.mark.parametrize(
    "other",
    [
        BUILT | {"command": ["npm", "ci"]},
        {"build": {"context": "/absent", "dockerfile_inline": "FROM nginx"}},
    ],
)
def test_packages_that_one_service_provides_for_another_keep_their_volume(tmp_path, other):
    services = {"web": at(BUILT, "/app/node_modules"), "other": at(other, "/app/node_modules")}
    assert decided(tmp_path, services).storage == {"v": "pinned"}


@pytest.mark.parametrize(("path", "storage"), [("/data", "efs"), ("/sqlite", "pinned"), ("/index", "pinned")])
def test_the_users_own_replicas_put_no_database_on_efs(tmp_path, path, storage):
    assert decided(tmp_path, {"web": at(READY, path) | {"scale": 2}}).storage == {"v": storage}


def test_an_image_that_needs_its_source_mounted_keeps_its_packages(tmp_path):
    write(tmp_path, {"Dockerfile": "FROM ruby"})
    web = at({"build": {"context": str(tmp_path)}}, "/usr/local/bundle")
    web["volumes"].append({"type": "bind", "source": str(tmp_path), "target": "/app"})
    assert decided(tmp_path, {"web": web}).storage == {"v": "durable"}


@pytest.mark.parametrize("directive", ["root /srv/shop/web;", "alias /srv/shop;", "root * /srv/shop"])
def test_a_directory_that_a_proxy_serves_has_plain_files(tmp_path, directive):
    write(tmp_path, {"Dockerfile": "FROM nginx", "site.conf": directive})
    web = at({"build": {"context": str(tmp_path)}}, "/srv/shop")
    app = at(READY, "/srv/shop") | {"depends_on": {"db": {}}}
    assert decided(tmp_path, {"web": web, "app": app, "db": DB}).storage["v"] == "efs"
