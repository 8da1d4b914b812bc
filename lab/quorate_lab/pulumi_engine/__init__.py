"""Run a Pulumi program in process, without the Pulumi CLI.

The engine manages ordering and state. The provider implements the resources.

run.py          up, preview, refresh and destroy
project.py      project and stack configuration
monitor.py      the resource monitor
deployment.py   decides what to create, update, replace or delete
executor.py     applies or previews each step
state.py        the state file format
state_store.py  crash-safe state updates
"""

from quorate_lab.pulumi_engine.events import Action, Event, ResourceChange, Stage
from quorate_lab.pulumi_engine.project import Project
from quorate_lab.pulumi_engine.run import Run

__all__ = ["Action", "Event", "Project", "ResourceChange", "Run", "Stage"]
