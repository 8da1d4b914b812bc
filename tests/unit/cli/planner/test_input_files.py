"""Member lists and Compose files. See docs/reference/planner.md for the sources of the examples."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from quorate.cli.planner.inputs.compose_files import read_services
from quorate.cli.quorum_layout import run
from quorate.deploy.read.stack_file import read_stack_file
from quorate.errors import UsageError

EXAMPLES = Path(__file__).resolve().parents[4] / "docs/examples"
ETCD = (EXAMPLES / "etcd.jsonl").read_text()
MEMBERS = "--members FILE --zone-of zones.txt"
WORKERS = "pool --compose FILE --zones 3"


@pytest.fixture
def run_planner(tmp_path, monkeypatch, capsys):
    """Run a command in which FILE has the given content, and return its exit code and JSON document."""
    monkeypatch.chdir(EXAMPLES)

    def run_call(call, content=""):
        (tmp_path / "given").write_text(content)
        code = run([*call.replace("FILE", str(tmp_path / "given")).split(), "--json"])
        return code, json.loads(capsys.readouterr().out)

    return run_call


def compose(**deploy):
    return json.dumps({"services": {"web": {"deploy": deploy}}})


@pytest.mark.parametrize(
    ("file", "weights"),
    [
        ("etcd.jsonl", {"one": 1, "two": 1, "three": 1, "4fbbd0eaf88a1557": 0}),
        ("consul.txt", {"one": 1, "two": 1}),
        ("nomad.txt", {"one.global": 1}),
        ("vault.txt", {"one": 1}),
    ],
)
def test_member_lists_are_parsed_from_etcd_consul_nomad_and_vault_output(run_planner, file, weights):
    _, found = run_planner(f"check --members {file} --zone-of zones.txt")
    assert {member["name"]: member["weight"] for member in found["members"]} == weights


def test_the_planner_does_not_count_a_non_voting_member_toward_quorum(run_planner):
    table = (EXAMPLES / "consul.txt").read_text().replace("follower  true", "follower  false")
    assert run_planner(f"check {MEMBERS}", table)[1]["layout"] == [1, 0]


def test_an_etcd_member_without_a_leader_counts_as_down(run_planner):
    _, found = run_planner(f"live {MEMBERS}", ETCD.replace('"leader":2533347876291518694,', "", 1))
    assert "two" in found["unreachable"]
    assert not found["has_quorum"]


def test_the_planner_adds_an_assumed_zone_outage_to_the_members_already_down(run_planner):
    assert [run_planner(f"live {MEMBERS} --zone-lost {zone}", ETCD)[0] for zone in "abc"] == [1, 1, 0]


def test_a_layout_move_starts_from_the_current_voters_and_waits_for_a_down_member(run_planner, tmp_path):
    _, plan = run_planner(f"move 2,2,1 --spare-zone {MEMBERS} --out {tmp_path}/plan", ETCD)
    assert plan["from"] == [1, 1, 1, 0]
    verify = f"move --verify {tmp_path}/plan {MEMBERS}"
    assert "1 of 3 managers are unreachable" in run_planner(verify, ETCD)[1]["reason"]
    assert run_planner(f"{verify} --all-up", ETCD.splitlines()[0])[1]["allowed"]


def test_the_planner_does_not_count_arbiters_without_a_data_member_as_a_quorum(run_planner):
    assert run_planner("check 1,1,1 --arbiter c")[0] == 0
    assert run_planner("check 1,1,1 --arbiter b --arbiter c")[1]["failing_zones"] == [["a"], ["b", "c"]]


def test_the_frontier_command_notes_a_more_available_layout_that_misses_the_goal(run_planner):
    _, found = run_planner("frontier --managers 3,5 --zones 1-3 --zone-outage 1e-9")
    assert found["advice"] == ["5,0,0 misses the goal, but has higher availability than 1,1,1"]


@pytest.mark.parametrize(
    ("constraint", "per_zone"),
    [
        ("node.role==worker", [3]),
        ("node.labels.disk==ssd", [3]),
        ("node.labels.quorate.zone!=a", [6]),
        ("node.labels.quorate.zone==a", []),
        ("node.labels.gpu==yes", []),
    ],
)
def test_the_planner_counts_workers_only_in_zones_that_meet_the_constraints(
    run_planner, constraint, per_zone
):
    placement = {"max_replicas_per_node": 1, "constraints": [constraint]}
    content = compose(replicas=6, placement=placement, resources={"reservations": {"memory": "64M"}})
    code, found = run_planner(f"{WORKERS} --top 1 --label disk=ssd", content)
    assert (code, [offer["per_zone"] for offer in found["workers"]]) == (int(not per_zone), per_zone)


def test_compose_reservations_are_parsed_with_dockers_units():
    found = [
        (service.replicas, service.cpus, service.memory)
        for service in read_services(str(EXAMPLES / "shop.yaml"))
    ]
    assert found == [(12, 250_000_000, 536870912), (2, 500_000_000, 1610612736), (None, 0, 134217728)]


def test_the_planner_and_deploy_read_the_same_requirements_from_a_compose_file(tmp_path):
    service = {
        "ports": [{"published": 53, "protocol": "udp", "mode": "host"}, {"published": 80}],
        "deploy": {
            "replicas": 3,
            "resources": {"reservations": {"cpus": "0.5", "memory": "67108864"}},
            "placement": {"preferences": [{"spread": "node.labels.rack"}], "max_replicas_per_node": 2},
        },
    }
    file = tmp_path / "compose.yaml"
    file.write_text(json.dumps({"services": {"shop_dns": service}}))
    deployed = read_stack_file("shop", json.dumps({"services": {"dns": service}}))["shop_dns"].demands
    assert read_services(str(file)) == [deployed]
    assert (deployed.spread, deployed.host_ports) == (("node.labels.rack",), {("udp", 53)})


REFUSALS = [
    (f"check {MEMBERS}", '{"name": "x"}', "member 'x' has no zone"),
    (f"check {MEMBERS}", '{"name": "one", "wieght": 2}', "did you mean 'weight'"),
    (f"check {MEMBERS}", '{"name": "one", "reachable": "no"}', "true or false"),
    (f"check {MEMBERS}", '{"name": "one"}' * 2, "listed twice"),
    (f"check {MEMBERS}", ETCD[:-9], "truncated"),
    (f"check {MEMBERS}", ETCD.replace("7855", "1", 1), "of the same cluster"),
    (f"check {MEMBERS}", "server.1=one:1:2\nweight.1=2", "exactly one group"),
    (f"check {MEMBERS} --rule joint", ETCD, "it needs two"),
    (f"check {MEMBERS} --egress single", ETCD, "--egress cannot be combined"),
    (f"live {MEMBERS}", ETCD.splitlines()[0], "does not say whether"),
    (f"live {MEMBERS} --all-up", ETCD, "listed as down"),
    ("check --members galera.jsonl --rule majority", "", "would ignore"),
    ("move 1,1,1,1 --members galera.jsonl", "", "equal voters"),
    ("check --members /dev/zero", "", "more than 4,000,000"),
    ("check 1,1,1 --rule weighted", "", "without --members FILE"),
    ("check 1,1,1 --survive region", "", "names no region"),
    ("check 1,1,1 --together a+d=0.1", "", "unknown zone 'd'"),
    (WORKERS, compose(replicas="${N}"), "variable N has no value"),
    (WORKERS, compose(resources={"reservations": {"generic_resources": []}}), "cannot be counted"),
    (WORKERS, "services: [", "cannot be read"),
]


@pytest.mark.parametrize(
    ("call", "content", "message"), REFUSALS, ids=[message for _, _, message in REFUSALS]
)
def test_invalid_or_unsupported_planner_input_is_refused(run_planner, call, content, message):
    with pytest.raises(UsageError, match=message):
        run_planner(call, content)


@pytest.mark.slow
@settings(max_examples=3 * settings().max_examples)
@given(
    example=st.sampled_from(sorted(EXAMPLES.iterdir())),
    where=st.floats(0, 1),
    length=st.integers(0, 12),
    damage=st.sampled_from(["", "null", "[]", "{}", "-1", "9" * 30, "\n", "\\n"]) | st.text(max_size=3),
)
def test_a_corrupted_input_file_gives_a_result_or_a_one_line_error(
    tmp_path_factory, example, where, length, damage
):
    content, file = example.read_text(), tmp_path_factory.getbasetemp() / "damaged"
    at = int(where * len(content))
    file.write_text(content[:at] + damage + content[at + length :])
    call = WORKERS if example.suffix == ".yaml" else f"check {MEMBERS}"
    paths = {"FILE": file, "zones.txt": EXAMPLES / "zones.txt"}
    try:
        assert run([str(paths.get(argument, argument)) for argument in call.split()]) in (0, 1)
    except UsageError as error:
        assert str(error).isprintable()


NODE_LS = """\
ID                            HOSTNAME   STATUS    AVAILABILITY   MANAGER STATUS   ENGINE VERSION
aaaaaaaaaaaaaaaaaaaaaaaaa *   node-a     Ready     Active         Leader           26.1.5
"""


@pytest.mark.parametrize(
    "content", [NODE_LS, f"$ docker node ls\n{NODE_LS}", '{"Availability":"Active","Hostname":"node-a"}\n']
)
def test_the_output_of_docker_node_ls_is_refused_with_the_command_to_run(run_planner, content):
    with pytest.raises(UsageError, match=r"output of `docker node ls`.*`docker node inspect \$\("):
        run_planner(f"live {MEMBERS}", content)
