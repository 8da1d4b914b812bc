"""A migration that is stopped from outside has not succeeded, even if it exits with 0 on SIGTERM."""

from quorate.deploy.plan import migrations
from quorate.deploy.plan.images import keeps_tasks

from ..release_services import container, migrated

GRACEFUL = "trap 'exit 0' TERM; sleep 300"


def docker_stop(shop, task):
    """Do what `docker stop` does on the node. Swarm learns only the exit code."""
    is_clean = task.program.exits_cleanly_on_sigterm and task.container.get("StopSignal") != "SIGKILL"
    shop.swarm._exit(task, 0 if is_clean else 137)


def test_the_new_code_does_not_start_on_a_half_migrated_database(shop, site):
    def stop_migration():
        for task in shop.swarm.tasks:
            is_migrating = (task.name, task.state) == ("shop_migrate", "running")
            if is_migrating and task.env["VERSION"] == "2" and shop.swarm.now > task.started + 10:
                docker_stop(shop, task)

    shop.given(migrated("1"))
    shop.on_sleep.append(stop_migration)

    result = shop.release(migrated("2", migrate=GRACEFUL))

    assert (result.code, shop.running()) == (1, ["web 1"]), result.output


def test_a_migration_keeps_its_own_stop_signal(shop):
    files = migrated("1")
    files["migrate"]["stop_signal"] = "SIGTERM"

    shop.given(files)

    assert container(shop, "migrate")["StopSignal"] == "SIGTERM"


def test_a_migration_that_finished_without_a_stop_signal_does_not_run_again(shop, monkeypatch):
    with monkeypatch.context() as earlier_version:
        earlier_version.setattr(migrations, "fail_when_stopped", lambda template: template)
        shop.given(migrated("1"))
    assert "StopSignal" not in container(shop, "migrate")
    tasks = [task.id for task in shop.swarm.tasks]

    outputs = [shop.given(migrated("1")).output for _ in range(2)]

    assert [task.id for task in shop.swarm.tasks] == tasks
    assert not any("StopSignal" in output or "stop_signal" in output for output in outputs), outputs
    assert len(shop.succeed("history", "--json").document["revisions"]) == 1, outputs


def test_the_default_stop_signal_does_not_count_as_a_change_in_the_image_checks(shop, monkeypatch):
    """A changed migration would get its tag's digest and the deferred settings, and so run again."""
    monkeypatch.setattr(migrations, "fail_when_stopped", lambda template: template)
    shop.given(migrated("1"))
    live = shop.swarm.service("shop_migrate").spec

    assert keeps_tasks(live, live, networks={})
