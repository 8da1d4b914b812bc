"""Route and deploy a stack file, for tests of the router and the probe themselves.

Nothing is verified or rolled back. Test the order of a release's steps with `quorate deploy`.
"""

import json
from copy import deepcopy
from dataclasses import dataclass
from pathlib import Path

from quorate.app.application import Application
from quorate.app.deployed.serving import StackHistory, find_serving
from quorate.app.draft import Draft
from quorate.app.routes.labels import routes_of
from quorate.app.routes.planning import draft_routes, plan_routes
from quorate.app.routes.publishing import set_routes
from quorate.app.routes.readiness import with_probe
from quorate.client.access.leader_calls import LeaderCalls
from quorate.client.request_table import RequestTable
from quorate.deploy.deploy_stack import StackDeploy
from quorate.deploy.findings import Level
from quorate.deploy.read.files import read_files
from quorate.deploy.release_rules import ReleaseRules
from quorate.swarm.retry import Deadline


@dataclass
class Releases:
    leader: LeaderCalls
    table: RequestTable
    folder: Path

    def draft(self, stack, env="", **services):
        files = (self.folder / "compose.quorate.yaml", *self.folder.glob(f"compose.quorate.{env}.yaml"))
        live = self.leader.ask(lambda engine: engine.objects("service"))
        return Draft(
            application=Application(self.folder, files, stack, "project", env=env),
            model={},
            document={"version": "3.8", "services": deepcopy(services)},
            folder=self.folder,
            live={name: raw["Spec"] for name, raw in live.items()},
            table=self.table,
            ask=self.leader.ask,
        )

    def planned(self, stack, **services):
        draft = self.draft(stack, **services)
        assert list(plan_routes(draft)) == []
        return draft

    def route(self, stack, routes=None):
        """Route to the serving tasks, and to `routes` or else the services' labels."""
        state, history = self.leader.ask(
            lambda engine: (engine.stack(stack), StackHistory.read(engine, stack))
        )
        serving = routes_of((find_serving(state, history, 0, responds=True) or state).specs)
        routes = routes_of(state.specs) if routes is None else routes
        set_routes(self.leader, self.table.plan, stack, routes, serving=serving, report=print)

    def deployment(self, draft, strict=()):
        stack, file = draft.application.stack, self.folder / "stack.yaml"
        file.write_text(json.dumps(draft.document))
        rules = ReleaseRules(add_defaults=add_probes, strict_addresses=frozenset(strict))
        return StackDeploy(
            self.leader, stack, read_files(stack, [str(file)]), True, Deadline(600), print, rules=rules
        )

    def deploy(self, draft, strict=()):
        """Return the services' final states."""
        deployment = self.deployment(draft, strict)
        deployment.run(approve)
        return {progress.state for progress in deployment.outcome.services}

    def release(self, stack, **services):
        draft = self.planned(stack, **services)
        self.route(stack, draft_routes(draft))
        states = self.deploy(draft)
        self.route(stack)
        return states


def add_probes(specs, *_):
    return {
        n: with_probe(spec, None) if "quorate.port" in spec["Labels"] else spec for n, spec in specs.items()
    }, ()


def approve(preview):
    assert [finding for finding in preview.findings if finding.level is not Level.NOTE] == []
