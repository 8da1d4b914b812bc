"""Scheduled and requested runs of jobs.

run_rules.py  decide which runs start, with the due times of `quorate.scaling.job_schedule`
limits.py     decide which runs must stop
scheduler.py  apply those decisions; logins.py chooses a run's registry credentials
"""
