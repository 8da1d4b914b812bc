"""Gives each task the credentials of its IAM role.

    task ──HTTP on its own loopback──► endpoint ──mutual TLS──► issuer ──► STS
                                       (each node)              (each manager)

endpoint/       listens inside each task's network namespace, and renews its credentials
issuer/         checks the task in the swarm, and assumes its role
protocol.py     the messages between them
runtime.py      the runc wrapper, which holds a task until its endpoint is ready
hold_start.py   the program with which the wrapper waits
"""
