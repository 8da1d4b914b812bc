"""Tracks which nodes hold user data, and decides whether a running instance may be terminated.

termination_checker.py  the one check before a running instance is terminated; start here
clearance.py            the last check before a disk may be deleted
collector.py            poll the nodes' inventories in a thread; poll.py has one round
kept_managers.py        keep the disk of a departing manager that has data
left_behind.py          find data whose service has moved away
warnings.py             the warnings in `status`
"""
