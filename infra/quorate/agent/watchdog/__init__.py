"""The watchdog keeps a manager's engine from freezing, and recovers one that has frozen.

__main__.py      entry point: runs the connection guard and the engine monitor
connections.py   closes stalled connections to other managers, on which the engine would freeze
goroutines.py    reads from a goroutine dump whether the Raft loop is blocked
monitor.py       detects a frozen engine, and escalates to a restart
restarts.py      the backoff between restarts
"""
