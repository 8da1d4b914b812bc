"""Deploy Compose files as a Docker stack, wait for convergence, and store revisions for rollback.

Start with deploy_stack.py, which runs these steps in order:

read/    turn Compose files, variables and secrets into Engine API specs
plan/    decide what to write, and preview the changes
check/   find what cannot run, or would not run as the user meant; see check/checks.py
write/   write the objects and services, in dependency order
follow/  decide whether each service has converged or failed

adjust/          restart or scale services with the same steps
deployment.py    the last two steps, as calls that a release can verify in between
outcome.py       the result of a deployment
release_rules.py how the release of an application differs
scaled_counts.py what `scale` and `restart` have changed
written_data.py  the data that an image can change
edge_network.py  the router's network; probe_terms.py has the readiness probe's argument
early_login.py   log in while the command still imports its modules
findings.py      how every step reports a note, a hazard or a problem
catalogue/       the level, meaning and remedy of each finding; codes.py groups them by level
stack_specs.py   the specs of a stack and their references
revisions.py     store previous specs in the swarm
revision_changes.py what differs between two revisions
history.py       record each deployment, and choose the release to roll back to
deploy_lock.py   allow one deployment per stack at a time; _stack_access.py takes the lock, and waits
leader_calls.py  retry engine calls across leader changes
"""
