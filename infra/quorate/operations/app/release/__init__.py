"""Release an application, and restore the previous release after a failure.

command.py    the steps in order; start here
candidate.py  the files or the earlier revision to release
session.py    the options, and the steps that a release shares with its restore
state.py      the progress and the result
serving.py    record what is serving
restore.py    restore that after a failure; rollback.py decides whether it is safe
"""
