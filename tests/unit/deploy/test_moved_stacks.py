"""The check names what a stack from another swarm would miss, with lines that work when they are pasted."""

import json
import re
from dataclasses import replace

import pytest
import yaml

from quorate.contract.items import PLAN_ITEM
from quorate.contract.plan import Plan
from quorate.settings.schema.ingress import ListenerKeys

from ...memory_swarm.cluster import service
from ...memory_swarm.site import HTTPS

WEB = replace(HTTPS, port=80, protocol="tcp", target=80)
GLOBAL = {"mode": "global"}


def write_plan(cluster, **keys):
    names = dict.fromkeys(("launch_hook", "termination_hook", "token_parameter", "token_key"), "name")
    plan = Plan(cluster="memory", survive="none", zones=(), slots=(), pools=(), **names, **keys)
    cluster.table.write(PLAN_ITEM, document=json.dumps(plan.to_json()))


def remedies(cluster, services, code):
    result = cluster.deploy(cluster.file(services), "--check", "--strict", "--json")
    assert result.code == 0, result.output
    found = (finding for finding in result.document["findings"] if finding["code"] == code)
    return {finding["subject"].removeprefix("shop_"): finding["remedy"] for finding in found}


def pasted(remedy):
    return yaml.safe_load(re.search("`([^`]+)`", remedy)[1])


def cronjob(schedule, **deploy):
    labels = {"swarm.cronjob.enable": "true", "swarm.cronjob.schedule": schedule}
    return service(deploy={"restart_policy": {"condition": "none"}, "labels": labels, **deploy})


def test_a_port_without_a_listener_gets_one_that_opens_only_web_ports_to_the_internet(cluster):
    write_plan(cluster, listeners=(WEB,))
    ports = {"served": "80:80", "tls": "443:443", "db": "5432:5432", "dns": "53:53/udp"}

    found = remedies(
        cluster, {name: service(ports=[port]) for name, port in ports.items()}, "port-unreachable"
    )

    listeners = {name: ListenerKeys.model_validate(*pasted(remedy)) for name, remedy in found.items()}
    assert {name: (keys.port, keys.protocol, keys.sources) for name, keys in listeners.items()} == {
        "tls": (443, "tcp", ("internet",)),
        "db": (5432, "tcp", ("vpc",)),
        "dns": (53, "udp", ("vpc",)),
    }
    assert listeners["tls"].health.port == 443


def test_a_listener_keeps_the_default_check_beside_a_health_service(cluster):
    services = {"proxy": service(ports=["80:80"]), "health": service(ports=["8404:8404"])}
    assert remedies(cluster, services, "port-unreachable") == {}  # The plan cannot be read.

    write_plan(cluster)

    found = remedies(cluster, services, "port-unreachable")
    assert {name: pasted(remedy) for name, remedy in found.items()} == {
        "proxy": [{"name": "tcp-80", "port": 80}]
    }


def test_a_global_service_is_noted_if_it_would_have_run_on_the_managers(cluster):
    write_plan(cluster, listeners=(WEB,))
    services = {
        "exporter": service(deploy=GLOBAL),
        "on-workers": service(deploy=GLOBAL | {"placement": {"constraints": ["node.role == worker"]}}),
        "proxy": service(deploy=GLOBAL, ports=[{"target": 80, "published": 80, "mode": "host"}]),
        "replicated": service(),
    }
    assert list(remedies(cluster, services, "managers-skipped")) == ["exporter"]

    write_plan(cluster, managers_schedulable=True)
    assert remedies(cluster, services, "managers-skipped") == {}


def test_the_line_for_a_cronjob_schedules_it(cluster):
    schedules = {
        "plain": ("0 3 * * *", "0 3 * * *"),
        "seconds": ("0 30 4 ? * *", "30 4 * * *"),
        "zoned": ("CRON_TZ=Europe/Berlin 0 3 * * 1", "0 3 * * 1 Europe/Berlin"),
        "macro": ("@daily", "@daily"),
    }
    services = {name: cronjob(old, replicas=0) for name, (old, _) in schedules.items()}

    found = remedies(cluster, services, "cronjob-labels")

    corrected = {name: service(**pasted(remedy)) for name, remedy in found.items()}
    written = {name: entry["deploy"]["labels"]["quorate.job.schedule"] for name, entry in corrected.items()}
    assert written == {name: new for name, (_, new) in schedules.items()}
    result = cluster.deploy(cluster.file(corrected), "--check", "--strict")
    assert (result.code, result.stdout.count("is scheduled")) == (0, len(schedules)), result.output


@pytest.mark.parametrize(
    ("job", "advice"),
    [
        (cronjob("@every 90s", replicas=0), "no exact equivalent"),
        (cronjob("*/10 * * * * *", replicas=0), "no exact equivalent"),
        (cronjob("0 3 * * *", mode="global"), "global job cannot be scheduled"),
    ],
)
def test_a_schedule_that_cannot_be_converted_is_not_guessed(cluster, job, advice):
    assert advice in remedies(cluster, {"job": job}, "cronjob-labels")["job"]


def test_no_line_repeats_the_port_of_another_listener(cluster):
    write_plan(cluster, listeners=(replace(HTTPS, target=80),))
    services = {"proxy": service(ports=["80:80", "443:443"]), "dns": service(ports=["53:53", "53:53/udp"])}

    findings = cluster.deploy(cluster.file(services), "--check", "--json").document["findings"]

    lines = [pasted(found["remedy"]) for found in findings if found["code"] == "port-unreachable"]
    listeners = [ListenerKeys.model_validate(*line) for line in lines]
    assert sorted(keys.target_port for keys in listeners) == [53, 53, 443]
    assert len({443, *(keys.port for keys in listeners)}) == 4


def test_the_steps_for_a_deployed_cronjob_schedule_it(cluster):
    job = cronjob("0 3 * * *", replicas=0)
    assert cluster.deploy(cluster.file({"job": job})).code == 0

    remedy = remedies(cluster, {"job": job}, "cronjob-labels")["job"]

    assert "`quorate cluster docker -- service rm shop_job`" in remedy
    cluster.engine.remove_service(cluster.engine.service("shop_job").id)
    result = cluster.deploy(cluster.file({"job": service(**pasted(remedy))}), "--check")
    assert result.code == 0, result.output
