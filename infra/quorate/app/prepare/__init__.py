"""Turn Docker Compose's model into a stack file with safe defaults.

steps.py          the steps in order; overlay_review.py runs some of them for `init`
update_order.py   choose whether a new task starts before the old one stops
task_defaults.py  add the probe, the stop period and recovery_period.py to the services that change
"""
