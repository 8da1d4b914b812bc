"""The program behind scripts/acceptance. It runs Quorate's public commands and imports none of its code.

__main__.py   arguments, consent and the summary
run.py        the record of one run, and the execution of its commands
steps.py      the commands from `quorate init` to the drill
cleanup.py    `pulumi destroy`, and the removal of the resources that outlive a stack
leftovers.py  the run's resources that still exist
lab.py        the lab in place of an AWS account
"""
