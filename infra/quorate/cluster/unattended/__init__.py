"""`quorate cluster upgrade --unattended`. Start reading at `run.py`.

It has no state of its own: each run derives the remaining work from AWS and the table. It never consents to
deleting data, and the steward decides which services may be interrupted.
"""
