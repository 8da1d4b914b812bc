"""A seeded model: no sequence of commands locks an application out of its data, or gives it other data.

The commands and PostgreSQL are real. `team` has the actions, and `terminal` the rules for every command.
`data_team` adds the commands that stop the application or replace its data, and their rules.
A failure prints its story. To repeat it, pass the test's ID to pytest.
"""

from random import Random

import pytest

from quorate.contract.file_system import FILE_SYSTEM_ITEM

from ....data.local_tasks import local_tasks
from .calls import report_aws_calls, report_task_calls
from .data_team import DataTeam
from .markers import Markers
from .orders import Orders
from .project import Project
from .team import Team
from .terminal import Terminal

pytestmark = pytest.mark.slow

ACTIONS = (
    Team.rotate_master_password,
    Team.change_password,
    Team.fail_with_new_password,
    Team.forget_a_password,
    Team.rename_relay,
    Team.rename_server_and_volume,
    Team.switch,
    Team.roll_back,
    Team.remove,
)
FURTHER_ACTIONS = (
    Team.alter_role,
    Team.add_decoy,
    Team.rename_user,
    Team.rename_database,
    Team.switch,
    Team.abandon_release,
)
DATA_ACTIONS = (
    DataTeam.stop_and_start,
    DataTeam.export,
    DataTeam.import_export,
    DataTeam.decline_import,
    DataTeam.copy_stack,
    DataTeam.restore_copy,
    DataTeam.restore_time,
    DataTeam.delete_copy,
)


@pytest.fixture
def play(shop, rds, site, tmp_path_factory, monkeypatch):
    shop.table.write(FILE_SYSTEM_ITEM, document="fs-1.test")
    report_aws_calls(shop, monkeypatch)
    report_task_calls(shop, monkeypatch)
    file_system = tmp_path_factory.mktemp("efs")
    local_tasks(monkeypatch, rds, file_system)
    markers = Markers(shop, rds, file_system)
    orders = Orders(shop, rds, markers, file_system)
    project = Project(shop, rds, monkeypatch)

    def run(random, actions):
        terminal = Terminal(shop, markers, random)
        team = DataTeam(shop, rds, markers, terminal, random, orders=orders, project=project, site=site)
        try:
            for action in (Team.release, *actions):
                action(team)
        finally:
            print(terminal.story())

    return run


def test_the_application_keeps_its_data_through_a_few_actions(play):
    play(Random(0), [Team.fail_with_new_password, Team.rename_server_and_volume, Team.roll_back])


@pytest.mark.part("data")
def test_the_application_keeps_its_data_through_each_common_action(play):
    random = Random(0)

    play(random, random.sample(ACTIONS, len(ACTIONS)))


@pytest.mark.part("data")
@pytest.mark.parametrize("seed", range(3))
def test_a_manual_password_beside_a_decoy_survives_any_action(play, seed):
    random = Random(seed)

    play(random, [Team.add_decoy, Team.alter_role, Team.roll_back, random.choice(ACTIONS)])


@pytest.mark.part("data")
@pytest.mark.parametrize("seed", range(1, 41))
def test_the_application_keeps_its_data_through_any_actions(play, seed):
    random = Random(seed)

    play(random, random.choices(ACTIONS + FURTHER_ACTIONS, k=5))


@pytest.mark.part("data")
@pytest.mark.parametrize("seed", range(3))
def test_no_write_is_lost_through_each_data_command(play, seed):
    random = Random(seed)

    play(random, random.sample(DATA_ACTIONS, len(DATA_ACTIONS)))


@pytest.mark.part("data")
@pytest.mark.parametrize("seed", range(1, 13))
def test_no_write_is_lost_through_data_commands_between_releases(play, seed):
    random = Random(seed)
    releases = ACTIONS + FURTHER_ACTIONS

    play(random, map(random.choice, [DATA_ACTIONS, releases, DATA_ACTIONS, releases, DATA_ACTIONS]))


@pytest.mark.part("data")
@pytest.mark.parametrize("change", [Team.rename_user, Team.rename_relay])
def test_a_kept_copy_can_be_restored_after_a_change(play, change):
    play(Random(0), [DataTeam.import_export, change, DataTeam.restore_copy])
