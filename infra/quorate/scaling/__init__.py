"""The arithmetic of services that follow their load: pure functions, for the leader and for a replay.

scale_labels.py   a service's labels `quorate.scale.*` as a rule, or the line that says what is wrong
schedule.py       other bounds at other times, by the fields of cron
replica_count.py  how many replicas a load needs now, and why
recorded_load.py  load of the past, from a record or from Prometheus
replay.py         the same decisions over such load, on a virtual clock
task_sizes.py     which reservation and limit a service's history suggests

`quorate.agent.steward.autoscale` measures and acts; docs/guides/autoscaling.md says it all for operators.
"""
