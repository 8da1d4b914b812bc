"""Recommend task sizes from usage history, and apply them without downtime.

    read_histories.py  fetch each node's history through the leader
    service_advice.py  compute a service's recommended resources
    resize_service.py  apply them with a start-first update

The calculations are in `quorate.scaling.task_sizes`.
"""
