"""The table of moved and deprecated names, by the module that had them.

    "old": ":new"         renamed
    "old": "a.other"      moved
    "old": "a.other:new"  both

Module paths may be old ones. A renamed method or field needs an alias in its class instead.
"""

MOVED_NAMES: dict[str, dict[str, str]] = {
    "quorate.layout": {"Plan": ":RankedLayouts", "admit": ":may_promote", "gate": ":may_remove"},
}
