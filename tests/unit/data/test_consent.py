"""A load is compared before the question, and nothing switches without consent. The stores are in memory."""

import re
import shutil
import sys
from types import SimpleNamespace

import pytest

from quorate.app.operate.stack_change import StackChange
from quorate.data import plans
from quorate.swarm.state.deployments import LABEL_LOCK_OF

from ...memory_swarm.cluster import service
from .stacks import IMPORT, NEW, OLD, PUBLIC_COPY, SERVICES, SERVING, STAGING, VOLUMES, refusal, stacks

__all__ = ["stacks"]


@pytest.fixture
def answer(monkeypatch):
    """Give commands a terminal, on which a function answers."""
    return lambda read: monkeypatch.setattr(sys, "stdin", SimpleNamespace(isatty=lambda: True, readline=read))


def printed(result, purpose):
    return re.search(f"{purpose} `quorate (.*?)`", result.output)[1].split()


def interrupt_restart(shop, *command):
    def interrupt(*_):
        raise KeyboardInterrupt

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(StackChange, "follow_start", interrupt)
        assert shop.run(*command).code == 130
    shop.sleep(15)


def test_a_declined_load_stays_as_a_copy_and_is_not_loaded_again(shop, site, stacks, answer):
    answer(lambda: "n")

    declined = shop.run(*IMPORT[:-1])

    assert declined.code == 1
    assert declined.stderr.index("old -> new") < declined.stderr.index("[y/N]")
    assert (stacks.read(), site.responses()) == (OLD, SERVING)
    answer(lambda: "y")
    shop.succeed(*printed(declined, "To switch to it:"))
    assert (stacks.read(), stacks.loads, site.responses()) == (NEW, 2, SERVING)


def test_a_copy_holds_no_lock_during_its_question(shop, stacks, answer):
    shop.succeed("deploy", "--env=staging")
    stacks.write("staging", STAGING)
    answer(
        lambda: "n" if any(shop.engine.configs(LABEL_LOCK_OF, name) for name in ("shop", STAGING)) else "y"
    )

    shop.succeed(*PUBLIC_COPY[:-1])

    assert stacks.read(stack=STAGING) == OLD
    assert shop.running(STAGING) == ["db None"]


def test_consent_does_not_cover_data_that_was_imported_during_the_question(shop, stacks, answer):
    def agree_after_a_colleagues_import():
        shop.succeed(*IMPORT)
        stacks.write("theirs")
        return "y"

    answer(agree_after_a_colleagues_import)

    assert "has changed meanwhile" in refusal(shop, *IMPORT[:-1])
    assert stacks.read() == ["theirs"] * 2


def test_a_restore_needs_the_same_allow_as_its_load_but_the_way_back_needs_none(shop, stacks):
    stacks.hazards = {"failed-objects": "1 object failed to load"}

    refused = shop.run(*IMPORT, "--allow=row-security", "--json")

    assert (refused.code, refused.document["hazards"]) == (1, ["failed-objects"])
    stacks.hazards = {}
    for option in ("--yes", "--check"):
        assert "--allow failed-objects" in refusal(shop, "data", "restore", refused.document["copy"], option)
    assert stacks.read() == OLD
    restored = shop.succeed(*printed(refused, "To switch to it:"), "--yes")
    assert stacks.read() == NEW
    stacks.hazards = {"empty-source": "the source has no tables"}
    shop.succeed(*printed(restored, "To return to it:"), "--yes")
    assert stacks.read() == OLD


def test_a_repeat_after_an_interrupted_restart_keeps_later_writes(shop, stacks):
    interrupt_restart(shop, *IMPORT)
    stacks.write("later")

    shop.succeed(*IMPORT)

    assert stacks.read() == ["later"] * 2
    assert not stacks.record().switch


@pytest.mark.parametrize(("command", "stack"), [(IMPORT, "shop"), ((*PUBLIC_COPY, "--start"), STAGING)])
def test_a_repeat_whose_source_may_have_changed_fails_and_the_next_run_loads(shop, stacks, command, stack):
    if stack == STAGING:
        shop.succeed("deploy", "--env=staging")
        stacks.write("staging", STAGING)
        stacks.write("new")
    interrupt_restart(shop, *command)
    stacks.write("later", stack)
    (shop.folder / "../export").touch()

    assert "the source may have changed" in refusal(shop, *command)

    assert stacks.read(stack=stack) == ["later"] * 2
    shop.succeed(*command)
    assert stacks.read(stack=stack) == NEW


def test_a_repeat_notices_an_export_whose_files_were_overwritten(shop, stacks):
    interrupt_restart(shop, *IMPORT)
    stacks.write("newer")
    shop.succeed("data", "export", "../second")
    stacks.write("later")
    for file in (shop.folder / "../second").iterdir():
        shutil.copy(file, shop.folder / "../export")

    assert "the source may have changed" in refusal(shop, *IMPORT)

    assert stacks.read() == ["later"] * 2
    shop.succeed(*IMPORT)
    assert stacks.read() == ["newer"] * 2


def test_a_failed_switch_starts_the_application_only_if_it_changed_nothing(shop, site, stacks):
    stacks.refusing = {"db"}

    unchanged = shop.run(*IMPORT)

    assert (unchanged.code, stacks.read(), site.responses()) == (1, OLD, SERVING)
    assert not stacks.record().switch
    stacks.refusing = {"uploads"}
    assert "is unfinished" in refusal(shop, *printed(unchanged, "Retry with"), "--yes")
    assert shop.running() == ["db None"]


def test_a_failed_switch_does_not_start_a_stopped_application(shop, stacks):
    shop.succeed("stop")
    stacks.refusing = {"db"}

    assert "stays stopped" in refusal(shop, *IMPORT)
    assert shop.running() == ["db None"]


def test_a_copy_that_a_service_names_stays_whole(shop, stacks):
    kept = shop.succeed(*IMPORT, "--json").document["kept"]
    reports = service(environment={"PGDATABASE": f"db_quorate_{kept}"})
    shop.given(SERVICES | {"reports": reports}, volumes=VOLUMES)

    for option in ("--yes", "--check"):
        assert "in use by service shop_reports" in refusal(shop, "data", "delete", kept, option)

    assert stacks.read(kept) == OLD
    assert stacks.record().copies[0].is_whole


def test_only_an_export_advises_a_dump_of_its_own_stack(shop, stacks):
    shop.given(SERVICES | {"legacy": {"image": "postgres:17"}}, volumes=VOLUMES)

    assert "pg_dump" not in shop.succeed(*IMPORT, "--check").output
    assert "pg_dump" not in refusal(shop, *IMPORT, "--database=legacy")
    assert "pg_dump" in refusal(shop, "data", "export", "../second", "--database=legacy")


def test_a_repeat_finishes_a_switch_that_was_recorded_without_the_manifest(shop, stacks, monkeypatch):
    """0.6.0 identified an export only by its directory."""
    export = (shop.folder / "../export").resolve()
    request = plans._digest(export, export.stat().st_size, export.stat().st_mtime_ns, plans.Selection())
    with monkeypatch.context() as patch:
        patch.setattr(plans, "_digest", lambda *_: request)
        assert stacks.kill_after(1, *IMPORT, step="rename")

    shop.succeed(*IMPORT)

    assert (stacks.read(), stacks.loads) == (NEW, 2)


def test_an_export_may_link_to_its_file_and_the_plan_names_the_target(shop, stacks):
    dump = shop.folder / "../export/db.dump"
    moved = dump.rename(shop.folder / "moved").resolve()
    dump.symlink_to(moved)

    assert f"db.dump, a link to {moved}" in shop.succeed(*IMPORT).output
    assert stacks.read() == NEW
