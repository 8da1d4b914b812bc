"""Check every step of the official provider against the lab's provider and the program's intent."""

from contextlib import contextmanager
from unittest.mock import patch

from quorate_lab.provider.provider import Provider
from quorate_lab.pulumi_engine import run

from .adapter import BridgedDeployment, OfficialProvider, stored
from .plugin import start_plugin
from .translate import normalized, type_name


@contextmanager
def official_provider(endpoint):
    """Make the lab's engine use the official provider in this process."""
    with start_plugin(endpoint) as plugin:
        provider = ComparingProvider(plugin)
        with patch.multiple(run, Provider=provider, Deployment=BridgedDeployment):
            yield provider


class ComparingProvider(OfficialProvider):
    """Collects `problems`: differing verdicts, removed values that stay, and changes that never settle."""

    def __init__(self, plugin):
        super().__init__(plugin)
        self._lab = Provider(None)
        self.problems = set()

    def diff(self, token, old, new):
        official = super().diff(token, old, new)
        lab = self._lab.diff(token, *(self._lab.check(token, "", {}, inputs).inputs for inputs in (old, new)))
        if verdict(official) != verdict(lab):
            self.problems.add(f"{type_name(token)}: official {official}, but lab {lab}")
        if not official.changed and old != new:
            self._check_removed(token, old, new, stored(old)[0])
        return official

    def apply(self, token, old, new):
        live = super().apply(token, old, new)
        self._check_removed(token, old, new, stored(live.inputs)[0])
        if changed := super().diff(token, live.inputs, new).changed:
            self.problems.add(f"{type_name(token)}: {changed} still differ after they were applied")
        return live

    def _check_removed(self, token, old, new, state):
        for path in kept_values(self.schema(token), self.config(token, old), self.config(token, new), state):
            self.problems.add(f"{type_name(token)}: {path} was removed but stays in effect")


def verdict(diff):
    return "replace" if diff.replaces else "update" if diff.changed else "same"


def kept_values(schema, old, new, state):
    """Yield the paths that the old configuration sets, the new one does not, and the state still has."""
    for name, field in schema.items():
        before, after, actual = old[name], new[name], state[name]
        if not (before and normalized(actual)):
            continue
        if not after:
            if field.collection or actual == before:
                yield name
        elif field.kind == "map":
            yield from (f"{name}.{key}" for key in before.keys() - after.keys() if key in actual)
        elif field.fields and (field.kind == "list" or field.at_most_one):
            for blocks in zip(before, after, actual, strict=False):
                yield from (f"{name}.{path}" for path in kept_values(field.fields, *blocks))
