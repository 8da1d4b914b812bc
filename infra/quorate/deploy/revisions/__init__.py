"""A stack's previous specs, which are kept in the swarm so that any operator or pipeline can roll back.

revision.py  a revision, and what it records about its deployment
store.py     read and write revisions
lineage.py   relate revisions to releases, and choose the ones to keep
"""
