"""Find what cannot run, or would not run as the user meant.

checks.py   the list of checks; start here
context.py  the facts that they need, and their only I/O
prepare.py  run them, and assemble the preview and the order of the writes

Each other module checks the subject that it is named after. ../catalogue/ describes each finding's code.
"""
