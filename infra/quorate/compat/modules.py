"""The table of moved modules: the old import path, and the new one.

    "a.old": "a.new"                  moved; for a package, this covers every module in it
    "a.old": ("a.new", "a.other")     split; `a.old` is `a.new`, and names that it lacks come from the others
    "a.old": ("a.old", "a.old.part")  split or turned into a package, while the path still exists
    "a.old.__main__": "a.old.part"    keeps `python -m a.old` working after it became a package

A target may have a row of its own, so a second move needs no change to the first row.
"""

MOVED_MODULES: dict[str, str | tuple[str, ...]] = {
    "quorate.lab": "quorate_lab",
}
