"""Deploy Compose files as a Docker stack, wait for convergence, and store revisions for rollback.

`quorate cluster deploy` and `quorate deploy` share this pipeline. Start with deploy_stack.py, which runs the
first five folders in order.

read/             turn Compose files, env files and secrets into Engine API specs
plan/             decide what to write, and preview the changes
check/            find what cannot run, or would not run as the user meant; see check/checks.py
write/            write the objects and services, in dependency order
follow/           decide whether each service has converged or failed

adjust/           restart or scale services with the same steps
revisions/        store previous specs in the swarm; revision_changes.py compares two
history.py        record each deployment, and choose the release to roll back to
catalogue/        the level, meaning and remedy of each finding; codes.py groups them by level
findings.py       how every step reports a note, a warning, a hazard or a problem
deployment.py     the last two steps, as calls that a release can verify in between
outcome.py        the result of a deployment; progress_events.py has its progress
release_rules.py  how the release of an application differs
scaled_counts.py  what `scale` and `restart` have changed
written_data.py   the data that an image can change
edge_network.py   the router's network; probe_terms.py has the readiness probe's argument
stack_specs.py    the specs of a stack and their references
deploy_lock.py    allow one deployment per stack at a time; stack_access.py takes the lock, and waits
"""
