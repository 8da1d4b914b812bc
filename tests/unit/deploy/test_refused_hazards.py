"""Without any flag, `cluster deploy` loses no data, exposes nothing, and deploys what the files say."""

import re
import shlex

import pytest

from quorate.deploy.stack_specs import container_of
from quorate.swarm.state.held_services import held_spec

from ...memory_swarm.cluster import IMAGE, service
from .plans import write_plan

STOP_FIRST = {"update_config": {"order": "stop-first"}}
HOST_NETWORK = {"node": {"name": "host", "external": True}}


def printed_consent(result):
    return re.search(r"To deploy anyway, pass (.*)", result.stderr)[1].split()


def database(cluster, version, volume):
    deploy = {**STOP_FIRST, "labels": {"quorate.volumes.pinned": "true"}}
    db = service(version, volumes=[f"{volume}:/var/lib/mysql"], deploy=deploy)
    return cluster.file({"db": db}, volumes={volume: {}})


@pytest.fixture
def cache(cluster):
    """Deploy a service whose image has a `VOLUME`, and return the file of its next version."""
    cluster.swarm.registry.push(IMAGE, volumes=("/var/lib/mysql",))
    first = cluster.deploy(cluster.file({"db": service("1", deploy=STOP_FIRST)}))
    assert first.code == 0 and "warning: shop_db stores /var/lib/mysql" in first.stdout
    return cluster.file({"db": service("2", deploy=STOP_FIRST)})


def test_an_update_does_not_delete_an_anonymous_volume_without_consent(cluster, cache):
    result = cluster.deploy(cache)
    assert (result.code, cluster.running()) == (1, ["db 1"])

    consent = shlex.split(re.search(r"`(--delete-volumes .*?)`", result.stderr)[1])

    assert "list that volume in quorate.volumes.pinned, and pass" in result.stderr
    assert cluster.deploy(database(cluster, "2", "data"), *consent).code == 0


def test_the_remedy_for_an_anonymous_volume_also_names_a_needed_constraint(cluster, cache):
    write_plan(cluster, pin_volumes=False)
    assert "quorate.volumes.pinned, constrain it to one node" in cluster.deploy(cache).stderr


def test_the_printed_rollback_is_not_refused_for_an_anonymous_volume(cluster, cache):
    result = cluster.deploy(cache, "--allow", "anonymous-volume")

    back = cluster.run(*shlex.split(re.search(r"To roll back: quorate (.*)", result.stdout)[1]))

    assert (back.code, cluster.running()) == (0, ["db 1"]) and "[anonymous-volume]" in back.stdout


def test_a_database_does_not_start_on_an_empty_volume_without_consent(cluster):
    assert cluster.deploy(database(cluster, "1", "data")).code == 0
    renamed = database(cluster, "2", "db-data")

    result = cluster.deploy(renamed)

    assert (result.code, cluster.running()) == (1, ["db 1"])
    assert cluster.deploy(renamed, *printed_consent(result)).code == 0
    assert (cluster.deploy("--revision", "1").code, cluster.running()) == (0, ["db 1"])


@pytest.mark.parametrize("written", ["${DB_PASSWORD}", "${DB_PASSWORD:?set it in the env-file}"])
def test_a_missing_password_does_not_become_empty_or_a_word_of_its_message(cluster, monkeypatch, written):
    monkeypatch.delenv("DB_PASSWORD", raising=False)

    result = cluster.deploy(cluster.file({"db": service(environment={"PASSWORD": written})}))

    assert (result.code, cluster.names("service")) == (1, [])
    assert "running database" not in result.output


def test_a_running_services_password_is_not_corrected_in_silence(cluster, monkeypatch):
    monkeypatch.setenv("DB_PASSWORD", "")
    file = cluster.file({"db": service(environment={"PASSWORD": "${DB_PASSWORD:?set it in the env-file}"})})
    assert cluster.deploy(file, "--allow", "variable-unset").code == 0

    result = cluster.deploy(file)

    assert result.code == 1 and "change it in the database first" in result.stderr
    assert cluster.deploy(file, *printed_consent(result)).code == 0
    assert container_of(cluster.swarm.service("shop_db").spec)["Env"] == ["PASSWORD=file"]


def test_a_running_service_does_not_lose_a_variable_that_is_passed_through(cluster, monkeypatch):
    file = cluster.file({"db": service(environment=["DB_PASSWORD", "NEVER_SET"])})
    monkeypatch.setenv("DB_PASSWORD", "hunter2")
    assert cluster.deploy(file).code == 0
    monkeypatch.delenv("DB_PASSWORD")

    result = cluster.deploy(file)

    assert (result.code, printed_consent(result)) == (1, ["--allow", "variable-unset"])
    assert "hunter2" not in result.output and "NEVER_SET" not in result.output


@pytest.mark.parametrize("setting", [{"driver_opts": {"encrypted": "true"}}, {"internal": True}], ids=str)
def test_a_network_that_stays_open_is_not_a_success(cluster, setting):
    services = {"db": service(networks=["back"])}
    assert cluster.deploy(cluster.file(services, networks={"back": {}})).code == 0

    result = cluster.deploy(cluster.file(services, networks={"back": setting}))

    assert (result.code, printed_consent(result)) == (1, ["--allow", "network-immutable"])


@pytest.mark.parametrize(
    ("keys", "code"),
    [
        ({"ports": ["127.0.0.1:8080:80"]}, "port-address-ignored"),
        ({"ports": ["80:80"], "deploy": {"labels": {"quorate.auth": "SITE_LOGIN"}}}, "login-unenforced"),
        ({"security_opt": ["seccomp:profile.json"]}, "ignored-setting"),
        ({"deploy": {"labels": {"qorate.aws-role": "app"}}}, "misspelled-key"),
        ({"deploy": {"labels": {"quorate.drian": "hold"}}}, "invalid-label"),
        ({"restart": "no"}, "restart-ignored"),
    ],
)
def test_a_dropped_protection_needs_its_own_consent_but_its_revision_does_not(cluster, keys, code):
    file = cluster.file({"admin": service(**keys)})

    result = cluster.deploy(file, "--force", "--allow", "local-data")

    assert (result.code, cluster.names("service")) == (1, [])
    assert printed_consent(result) == ["--allow", code]
    assert cluster.deploy(file, "--allow", code).code == 0
    assert cluster.deploy("--revision", "1").code == 0


def test_staging_does_not_answer_to_productions_name_on_a_shared_network(cluster):
    cluster.engine.create_object("network", {"Name": "edge", "Driver": "overlay"})
    edge = {"edge": {"external": True}}
    file = cluster.file({"web": service(networks=["edge"])}, networks=edge)
    assert cluster.deploy(file, stack="production").code == 0

    result = cluster.deploy(file, stack="staging")

    assert (result.code, printed_consent(result)) == (1, ["--allow", "alias-in-use"])
    renamed = cluster.file({"staging-web": service(networks=["edge"])}, networks=edge)
    assert cluster.deploy(renamed, stack="staging").code == 0


def test_one_refusal_names_every_option_that_it_needs(cluster):
    unschedulable = {"placement": {"constraints": ["node.labels.gpu == true"]}}
    file = cluster.file({"web": service(privileged=True, ports=["127.0.0.1:80:80"], deploy=unschedulable)})

    consent = printed_consent(cluster.deploy(file, "--check"))

    assert " ".join(consent) == "--allow ignored-setting --allow port-address-ignored --force"
    assert cluster.deploy(file, "--check", *consent).code == 0


def test_a_route_label_is_accepted_and_only_strict_refuses_a_warning(cluster):
    route = {"labels": {"quorate.host": "shop.example.com", "quorate.port": "80"}}
    assert cluster.deploy(cluster.file({"web": service(deploy=route)}), "--strict").code == 0
    update = cluster.file({"web": service("2", deploy=route)})

    options = [], ["--strict"], ["--strict", "--allow", "only-task-stopped"]

    assert [cluster.deploy(update, "--check", *given).code for given in options] == [0, 1, 0]


@pytest.mark.parametrize(
    ("code", "exit_code"),
    [("local-dta", 2), ("port-in-use", 2), ("leader-outdated", 0), ("readiness-unchecked", 0)],
)
def test_allow_takes_only_present_and_former_hazards(cluster, code, exit_code):
    assert cluster.deploy(cluster.file({"web": service()}), "--check", "--allow", code).code == exit_code


def exporter(cluster, *constraints):
    deploy = {"mode": "global", "placement": {"constraints": constraints}}
    return cluster.file({"exporter": service(networks=["node"], deploy=deploy)}, networks=HOST_NETWORK)


def test_the_host_network_is_refused_although_the_managers_are_drained(cluster):
    result = cluster.deploy(exporter(cluster))

    assert (result.code, printed_consent(result)) == (1, ["--allow", "host-network"])
    assert cluster.deploy(exporter(cluster), "--allow", "host-network").code == 0
    assert cluster.deploy(exporter(cluster, re.search(r"add `(.*?)`", result.stderr)[1])).code == 0
    assert cluster.deploy("--revision", "1", "--strict").code == 0


@pytest.mark.parametrize(
    ("constraint", "is_refused"),
    [
        ("node.labels.quorate.ingress == in", True),
        ("node.labels.quorate.schedulable == true", True),
        ("node.hostname != {manager}", True),
        ("node.hostname == ip-10-0-0-2", False),
        ("node.labels.quorate.pool == general", False),
        ("node.labels.disk == ssd", False),
    ],
)
def test_only_a_lasting_constraint_keeps_the_host_network_off_managers(cluster, constraint, is_refused):
    key, manager = next(iter(cluster.swarm.nodes.items()))
    cluster.swarm.update_node(key, Labels=manager["Spec"]["Labels"] | {"quorate.schedulable": "true"})
    file = exporter(cluster, constraint.format(manager=manager["Description"]["Hostname"]))

    assert ("[host-network" in cluster.deploy(file, "--check").output) == is_refused


@pytest.fixture
def held_database(cluster):
    """Hold a service as a restore does if it has skipped the worker with its volume."""
    assert cluster.deploy(database(cluster, "1", "data")).code == 0
    (db,) = cluster.engine.services()
    cluster.engine.update_service(db, held_spec(db))


@pytest.mark.usefixtures("held_database")
def test_a_held_database_does_not_start_on_an_empty_volume_without_consent(cluster):
    result = cluster.deploy(database(cluster, "1", "db-data"))

    assert result.code == 1 and printed_consent(result) == ["--allow", "volume-replaced"]


@pytest.mark.usefixtures("held_database")
def test_a_deployment_of_its_unchanged_file_releases_a_held_service(cluster):
    assert (cluster.deploy(database(cluster, "1", "data")).code, cluster.running()) == (0, ["db 1"])
