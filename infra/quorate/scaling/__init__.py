"""Service autoscaling calculations, as pure functions shared by the leader and by replays.

scale_labels.py     parses and validates `quorate.scale.*` labels
schedule.py         cron schedules for replica limits
job_schedule.py     the due times of jobs; time_zones.py finds their zones
schedule_review.py  finds likely mistakes in both; cron_dialects.py translates other notations
replica_count.py    computes the replica count for a load
recorded_load.py    reads historical load from a recording or from Prometheus
replay.py           replays scaling decisions on a virtual clock
task_sizes.py       recommends reservations and limits

`quorate.agent.steward.autoscale` collects samples and applies decisions. See docs/clusters/autoscaling.md.
"""
