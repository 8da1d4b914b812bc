"""Write the planned objects and services, in order.

rollout.py         write each service once its dependencies are ready; start here
rollout_order.py   which services may be written next
stack_writes.py    the Engine API writes
unchanged.py       the updates that would have no effect
migration_runs.py  start migrations; single_runs.py follows other services that run once
adoption.py        keep an unready task from replacing a serving one
leftovers.py       stop the unready tasks of an unfinished update
resumption.py      continue an update that has lost a node
"""
