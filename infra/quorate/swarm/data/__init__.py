"""Keep one record of each stack's data outside the swarm. Services are renamed and restored; data is not.

servers.py    the table of data servers, and which service is one
identity.py   the parts of a database's identity
record.py     the record, and the data that service specs use
consent.py    the rule for leaving recorded data, and the record afterwards: start reading here
"""
