"""Keep one record of each stack's data outside the swarm. Services are renamed and restored; data is not.

record.py   the record, and the data that service specs use
consent.py  the rule for leaving recorded data, and the record afterwards: start reading here
"""
