"""`pool` reads Compose files as Docker does, and reports mistakes with their line."""

import json
import subprocess
from pathlib import Path

import pytest

from quorate.cli.planner.inputs.compose_files import read_services
from quorate.cli.planner.inputs.engines import planned
from quorate.deploy.read.compose_edits import HIDDEN_KEYS
from quorate.errors import UsageError

ROOT = Path(__file__).resolve().parents[4]
POOL = "pool --zones 3 --compose base"
ALIASES = "x-0: &a0 {k: 1}\n" + "".join(
    f"x-{n + 1}: &a{n + 1} {{<<: [{f'*a{n}, ' * 9}]}}\n" for n in range(10)
)


def web(*deploy):
    """Return a file whose `deploy` entries start on line 5."""
    return "services:\n  web:\n    image: ${IMAGE:?}\n    deploy:\n" + "".join(f"      {x}\n" for x in deploy)


def test_a_compose_override_keeps_the_reservations_of_the_base_file(planner):
    base = web("replicas: 2", "resources: {reservations: {cpus: '1', memory: 3G}}")
    found = planner(f"{POOL} --compose prod", base=base, prod="services: {web: {deploy: {replicas: 12}}}")
    offers = [
        (offer["per_zone"], offer["instance_type"], offer["monthly_cost"]) for offer in found["workers"]
    ]
    assert offers[0] == (3, "t3a.large", 515.66)
    assert (6, "t3a.medium", 537.26) in offers


def test_a_compose_file_is_read_from_stdin_with_default_variable_values():
    reserved = "resources: {reservations: {memory: 64M}}"
    content = web("replicas: ${UNSET:-3}", "placement: {max_replicas_per_node: 1}", reserved)
    command = [ROOT / "scripts/quorum-layout", "pool", "--zones=2", "--compose", "-", "--json"]
    found = json.loads(subprocess.check_output(command, input=content, text=True))
    assert (found["workers"][0]["per_zone"], found["question"]["compose"]) == (3, "-")


@pytest.mark.parametrize(
    ("constraint", "options", "best"),
    [
        ("", "", "r6a.large"),
        ("node.platform.arch==aarch64", "", "r6g.large"),
        ("", "--instance-type r7g.large --instance-type r7i.large", "r7g.large"),
        ("node.platform.arch==x86_64", "--instance-type r7g.large --instance-type r7i.large", "r7i.large"),
    ],
)
def test_the_planner_picks_a_compatible_16_gib_instance_type_for_an_8_gib_task(
    planner, constraint, options, best
):
    base = web("resources: {reservations: {memory: 8G}}", f"placement: {{constraints: [{constraint}]}}")
    offer = planner(f"{POOL} {options}", base=base)["workers"][0]
    assert (offer["instance_type"], offer["memory_gib"]) == (best, 16)


@pytest.mark.parametrize(
    "file", sorted(ROOT.glob("examples/*/*.yaml")), ids=lambda f: f"{f.parent.name}/{f.name}"
)
def test_the_planner_reads_every_example_compose_file_alone_and_as_an_override(planner, file):
    reserving = "services: {reserving: {image: a, mem_reservation: 64m}}"
    assert planner(f"{POOL} --compose last", base=file.read_text(), last=reserving)["code"] == 0
    base = file.with_name("compose.yaml").read_text()
    assert planner(f"{POOL} --compose more --compose last", base=base, more=file.read_text())["code"] == 0


def test_the_planner_reports_an_unused_label_and_a_service_that_matches_no_worker(planner):
    base = web("mode: global", "placement: {constraints: [node.labels.disk==ssd]}") + "  db: {image: db}"
    advice = planner(f"{POOL} --label disc=ssd", base=base)["advice"]
    assert "matching no worker, and not counted (see --label): web" in advice
    assert "--label matches no constraint: 'disc=ssd'" in advice


MISTAKES = [
    (web("replica: 40"), 5, "'replica' in deploy .did you mean 'replicas'"),
    (web("resources:", "  reservation: {}"), 6, "did you mean 'reservations'"),
    (web("update_config:", "  replicas: 4"), 6, "'replicas' in update_config"),
    (web().replace("deploy", "Deploy"), 4, "did you mean 'deploy'"),
    (web("replicas: 1", "replicas: 2"), 6, "duplicate key"),
    (web("replicas: $UNSET"), 5, "UNSET has no value"),
    (web("replicas: ${A:-${B:-1}}"), 5, "invalid interpolation"),
    (web("replicas: [1]"), 5, "single value"),
    (web("placement: {constraints: node.role==worker}"), 5, "must be a list"),
    (web("placement: {constraints: [node.label.a==b]}"), 5, "matches no node"),
    (web("placement: {constraints: [node.role=worker]}"), 5, "expected a constraint"),
    (web("\treplicas: 1"), 5, "indent with spaces"),
    (web("replicas:\xa01", "mode: global"), 6, "non-breaking space"),
    ("```yaml\n" + web(), 1, "remove the backticks"),
    (web("mode: \x1b"), 5, "control characters"),
    ("services: {Web: {image: a}}", 1, "differ only in case"),
    ("services: {wep: {deploy: {replicas: 9}}}", 1, "did you mean 'web'"),
    ("include: [other.yaml]", 1, "cannot be counted"),
    ("services: &a {<<: *a}", 1, "aliases"),
    (ALIASES + web(), 6, "200,000 values"),
]


@pytest.mark.parametrize(("content", "line", "cause"), MISTAKES, ids=[row[2] for row in MISTAKES])
def test_a_compose_mistake_is_reported_with_file_line_and_cause(planner, content, line, cause):
    with pytest.raises(UsageError, match=f"'prod', line {line}: .*{cause}"):
        planner(f"{POOL} --compose prod", base=web(), prod=content)


def test_a_pulumi_stack_file_whose_yaml_aliases_expand_too_far_is_refused(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("Pulumi.yaml").write_text("name: quorate\nruntime: python")
    Path("Pulumi.dev.yaml").write_text(ALIASES)
    with pytest.raises(UsageError, match="200,000 values"):
        planned("dev")


def test_the_planner_accepts_the_current_compose_keys_that_deploy_accepts(planner):
    service = {"image": "a", "depends_on": {}, "mem_reservation": "64m", **dict.fromkeys(HIDDEN_KEYS, "a")}
    assert planner(POOL, base=json.dumps({"name": "shop", "services": {"web": service}}))["workers"]


PLAIN = "services:\n  web:\n    image: busybox\n    deploy:\n      replicas: 3\n"


@pytest.mark.parametrize(
    "content",
    [
        PLAIN.replace("\n", "\r\n").encode("utf-8-sig"),
        PLAIN.replace(": ", ":\t").encode(),
        PLAIN.replace("\n", "\t\n").encode(),
        f"x-a: &a 1\nx-b: &a 3\n{PLAIN.replace('3', '*a')}".encode(),
        f"{PLAIN}---\nservices: {{}}\n".encode(),
    ],
    ids=["windows", "tab-after-colon", "trailing-tab", "anchor-defined-twice", "second-document"],
)
def test_the_planner_reads_the_spellings_that_deploy_reads(tmp_path, content):
    (tmp_path / "a").write_bytes(content)
    (tmp_path / "b").write_text(PLAIN)
    assert read_services(str(tmp_path / "a")) == read_services(str(tmp_path / "b"))
