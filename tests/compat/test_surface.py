"""Each item that the user docs of the last release show still exists, or its break has a changelog step."""

import re
from pathlib import Path

import pytest
import yaml

from . import surface

RECORDED = yaml.safe_load(Path(__file__).with_name("surface.yaml").read_text())
BREAKS = yaml.safe_load(Path(__file__).with_name("breaks.yaml").read_text())
PRINTED = "JSON of "


def accepts_old_calls(old, new):
    """Whether every call that fits the old signature binds the same way in the new one."""
    before, after = (re.findall("[^,]+", text) for text in (old, new))
    old_order, new_order = (re.findall(r"\w+", text.partition("*")[0]) for text in (old, new))
    if "*args" in after:
        old_order = old_order[: len(new_order)]
    kept = all(word in ("*", *after) or f"{word}=" in after for word in before)
    newly_required = [word for word in after if word.isidentifier() and word not in before]
    return kept and not newly_required and new_order[: len(old_order)] == old_order


def is_kept(item, offered):
    name, parenthesis, old = item.removesuffix(")").partition("(")
    if item in offered or not parenthesis:
        return item in offered
    signatures = (other[len(name) + 1 : -1] for other in offered if other.startswith(f"{name}("))
    return any(accepts_old_calls(old, new) for new in signatures)


def lost_items(recorded, offered):
    """Return the items that are missing, as `breaks.yaml` names them."""
    lost = recorded.keys() - offered.keys()
    for group in recorded.keys() & offered.keys():
        lost |= {f"{group}: {item}" for item in recorded[group].split() if not is_kept(item, offered[group])}
    return lost


def assert_only_listed_breaks(offered, *, printed):
    recorded = {group: items for group, items in RECORDED.items() if group.startswith(PRINTED) == printed}
    listed = {item for items in BREAKS.values() for item in items if item.startswith(PRINTED) == printed}
    lost = lost_items(recorded, offered)
    assert not lost - listed, "\n".join(
        ["Restore these, or add them to breaks.yaml:", *sorted(lost - listed)]
    )
    assert not listed - lost, "\n".join(["These entries of breaks.yaml are stale:", *sorted(listed - lost)])


def test_each_documented_item_stays_or_is_a_listed_break():
    assert_only_listed_breaks(surface.offered(), printed=False)


def test_each_documented_json_field_is_printed_or_is_a_listed_break(real_compose, tmp_path, monkeypatch):
    assert_only_listed_breaks(surface.printed_fields(tmp_path, monkeypatch), printed=True)


def changelog_steps(changelog):
    """Return the bold titles under "What you must do" in the changelog's first section."""
    newest = changelog.split("\n## ")[1]
    steps = newest.partition("\n### What you must do\n")[2].partition("\n### ")[0]
    return set(re.findall(r"^- \*\*(.+?)\*\*", steps, re.MULTILINE))


def test_each_break_names_a_step_of_the_changelog():
    assert BREAKS.keys() - changelog_steps((surface.ROOT / "CHANGELOG.md").read_text()) == set()


def test_only_a_step_of_the_newest_section_counts():
    steps = "\n### What you must do\n\n- **{0} step.** Text.\n\n### Added\n\n- **{0} feature.** Text.\n"
    changelog = f"# Changelog\n\n## Unreleased\n{steps.format('New')}\n## 0.8.0\n{steps.format('Old')}"
    assert changelog_steps(changelog) == {"New step."}


def test_a_missing_group_item_or_parameter_is_lost():
    recorded = {"command a": "", "command b": "--kept --gone", "Python c": "(x) run(x,y=) stop()"}
    offered = {"command b": {"--kept", "--new"}, "Python c": {"(x,z=)", "run(x)", "stop()"}}
    assert lost_items(recorded, offered) == {"command a", "command b: --gone", "Python c: run(x,y=)"}


@pytest.mark.parametrize("new", ["a,b=,*,c=", "a=,b=,c=", "a,b=,d=,*,e=,c="])
def test_a_signature_that_allows_more_calls_is_kept(new):
    assert accepts_old_calls("a,b=,*,c=", new)


@pytest.mark.parametrize("new", ["a,b,*,c=", "a,d=,b=,*,c=", "x,b=,*,c=", "a,b=", "a,*,b=,c=", "a,b=,*,c=,d"])
def test_a_narrower_or_reordered_signature_is_lost(new):
    assert not accepts_old_calls("a,b=,*,c=", new)
