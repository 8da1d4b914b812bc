"""Deploy Compose files as a Docker stack, wait for convergence, and store revisions for rollback.

deploy_stack.py      the deployment steps
planner.py           turn files or a revision into checked specs
compose.py           run `docker stack config` and `docker stack deploy`
compose_document.py  parse a Compose file into YAML nodes
compose_edits.py     edit current Compose files for the Docker CLI
ignored_keys.py      name the keys that have no effect in a swarm
dependencies.py      read `depends_on`
stack_file.py        parse the output of `docker stack config`
env_files.py         read variables for Compose files
env_values.py        expand `${NAME}` in their values
convert.py           record the specs that the Docker CLI would write
stack_specs.py       those specs and their references
content_names.py     name configs and secrets by their content
secret_sources.py    fill secrets from AWS
migrations.py        decide which migrations run
prepare.py           run the checks
validation.py        find what the engine would reject
durable_checks.py    find the uses of durable volumes that cannot work
durable_zones.py     choose the zone of each service with durable volumes
ports.py             find reserved and conflicting ports
capacity.py          find unschedulable tasks and their cause
pool_growth.py       read the limits of autoscaled pools
rollout_order.py     decide which services may be written next
rollout.py           write them in that order and report progress
write.py             write objects and services
preview.py           forecast changes, unschedulable tasks and zone outages
data_warnings.py     warn about unreplicated local data
replica_counts.py    preserve the replica counts of autoscaled services
convergence.py       decide whether a service has converged or failed
revisions.py         store previous specs in the swarm
deploy_lock.py       allow one deployment per stack at a time
leader_calls.py      retry engine calls across leader changes
"""
