"""The team's use of `quorate stop`, `start` and `data`, while orders arrive.

1. Every acknowledged row and file is live or in a listed copy, until the team deletes that copy.
2. A server sees all of the old data or all of the new data, also after an interruption.
3. Exit code 0 means that the requested data is served, or that `start` serves it with the former counts.
4. A repeat or a printed command finishes an interrupted one.
5. Only a release runs a migration.
6. While a switch is recorded, a repeat loads nothing.
7. A declined load changes nothing, and stays as a copy that can be restored.
"""

import re
from contextlib import contextmanager
from dataclasses import dataclass, replace
from types import SimpleNamespace
from unittest.mock import patch

from quorate.app.database.instances import restored_name
from quorate.client.data_records.store import RecordStore
from quorate.timestamps import format_timestamp

from .....memory_swarm.cluster import service
from ..real_rds import app, url
from .checkout import UPLOADS
from .orders import only
from .team import Team

_UNDO = re.compile(r"undo it with `quorate ([^`]+)`")
_FINISH = re.compile(r"To finish it: `?quorate (data restore [\w-]+)")


@dataclass(frozen=True)
class _Saved:
    """The contents of an export or a copy, and the places that they are from."""

    places: dict
    contents: frozenset


class DataTeam(Team):
    """Each action begins and ends with a running application."""

    def __init__(self, *arguments, orders, project, site):
        super().__init__(*arguments)
        self._orders = orders
        self._project = project
        self._site = site
        self._exports = {}
        self._copies = {}

    def stop_and_start(self):
        with self._maintenance(stop_rate=1):
            before = self._live()
            if self._chance(0.5):
                self._finish("deploy")
                assert self._is_stopped(), "a release has started the application"
        assert self._live() >= before, "a stop has lost data"

    def export(self):
        directory = f"../{self._name('export')}"
        with self._maintenance():
            tasks = self._markers.running()
            self._exports[directory] = _Saved(self._files.places, self._live())
            self._finish("data", "export", directory, done="is not empty")
            assert self._markers.running() == tasks, "an export has replaced tasks"
        return directory

    def import_export(self):
        volume = self._files.places["file"]
        fitting = [name for name, saved in self._exports.items() if saved.places["file"] == volume]
        directory = self._random.choice(fitting or [self.export()])
        with self._maintenance():
            self._replace(self._exports[directory].contents, "import", directory, starts=self._is_serving())

    def decline_import(self):
        directory = self.export()
        with self._maintenance():
            before = (self._live(), self._markers.running())
            others = self._listed().keys()
            with patch("sys.stdin", SimpleNamespace(isatty=lambda: True, readline=lambda: "n")):
                self._attempt(("data", "import", directory), None, "not confirmed")
            assert (self._live(), self._markers.running()) == before, "a declined import has changed the site"
            (name,) = self._listed().keys() - others
            self._copies[name] = self._exports[directory]

    def copy_stack(self):
        stack, places = self._deploy_source()
        contents = self._orders.read(places)
        options = self._random.choice([[], ["--start"]])
        with self._maintenance():
            self._replace(contents, "copy", f"--from={stack}", *options, starts=bool(options))
        assert self._orders.read(places) == contents, "a copy has changed its source"

    def restore_copy(self):
        name = self._choose_copy()
        with self._maintenance():
            self._replace(self._copies.pop(name).contents, "restore", name, starts=self._is_serving())

    def delete_copy(self):
        name = self._choose_copy()
        with self._maintenance():
            before = self._live()
            self._finish("data", "delete", name, "--yes", done="has no copy")
            assert not self._orders.read(self._copies.pop(name).places, name), "the copy still has data"
            assert name not in self._listed(), "the deleted copy is listed"
            assert self._live() == before, "a deletion has changed the live data"

    def restore_time(self):
        with self._maintenance():
            former = self._files
            rows = only("row", self._live())
            self._shop.sleep(4)
            time = format_timestamp(self._shop.swarm.now - 2)
            name = restored_name(former.instance, time)
            self._rds.back_up(former.instance, name)
            self._add_order()

            self._change_instance(name, rows, "--time", time)
            assert self._project.databases[name]["restore"] == {"from": former.instance, "time": time}
            kept = former.instance
            if self._chance(0.4):
                self._change_instance(kept, only("row", self._orders.read(former.places)), kept)
                kept = name
            if self._chance(0.4):
                self._delete_instance(kept)

    @contextmanager
    def _maintenance(self, stop_rate=0.25):
        """Sometimes stop the application first. Afterwards, the same release must serve."""
        self._clean_up()
        self._files.write(self._shop)
        self._project.declare_servers()
        self._add_order()
        tasks = self._shop.running()
        if self._chance(stop_rate):
            self._finish("stop")
            assert self._is_stopped(), "a task has survived the stop"
        yield
        if self._is_stopped():
            self._finish("start")
        self._markers.accepts_imports = False
        assert self._is_serving(), "the site does not respond"
        self._add_order()
        assert self._shop.running() == tasks, "other tasks are running than before"
        assert self._copies.keys() <= self._listed().keys(), "a kept copy is no longer listed"
        for name, saved in self._copies.items():
            assert self._orders.read(saved.places, name) == saved.contents, f"copy {name} has changed"

    def _replace(self, incoming, *arguments, starts):
        before = self._live()
        was_stopped = self._is_stopped()
        others = self._listed().keys() - set(arguments)
        self._markers.accepts_imports = True
        with self._orders.arriving(self._files) as traffic:
            is_replaced = self._finish_or_undo("data", *arguments, "--yes")
        assert self._is_serving() if starts else self._is_stopped(), f"expected starts={starts}"
        assert was_stopped or traffic.acknowledged, "the site has not served before the switch"
        assert traffic.seen <= {before, incoming}, "a server has seen a mixture of old and new data"
        found = self._live()
        assert found - traffic.acknowledged == (incoming if is_replaced else before), "the wrong data is live"
        places = self._files.places
        for name, is_complete in self._listed().items():
            if is_complete and name not in others:
                self._copies[name] = _Saved(places, self._orders.read(places, name))
                found |= self._copies[name].contents
        assert before | incoming | traffic.acknowledged <= found, "an acknowledged write is lost"

    def _change_instance(self, name, rows, *arguments):
        former = self._files
        before = self._live()
        was_stopped = self._is_stopped()
        self._markers.allowed["row"].add(replace(former, instance=name).places["row"])
        done = "already restored" if "--time" in arguments else "already uses"
        with self._orders.arriving(former) as traffic:
            self._finish("data", "restore", *arguments, "--yes", done=done)
        self._edit(instance=name)
        self._markers.allowed["row"] = {self._files.places["row"]}
        assert self._rds.relayed(former.relay) == name, "the relay leads to another instance"
        assert self._is_stopped() == was_stopped, "the restore has stopped or started the application"
        assert self._live() - traffic.acknowledged == rows | only("file", before), "the wrong data is live"
        assert former.instance in self._listed(), "the former instance is not listed"
        found = self._live() | self._orders.read(former.places)
        assert before | traffic.acknowledged <= found, "an acknowledged write is lost"

    def _delete_instance(self, name):
        remaining = self._rds.servers.keys() - {name}
        self._finish("data", "delete", name, "--yes", done="has no copy")
        assert self._rds.servers.keys() == remaining, "the wrong instances remain"
        for copy, saved in list(self._copies.items()):
            if saved.places["row"].startswith(f"{name}/"):
                del self._copies[copy]

    def _finish_or_undo(self, *arguments):
        """Return False if the team has undone an interrupted switch."""
        interruption = self._interruption(arguments[1])
        if self._chance(0.5):  # Only the database has switched then.
            interruption = replace(interruption, writes=1, further_calls=0, suffix=".switch")
        result = self._attempt(arguments, interruption)
        if result and result.code == 0:
            return True
        undo = result and _UNDO.search(result.stderr)
        if undo and self._chance(0.5):
            self._finish(*undo[1].split(), "--yes", done="has no copy")
            return False
        if finish := _FINISH.search(self._terminal.attempt(["data"]).stdout):
            if self._chance(0.4):
                self._terminal.note("a colleague tries to bring the site back")
                self._terminal.attempt([self._random.choice(["start", "deploy"])])
            if self._chance(0.4):
                arguments = (*finish[1].split(), "--yes")
        self._finish(*arguments, done="has no copy", is_repeat=True)
        return True

    def _finish(self, *arguments, done=None, is_repeat=False):
        """Repeat a command until it ends. `done` is a repeat's refusal if no work has remained."""
        command = arguments[1] if arguments[0] == "data" else arguments[0]
        while True:
            interruption = self._interruption(command) if self._chance(0.6) else None
            result = self._attempt(arguments, interruption, done if is_repeat else None)
            if result and (result.code == 0 or not self._terminal.was_interrupted):
                return
            is_repeat = True

    def _attempt(self, arguments, interruption, refusal=None):
        migrations = len(self._shop.runs("shop_migrate"))
        switch = RecordStore(self._shop.table.session, "memory").read("shop").switch
        if switch and switch.is_renamed and "copy" in arguments:
            refusal = "the source may have changed"
        result = self._terminal.attempt(arguments, interruption)
        assert not (switch and result and "loading beside" in result.output), "a repeat has loaded again"
        assert "deploy" in arguments or len(self._shop.runs("shop_migrate")) == migrations, "a migration ran"
        if not self._terminal.was_interrupted:
            assert result.code == 0 or (refusal and refusal in result.stderr), "the command has failed"
        if result and result.code == 0:
            self._terminal.check_logins()
        return result

    def _choose_copy(self):
        while True:
            if names := [name for name, saved in self._copies.items() if saved.places == self._files.places]:
                return self._random.choice(names)
            self._random.choice([self.import_export, self.copy_stack])()

    def _deploy_source(self):
        """Return another stack with an order, and its places."""
        stack = self._name("source")
        volume = self._files.volume
        self._rds.create(stack)
        services = app(database=stack) | {"web": service(volumes=[f"{volume}:{UPLOADS}"])}
        self._shop.write(services, volumes={volume: {"x-quorate": {"storage": "efs"}}})
        overlay = self._shop.folder / "compose.quorate.yaml"
        overlay.write_text(overlay.read_text().replace("shop", stack))
        self._shop.succeed("deploy")
        self._rds.psql(url(), "CREATE TABLE marker (content text)", stack).check_returncode()
        places = {"row": f"{stack}/shop", "file": f"{stack}_{volume}"}
        self._orders.add(url(), places)
        return stack, places

    def _listed(self):
        """Return whether each copy is complete."""
        document = self._shop.succeed("data", "--json").document
        assert not document["warnings"], document["warnings"]
        return {copy["name"]: copy["complete"] for copy in document["copies"]}

    def _add_order(self):
        self._orders.add(self._files.url(self._files.password), self._files.places)

    def _live(self):
        return self._orders.read(self._files.places)

    def _is_serving(self):
        return self._site.responses() == {(200, str(self._files.version))}

    def _is_stopped(self):
        return {task.name for task in self._markers.running()} == {f"shop_{self._files.relay}"}
