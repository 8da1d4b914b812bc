"""A deployment says where Swarm would not do what the Compose file means."""

import pytest

from quorate.deploy.read import specs as read_specs
from quorate.deploy.stack_specs import container_of, mounts_of

from ...memory_swarm.cluster import IMAGE, service

MIGRATED = {"migrate": {"condition": "service_completed_successfully"}}
SCHEDULED = {"mode": "replicated-job", "labels": {"quorate.job.schedule": "0 3 1 * *"}}


def subjects(result, code):
    found = [finding for finding in result.document["findings"] if finding["code"] == code]
    return sorted(finding["subject"].removeprefix("shop_") for finding in found)


def check(cluster, services, **top):
    return cluster.deploy(cluster.file(services, **top), "--check", "--json")


def test_a_bind_source_on_this_machine_is_a_warning(cluster, monkeypatch):
    monkeypatch.setenv("CONF", "../conf")
    monkeypatch.setenv("LOGS", "/var/log")
    local = {
        "dot": "./conf:/conf:ro",
        "home": "~/conf:/conf",
        "long": {"type": "bind", "source": "conf", "target": "/conf/"},
        "pwd": "${PWD}/conf:/conf",
        "variable": "${CONF:-/etc}:/conf",
    }
    on_nodes = {
        "absolute": "/etc/ssl:/ssl:ro",
        "logs": "$LOGS:/logs",
        "named": "device:/d",
        "anonymous": "/a",
    }
    device = {"driver_opts": {"type": "none", "o": "bind", "device": "${PWD}/data"}}
    marked = {"labels": {"quorate.volumes.disposable": "true"}}
    services = {name: service(volumes=[mount], deploy=marked) for name, mount in (local | on_nodes).items()}
    result = check(cluster, services, volumes={"device": device})
    assert (result.code, subjects(result, "local-bind")) == (0, ["device", *local])


def test_a_later_file_can_replace_a_local_bind(cluster):
    files = [cluster.file({"web": service(volumes=[mount])}) for mount in ("./conf:/conf", "/etc/conf:/conf")]
    assert subjects(cluster.deploy(*files, "--check", "--json"), "local-bind") == []


def test_a_port_with_a_host_address_is_a_hazard_and_dockers_log_line_is_hidden(cluster):
    ports = {
        "a": "127.0.0.1:81:80",
        "b": "[::1]:82:80/udp",
        "c": "10.0.0.5::80",
        "d": "0.0.0.0:84:80",
        "e": "85:80",
    }
    result = check(cluster, {name: service(ports=[port]) for name, port in ports.items()})
    assert subjects(result, "port-address-ignored") == ["a", "b", "c"]
    assert "level=" not in result.output and "IP-address" not in result.output


def test_restart_is_reported_only_where_swarm_would_restart_against_it(cluster):
    services = {name: service(restart=name) for name in ("no", "always", "unless-stopped", "on-failure")}
    services |= {
        "migrate": service(restart="no"),
        "web": service(depends_on=MIGRATED),
        "policy": service(restart="no", deploy={"restart_policy": {"condition": "none"}}),
        "scheduled": service(restart="no", deploy=SCHEDULED),
    }
    found = check(cluster, services).document["findings"]
    assert [(f["code"], f["subject"]) for f in found if f["code"] != "check-skipped"] == [
        ("restart-ignored", "shop_no")
    ]


@pytest.mark.parametrize("dropped", [True, False])
def test_a_subpath_is_a_hazard_if_the_docker_cli_drops_it(cluster, monkeypatch, dropped):
    convert = read_specs.convert

    def like_another_cli(*arguments, **options):
        specs = convert(*arguments, **options)
        mounts_of(specs.services["shop_web"])[0]["VolumeOptions"]["Subpath"] = "" if dropped else "public"
        return specs

    monkeypatch.setattr(read_specs, "convert", like_another_cli)
    mount = {"type": "volume", "source": "files", "target": "/www", "volume": {"subpath": "public"}}
    result = check(cluster, {"web": service(volumes=[mount])}, volumes={"files": {}})
    assert subjects(result, "subpath-ignored") == ["web"] * dropped


def test_a_name_that_another_stack_uses_on_a_shared_network_is_a_hazard(cluster):
    cluster.engine.create_object("network", {"Name": "edge", "Driver": "overlay"})
    edge = {"networks": {"edge": {"external": True}}}
    production = cluster.file({"web": service(networks=["edge"]), "db": service()}, **edge)
    cluster.deploy(production, stack="production")
    assert subjects(cluster.deploy(production, "--check", "--json", stack="production"), "alias-in-use") == []

    services = {
        "web": service(networks=["edge"]),
        "api": service(networks={"edge": {"aliases": ["WEB"]}}),
        "db": service(networks=["edge"]),
    }
    assert subjects(check(cluster, services, **edge), "alias-in-use") == ["api", "web"]


def test_an_update_that_stops_the_only_task_is_a_hazard_unless_the_file_sets_the_order(cluster):
    def services(version):
        orders = {order: {"update_config": {"order": order}} for order in ("start-first", "stop-first")}
        settings = {"single": {}, "pair": {"replicas": 2}, **orders}
        for count in (0, 1, 2):
            settings[f"batch{count}"] = {"replicas": 2, "update_config": {"parallelism": count}}
        return {"same": service()} | {name: service(version, deploy=own) for name, own in settings.items()}

    first = cluster.deploy(cluster.file(services("1")), "--json")
    assert subjects(first, "only-task-stopped") == []
    assert subjects(check(cluster, services("2")), "only-task-stopped") == ["batch0", "batch2", "single"]


def test_start_first_is_not_advised_if_two_tasks_would_write_to_one_host_path(cluster):
    def services(version):
        mounts = {"db": "/mnt/db:/data", "web": "/mnt/site:/www:ro"}
        return {name: service(version, volumes=[mount]) for name, mount in mounts.items()}

    cluster.deploy(cluster.file(services("1")), "--allow", "local-data")
    findings = check(cluster, services("2")).document["findings"]
    assert [found["subject"] for found in findings if "start-first" in found["remedy"]] == ["shop_web"]


def test_an_image_that_the_registry_lacks_is_a_hazard_also_for_a_scheduled_job(cluster):
    cluster.swarm.registry.missing.add(f"{IMAGE}-typo")
    cluster.swarm.registry.push(f"{IMAGE}-private", private=True)
    typo, private = ({"image": f"{IMAGE}-{suffix}"} for suffix in ("typo", "private"))
    services = {"web": service(**typo), "job": service(deploy=SCHEDULED, **typo), "own": service(**private)}

    result = check(cluster, services | {"found": service()})

    assert (subjects(result, "image-missing"), subjects(result, "image-unchecked")) == (
        ["job", "web"],
        ["own"],
    )
    assert "Each node will access" not in result.output and "versions of the image" not in result.output


def test_a_failed_digest_lookup_keeps_all_tasks_and_repeats_no_migration(cluster):
    file = cluster.file({"migrate": service("1", "true"), "web": service(depends_on=MIGRATED)})
    cluster.deploy(file)
    template = cluster.swarm.service("shop_web").spec["TaskTemplate"]
    cluster.swarm.registry.error = (429, "toomanyrequests")

    result = cluster.deploy(file, "--json", "--allow", "image-digest-kept")

    assert result.code == 0
    assert [change["action"] for change in result.document["changes"]] == ["unchanged"] * 2
    assert (cluster.runs("shop_migrate"), cluster.runs("shop_web")) == (["1 complete"], ["1 running"])
    assert cluster.swarm.service("shop_web").spec["TaskTemplate"] == template
    assert subjects(result, "image-digest-kept") == ["migrate", "web"]


def test_a_failed_lookup_of_another_tag_does_not_keep_the_old_image(cluster):
    cluster.deploy(cluster.file({"web": service()}))
    cluster.swarm.registry.error = (429, "toomanyrequests")
    cluster.deploy(cluster.file({"web": service(image=f"{IMAGE}.1")}))
    assert container_of(cluster.swarm.service("shop_web").spec)["Image"] == f"{IMAGE}.1"


def test_a_service_whose_tasks_would_be_replaced_is_not_called_unchanged(cluster, monkeypatch):
    file, convert = cluster.file({"web": service()}), read_specs.convert
    cluster.deploy(file)

    def like_a_newer_cli(*arguments, **options):
        specs = convert(*arguments, **options)
        container_of(specs.services["shop_web"])["OomScoreAdj"] = 5
        return specs

    monkeypatch.setattr(read_specs, "convert", like_a_newer_cli)
    (change,) = cluster.deploy(file, "--check", "--json").document["changes"]
    assert change["action"] == "update"


@pytest.mark.parametrize("label", ["quorate.source: ssm:/a", "quorate.source = ssm:/a", "Quorate.sources=a"])
def test_a_mistyped_source_label_is_a_hazard(cluster, tmp_path, label):
    (tmp_path / "password").write_text("development")
    secrets = {"db": {"file": "password", "labels": [label]}, "ok": {"file": "password", "labels": ["a=b"]}}
    result = check(cluster, {"web": service(secrets=list(secrets))}, secrets=secrets)
    assert (result.code, subjects(result, "secret-label")) == (1, ["db"])


def test_a_mount_that_no_node_accepts_is_refused(cluster):
    volumes = {
        "driverless": {"driver_opts": {"size": 20}},
        "incomplete": {"driver_opts": {"type": "nfs"}},
        "plugin": {"driver": "rexray/ebs"},
        "typo": {"driver": "quorate_ebs", "driver_opts": {"size": 20}},
        "memory": {"driver_opts": {"type": "tmpfs", "device": "tmpfs", "o": "size=1m"}},
    }
    services = {name: service(volumes=[f"{name}:/data"], deploy=SCHEDULED) for name in volumes}
    services["target"] = service(volumes=[{"type": "tmpfs", "target": "cache"}])

    result = check(cluster, services, volumes=volumes)

    assert result.code == 1 and "Set `driver: quorate-ebs`" in result.stderr
    assert subjects(result, "unusable-mount") == ["driverless", "incomplete", "plugin", "target", "typo"]


@pytest.mark.parametrize(
    ("script", "unhealthy"),
    [("trap 'exit 0' TERM; sleep 9999", True), ("sleep 9999", True), ("exit 0", False)],
)
def test_a_task_that_its_health_check_stopped_is_reported_with_the_probes_output(cluster, script, unhealthy):
    probe = {"test": "echo the database is unreachable; exit 1", "interval": "1s", "retries": 2}
    result = cluster.deploy(cluster.file({"web": service(script=script, healthcheck=probe)}))
    error = result.stderr.splitlines()[-1]
    assert result.code == 1
    assert ["unhealthy" in error, "the database is unreachable" in error] == [unhealthy] * 2


def test_a_job_that_is_recreated_is_not_called_unchanged(cluster):
    file = cluster.file({"job": service(script="true", deploy={"mode": "replicated-job"})})
    cluster.deploy(file)
    assert "shop_job is unchanged: it is a job, so it runs again" in cluster.deploy(file, "--check").stdout

    (task,) = cluster.swarm.tasks  # as 0.2.0 ran it
    task.template = task.template | {"Resources": {"Reservations": {"MemoryBytes": 2**20}}}
    output = cluster.deploy(file, "--check").stdout
    assert "is recreated" in output and "unchanged" not in output
