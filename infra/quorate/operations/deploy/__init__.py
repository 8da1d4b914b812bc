"""Deploy Compose files as a Docker stack, wait for convergence, and store revisions for rollback.

deploy_stack.py    the deployment steps
compose.py         run `docker stack config` and `docker stack deploy`
stack_file.py      parse the output of `docker stack config`
env_files.py       read variables for Compose files
convert.py         record the specs that the Docker CLI would write
stack_specs.py     those specs and their references
content_names.py   name configs and secrets by their content
prepare.py         run the checks
validation.py      find what the engine would reject
durable_checks.py  find the uses of durable volumes that cannot work
durable_zones.py   choose the zone of each service with durable volumes
ports.py           find reserved and conflicting ports
capacity.py        find unschedulable tasks and their cause
pool_growth.py     read the limits of autoscaled pools
write.py           write objects and services
preview.py         forecast changes, unschedulable tasks and zone outages
data_warnings.py   warn about unreplicated local data
replica_counts.py  preserve the replica counts of autoscaled services
convergence.py     decide whether a service has converged or failed
revisions.py       store previous specs in the swarm
deploy_lock.py     allow one deployment per stack at a time
leader_calls.py    retry engine calls across leader changes
"""
