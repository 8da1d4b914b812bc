"""The real `quorate data` commands, with stores in memory."""

import io
import stat
import sys
import time
from dataclasses import replace
from itertools import count

import pytest

from quorate.agent.restore.outdated_data import find_outdated
from quorate.cli.data import replacing
from quorate.client.data_records.store import RecordStore, encode
from quorate.contract.restore import RecordedData
from quorate.data.session import DataSession
from quorate.data.stores import LeftOut
from quorate.swarm.state.deployments import LABEL_LOCK_OF
from quorate.swarm.state.held_services import held_spec

from ...memory_swarm.cluster import service
from .stacks import (
    EFS,
    IMPORT,
    LIVE,
    NEW,
    OLD,
    PUBLIC_COPY,
    SERVICES,
    SERVING,
    STAGING,
    VOLUMES,
    Stacks,
    refusal,
    stacks,
)

__all__ = ["stacks"]

WITHOUT_LOGIN = {"legacy": {"image": "postgres:17"}}


def test_an_import_loads_while_serving_and_keeps_the_old_data_until_deleted(shop, site, stacks):
    responses = {}
    stacks.on_step = lambda name: responses.update({name: site.responses()})

    result = shop.succeed(*IMPORT, "--json")

    kept = result.document["kept"]
    assert responses["load"] == site.responses() == SERVING
    assert (stacks.read(), stacks.read(kept)) == (NEW, OLD)
    assert "No migration was run" in result.stderr
    assert result.document["urls"]
    shop.succeed("deploy")
    restored = shop.succeed("data", "restore", kept, "--yes", "--json")
    kept = restored.document["kept"]
    assert (stacks.read(), stacks.read(kept)) == (OLD, NEW)
    assert "the checkout's migrations" in restored.stderr
    assert "--yes" in refusal(shop, "data", "delete", kept)
    shop.succeed("data", "delete", kept, "--check")
    assert stacks.kill_after(1, "data", "delete", kept, "--yes", step="delete")
    assert "is incomplete" in refusal(shop, "data", "restore", kept, "--yes")
    shop.succeed("data", "delete", kept, "--yes")
    assert list(stacks.contents.values()) == [{LIVE: "old"}] * 2
    assert not stacks.record().copies


def test_refusals_checks_and_a_failed_load_leave_the_old_data_serving(shop, site, stacks, tmp_path):
    failures = site.watch()
    assert "stay only in that copy" in shop.succeed(*IMPORT, "--check").stdout
    for command, cause in {
        "import ../export": "Pass --yes",
        "import": "either SOURCE or --from-server",
        "import missing": "No such file",
        "import .": "is not an export",
        "import compose.yaml": "is not a dump",
        "import . --volume=pg": "one of uploads",
        "copy --from=shop": "also the destination",
        "copy --from=other": "has no stack other",
        "restore 20200101-000000": "has no copy",
        "delete unknown": "has no copy",
        "export ../export": "is not empty",
        "export compose.yaml": "Not a directory",
    }.items():
        assert cause in refusal(shop, "data", *command.split())
    assert not stacks.loads
    for file, content, cause in [
        ("uploads.tar.gz", "bad", "the source is damaged. The live data is unchanged"),
        ("db.dump", "n", "was exported with 3"),
        ("quorate-export.json", '{"schema": 1', "cannot read"),
    ]:
        (tmp_path / "export" / file).write_text(content)
        assert cause in refusal(shop, *IMPORT)

    assert not failures
    assert list(stacks.contents.values()) == [{LIVE: "old"}] * 2
    assert not stacks.record().copies


def test_an_export_is_private_and_unusable_until_it_is_whole(shop, stacks, tmp_path):
    assert stacks.kill_after(2, "data", "export", "../second")

    for source in (["../second"], ["../second", "--volume=uploads"], ["../second/db.dump.partial"]):
        assert "incomplete" in refusal(shop, "data", "import", *source, "--yes")
    shop.succeed("data", "export", "../second")
    paths = [tmp_path / "second", *(tmp_path / "second").iterdir()]
    modes = {path.name: stat.S_IMODE(path.stat().st_mode) for path in paths}
    assert modes == {"second": 0o700, "db.dump": 0o600, "uploads.tar.gz": 0o600, "quorate-export.json": 0o600}


def test_an_unfinished_switch_blocks_other_commands_and_can_be_undone(shop, site, stacks):
    assert stacks.kill_after(3, *IMPORT, step="rename")
    switch = stacks.record().switch

    for command in (
        "start",
        "deploy",
        "run web --check -- true",
        "rollback 1",
        "remove --check",
        "remove --yes",
        "data export ../second",
        "data import ../export --database=db --yes",
        f"data delete {switch.incoming} --yes",
    ):
        error = refusal(shop, *command.split())
        assert f"`quorate data restore {switch.incoming}`" in error
        assert f"`quorate data restore {switch.kept.name}`" in error
    undo = ("data", "restore", switch.kept.name, "--yes")
    assert stacks.kill_after(1, *undo, step="rename")
    shop.succeed(*undo)

    assert (stacks.read(), stacks.read(switch.incoming)) == (OLD, NEW)
    assert [copy.name for copy in stacks.record().copies] == [switch.incoming]
    assert site.responses() == SERVING


@pytest.mark.slow
@pytest.mark.parametrize(("command", "stack"), [(IMPORT, "shop"), ((*PUBLIC_COPY, "--start"), STAGING)])
def test_a_repeat_finishes_a_command_that_was_killed_after_any_step(shop, stacks, command, stack):
    if stack == STAGING:
        shop.succeed("deploy", "--env=staging")
        stacks.write("new")
    for steps in count(1):
        before = [f"before {steps}"] * 2
        stacks.write(before[0], stack)
        if not stacks.kill_after(steps, *command):
            break
        shop.sleep(15)
        is_serving = "web 1" in shop.running(stack)
        assert not is_serving or stacks.read(stack=stack) in (before, NEW)
        loads = stacks.loads
        switch = stacks.record(stack).switch

        result = shop.run(*command)

        may_be_outdated = stack == STAGING and switch and switch.is_renamed and is_serving
        assert result.code == (1 if may_be_outdated else 0), result.output
        record = stacks.record(stack)
        assert stacks.read(stack=stack) == NEW
        assert "web 1" in shop.running(stack)
        assert (is_serving and not switch) or stacks.loads == loads
        assert before in [stacks.read(copy.name, stack) for copy in record.copies]
        assert stacks.contents[f"{stack}_db"].keys() == {LIVE, *(copy.name for copy in record.copies)}
        assert all(copy.is_whole for copy in record.copies)
        assert not record.switch
    assert steps > 12


@pytest.mark.slow
def test_a_copy_stays_stopped_while_its_source_serves(shop, site, stacks):
    shop.succeed("deploy", "--env=staging")
    stacks.write("staging", STAGING)
    networks = shop.names("network")
    failures = site.watch()

    result = shop.succeed(*PUBLIC_COPY)

    assert stacks.read() == stacks.read(stack=STAGING) == OLD
    assert shop.running(STAGING) == ["db None"]
    assert "`quorate start --env staging`" in result.stdout
    assert not failures
    assert shop.names("network") == networks


@pytest.mark.slow
def test_a_move_finds_a_renamed_volume_and_names_what_it_leaves_out(shop, stacks):
    shop.succeed("stop")
    legacy = service(volumes=["mysql:/var/lib/mysql"])
    volumes = {
        **VOLUMES,
        "mysql": {"x-quorate": {"storage": "pinned"}},
        "uploads": {**EFS, "name": "shop_moved"},
    }
    shop.given(
        {**SERVICES, "legacy": legacy}, "--allow=volume-replaced", "--allow=not-pinned", volumes=volumes
    )
    stacks.contents["shop_moved"] = {LIVE: ""}

    result = shop.succeed(*IMPORT)

    assert stacks.contents["shop_moved"][LIVE] == "new"
    assert "mysql is left out" in result.stderr and "mysqldump" not in result.stderr
    assert shop.running() == ["db None"]


@pytest.mark.slow
def test_a_server_import_hides_its_url_and_loads_again_after_a_manual_start(shop, stacks, monkeypatch):
    url = "postgres://shop:hunter2@old.example.com/shop"
    command = ("data", "import", "--from-server", "--yes")
    assert "hunter2" not in refusal(shop, *command, url)
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(url.encode())))
    assert stacks.kill_after(4, *command, step="record")
    assert stacks.record().switch.is_renamed
    shop.succeed("start")
    stacks.write("old")
    shop.succeed("stop")
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(f"{url}\r\n".encode())))

    result = shop.succeed(*command)

    assert stacks.read() == ["from the server", "old"]
    assert "stop the server's writers" in result.stdout
    assert "hunter2" not in result.output + stacks.record().to_json()


@pytest.mark.slow
def test_nothing_is_switched_after_a_lost_lock_or_a_change_during_the_prompt(shop, stacks, monkeypatch):
    def lose_lock(step):
        if step == "load":
            shop.engine.remove_config(*shop.engine.configs(LABEL_LOCK_OF, "shop"))
            shop.sleep(11)

    stacks.on_step = lose_lock
    assert "lost its lock" in refusal(shop, *IMPORT)
    monkeypatch.setattr(replacing, "confirm", lambda *_, **__: shop.succeed("stop"))
    assert "has changed meanwhile" in refusal(shop, *IMPORT)
    assert stacks.read() == OLD


@pytest.mark.slow
def test_a_site_that_fails_on_the_new_data_is_a_failure_with_a_way_back(shop, site, stacks, monkeypatch):
    monkeypatch.setattr(shop.swarm, "response", lambda *_: 500 if stacks.read() == NEW else 200)

    result = shop.run(*IMPORT, "--json")

    kept = result.document["kept"]
    assert result.code == 1
    assert f"`quorate data restore {kept}`" in result.document["error"]
    shop.succeed("data", "restore", kept, "--yes")
    assert site.responses() == SERVING


@pytest.mark.slow
def test_a_volume_that_is_lost_during_a_switch_does_not_block_the_stack(shop, stacks):
    assert stacks.kill_after(1, *IMPORT, step="rename")
    stacks.contents["shop_uploads"] = {LIVE: ""}

    assert "no longer exists in the shared volume shop_uploads" in refusal(shop, *IMPORT)

    assert shop.running() == ["db None"]
    shop.succeed(*IMPORT, "--volume=uploads")
    assert stacks.read() == NEW


@pytest.mark.parametrize(
    ("fate", "mode"),
    [
        ("removed", "replicated"),
        pytest.param("held", "replicated-job", marks=pytest.mark.slow),
        pytest.param("held", "global-job", marks=pytest.mark.slow),
        ("removed", "global"),
    ],
)
def test_a_stack_that_is_lost_during_a_switch_is_released_stopped(shop, site, stacks, fate, mode):
    def migrations():
        return sum(task.name == "shop_migrate" for task in shop.swarm.history if task.started)

    web = SERVICES["web"] | {"depends_on": {"migrate": {"condition": "service_completed_successfully"}}}
    migrate = service(script="exit 0", deploy={"mode": mode})
    shop.given(SERVICES | {"web": web, "migrate": migrate}, volumes=VOLUMES)
    one_run = migrations()
    assert stacks.kill_after(2, *IMPORT, step="rename")
    for live in shop.engine.stack("shop").services:
        if fate == "held":
            shop.engine.update_service(live, held_spec(live))
        else:
            shop.engine.remove_service(live.id)
    shop.sleep(15)

    released = shop.succeed("deploy")

    assert shop.running() == ["db None"]
    assert "is unfinished" in released.output
    assert "is unfinished" in refusal(shop, "start")
    assert migrations() == one_run > 0
    finished = shop.succeed(*IMPORT).stdout
    assert "Later changes of the source" in finished and "--rerun migrate" in finished
    assert (stacks.read(), site.responses()) == (NEW, SERVING)
    assert migrations() == one_run
    shop.succeed("deploy")
    assert migrations() == 2 * one_run
    stopped_release = "3"
    shop.succeed("rollback", stopped_release)
    assert migrations() == 2 * one_run


@pytest.mark.slow
def test_neither_a_swarm_restore_nor_a_copy_uses_half_switched_data(shop, stacks):
    backup = shop.engine.services()
    shop.succeed("deploy", "--env=staging")
    assert stacks.kill_after(2, *IMPORT, step="rename")

    recorded = RecordedData({"shop": stacks.record().to_json()})

    assert "middle of a switch" in refusal(shop, *PUBLIC_COPY)
    assert "shop_web" in find_outdated(backup, recorded, is_foreign=False).services


@pytest.mark.slow
def test_a_copy_that_a_restore_finishes_stays_stopped(shop, stacks):
    shop.succeed("deploy", "--env=staging")
    stacks.write("staging", STAGING)
    assert stacks.kill_after(2, *PUBLIC_COPY, step="record")
    (loaded,) = stacks.record(STAGING).copies

    shop.succeed("data", "restore", loaded.name, "--env=staging", "--yes")

    assert stacks.read(stack=STAGING) == OLD
    assert shop.running(STAGING) == ["db None"]


@pytest.mark.slow
def test_copies_leave_space_in_the_record_for_a_switch_or_a_release(shop, stacks):
    shop.succeed(*IMPORT)
    record = stacks.record()
    (kept,) = record.copies
    nights = (kept.time - night * 86_400 + night**3 % 887 for night in count(1))
    while len(encode(record)) < 7900:  # Parameter Store's limit is 8192.
        times = [next(nights) for _ in range(10)]
        older = [replace(kept, name=time.strftime("%Y%m%d-%H%M%S", time.gmtime(at)), time=at) for at in times]
        record = replace(record, copies=(*record.copies, *older))
    RecordStore(shop.table.session, "memory").write("shop", record)

    assert "`quorate data delete COPY`" in refusal(shop, *IMPORT)

    shop.succeed("data", "delete", kept.name, "--yes")


@pytest.mark.slow
def test_a_copy_that_one_store_lacks_is_refused_while_the_site_serves(shop, site, stacks):
    kept = shop.succeed(*IMPORT, "--json").document["kept"]
    del stacks.contents["shop_uploads"][kept]

    assert "volume uploads has no copy" in refusal(shop, "data", "restore", kept, "--yes")

    assert (stacks.read(), site.responses()) == (NEW, SERVING)


def assert_left_out(result, name):
    assert [entry["name"] for entry in result.document["left_out"]] == [name]
    assert result.stderr.count("is left out") == 1


def test_an_export_names_what_a_release_added_before_it_got_the_lock(shop, stacks, monkeypatch):
    locked = DataSession.locked

    def after_release(session):
        legacy = service(volumes=["mysql:/var/lib/mysql"])
        volumes = VOLUMES | {"mysql": {"x-quorate": {"storage": "pinned"}}}
        shop.given(SERVICES | {"legacy": legacy}, "--allow=not-pinned", volumes=volumes)
        return locked(session)

    monkeypatch.setattr(DataSession, "locked", after_release)

    result = shop.run("data", "export", "../second", "--json")

    assert result.code == 1, result.output
    assert_left_out(result, "mysql")


def test_what_a_store_leaves_out_is_named_by_export_import_and_copy(shop, stacks):
    shop.succeed("deploy", "--env=staging")
    stacks.write("staging", STAGING)
    stacks.left_out["shop_db"] = [LeftOut("queue", "it is not POSTGRES_DB", "Dump it")]

    assert_left_out(shop.succeed("data", "export", "../second", "--json"), "queue")
    assert_left_out(shop.succeed("data", "import", "../second", "--check", "--json"), "queue")
    assert_left_out(shop.succeed(*PUBLIC_COPY, "--check", "--json"), "queue")


def test_a_copy_is_refused_if_its_source_lacks_a_requested_part(shop, stacks):
    worker = service(volumes=["reports:/reports"])
    shop.given(SERVICES | {"worker": worker}, "--env=staging", volumes=VOLUMES | {"reports": EFS})
    stacks.write("staging", STAGING)

    assert "volume reports" in refusal(shop, *PUBLIC_COPY, "--database=db", "--volume=reports")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("stack", "source", "target"), [("shop", (), ("--env", "staging")), (STAGING, ("--env", "staging"), ())]
)
def test_a_remedy_dumps_the_source_and_not_the_destination(shop, stacks, stack, source, target):
    worker = service(volumes=["reports:/reports"])
    shop.given(SERVICES | {"worker": worker}, *target, volumes=VOLUMES | {"reports": EFS})
    shop.given(SERVICES | WITHOUT_LOGIN, *source, volumes=VOLUMES)
    stacks.write("staging", STAGING)
    shop.succeed("data", "export", "../second", *source)
    remedy = " ".join(["quorate exec legacy", *source, "-- pg_dump"])

    for command in (("copy", "--from", stack), ("import", "../second")):
        result = shop.succeed("data", *command, *target, "--allow=public-copy", "--check", "--json")

        assert_left_out(result, "legacy")
        assert remedy in result.stderr
        assert remedy in result.document["left_out"][0]["remedy"]
    assert "quorate exec" not in refusal(shop, "data", "copy", "--from", stack, *target, "--volume=reports")


@pytest.mark.parametrize("variables", [{}, {"PGDATA": "/var/lib/postgresql/data/17"}])
def test_an_export_names_a_volume_around_that_of_postgresql(shop, site, monkeypatch, variables):
    Stacks(shop, monkeypatch).write("old")
    db = SERVICES["db"] | {
        "environment": SERVICES["db"]["environment"] | variables,
        "volumes": ["home:/var/lib/postgresql", "data:/var/lib/postgresql/data"],
    }
    pinned = {name: {"x-quorate": {"storage": "pinned"}} for name in ("home", "data")}
    shop.given(SERVICES | {"db": db}, "--allow=not-pinned", volumes=VOLUMES | pinned)

    document = shop.succeed("data", "export", "../export", "--json").document

    assert [entry["name"] for entry in document["files"]] == ["db", "uploads"]
    assert "home" in [entry["name"] for entry in document["left_out"]]


def test_a_repeated_import_still_names_what_its_export_lacks(shop, stacks):
    stacks.left_out["shop_db"] = [LeftOut("queue", "it is not POSTGRES_DB", "Dump it")]
    shop.succeed("data", "export", "../second")
    command = ("data", "import", "../second", "--yes", "--json")
    assert stacks.kill_after(1, *command, step="rename")

    assert_left_out(shop.succeed(*command), "queue")


def test_a_copy_names_a_part_that_its_destination_lacks(shop, stacks):
    shop.succeed("deploy", "--env=staging")
    stacks.write("staging", STAGING)
    worker = service(volumes=["reports:/reports"])
    shop.given(SERVICES | {"worker": worker}, volumes=VOLUMES | {"reports": EFS})

    assert_left_out(shop.succeed(*PUBLIC_COPY, "--check", "--json"), "reports")
