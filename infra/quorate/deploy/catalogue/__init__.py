"""The level, meaning and remedy of every finding. Users script against the codes, so never rename one.

Run `make reference` after a change. The entries are Python, so that no command parses a file at startup.
"""

from quorate.deploy.catalogue import hazards, notes, problems

ENTRIES = (*problems.ENTRIES, *hazards.ENTRIES, *notes.ENTRIES)
