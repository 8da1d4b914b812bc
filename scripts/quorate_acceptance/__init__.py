"""The program behind scripts/acceptance. It tests Quorate through its public commands.

__main__.py       arguments and consent
run.py            the record of one run, and the execution of its commands
steps.py          the commands from `quorate init` to the drill
site_project.py   the application of a run with a domain
site_steps.py     that application's steps, from HTTPS to a reboot
cleanup.py        `quorate down`, and the removal of the resources that outlive a stack
leftovers.py      the run's resources that still exist
public_report.py  the result, without names or addresses
lab.py            the lab in place of an AWS account
"""
