"""Decide what to write. Nothing here changes the swarm.

planner.py            the plan; start here
preview.py            its changes, unschedulable tasks and exposure to a zone outage
pinning.py            pins for local data; followed_pins.py has those of jobs and migrations
durable_zones.py      the zone of durable volumes; durable_checks.py finds their misuse
migrations.py         the services that must complete first
schedules.py          scheduled jobs
content_names.py      a name for each version of a config or secret
replica_counts.py     the counts of autoscaled services
probes.py             readiness probes
deferred_settings.py  changes that alone must not restart a service; see also deferred_modes.py
"""
