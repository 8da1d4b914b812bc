"""The cost in the preview of a user's own program, with the lab's engine and the Pulumi CLI."""

import pytest

from quorate.contract.cost_report import REPORT_VARIABLE
from quorate.project.lifecycle.preview import parse_preview
from quorate_lab.cloud import Cloud

from ....provisioning.account import ENGINES
from .user_project import HEADER, UserProject

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("engine", ENGINES)
def test_a_preview_compares_its_cost_with_that_of_the_last_update(tmp_path, engine):
    with Cloud() as cloud:
        project = UserProject(tmp_path, cloud, engine)
        project.write(HEADER + 'Cluster("blue", **SMALL)')
        project.up()
        assert project.preview() == {}

        project.write(HEADER + 'Cluster("blue", **SMALL, manager_instance_type="t3.medium")')
        if project.cli:
            shown = project.cli("preview", "--stack", "lab")
            output = project.cli("preview", "--stack", "lab", "--json", **{REPORT_VARIABLE: "1"})
            assert parse_preview(output).costs["blue"]["previous"] == 58.08
        else:
            project.preview()
            shown = " ".join(event.error for event in project.stack.events)
        assert "Estimated monthly cost of cluster blue: 73.27 USD (previously 58.08)" in shown


@pytest.mark.parametrize("engine", ENGINES)
def test_a_refused_preview_states_its_cost_first(tmp_path, engine):
    with Cloud() as cloud:
        project = UserProject(tmp_path, cloud, engine)
        zonal = {"zones": ["use1-az1", "use1-az2", "use1-az4"], "survive": "zone"}
        project.write(HEADER + f'Cluster("blue", **(SMALL | dict({zonal}, managers=3)))')
        project.up()
        project.write(HEADER + f'Cluster("blue", **(SMALL | dict({zonal}, managers=5)))')

        shown = project.refusal("preview")

        if not project.cli:
            shown = " ".join([*(event.error for event in project.stack.events), shown])
        assert shown.index("USD (previously ") < shown.index("accept_exposure")
