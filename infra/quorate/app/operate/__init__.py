"""Operate a deployed application.

overview.py      `ps`; usage.py and recent_requests.py supply its figures
task_rows.py     `ps SERVICE`; task_facts.py finds a task's revision and its end
serving.py       whether each route serves; serving_reader.py reads the facts
one_off_task.py  `run`, with the spec of one_off_spec.py
stack_change.py  `remove`, and the checks and waiting of `stop` and `start`
log_readers.py   `logs`
task_marks.py    the start and the end of each task in those logs
pause.py         `stop` and `start`; pause_rules.py chooses the services
lockouts.py      the services that an unfinished deployment has locked out of their database
"""
