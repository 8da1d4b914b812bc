"""The commands that developers run in the repository of an application.

A command's module has its name, except that `exec` is execute.py. The others are:

common.py            the options that select an environment
command.py           open a command's session; command_progress.py prints its progress
release_report.py    print the course and the result of `deploy` and `rollback`
release_display.py   their updating lines on a terminal; release_failure.py lays out a failure
seen_notes.py        the notes that a terminal has already shown
stack_change.py      what `restart`, `scale` and `remove` share
serving_text.py      whether the application is serving, for `status` and `ps`
task_table.py        the tasks of `ps SERVICE`
request_log.py       `logs --requests`
init.py              the application's part of `quorate init`
"""
