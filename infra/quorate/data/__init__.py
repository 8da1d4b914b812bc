"""Export, import, copy and restore a stack's databases and volumes.

Each of them is a store (`stores`), which has its live data and named copies beside it. A command becomes a
plan (`plans`), which `hazards` can refuse. Its data is loaded into a new copy while the application serves
(`copies`), and compared with the live data (`review`). From there on, every command restores a copy. Only the
switch (`switch`) touches the live data, and it only renames. The standard tools do the work (`shell`,
`tasks`).

postgres/      the stores of PostgreSQL databases
volumes/       the stores of volumes
session.py     one command's lock, stores and record
overview.py    `data list`
exports.py     the format of an export; matching.py pairs its stores with the stack's
delivery.py    bring a load its input, through bucket.py or the login
supervised.py  follow a load through reconnections, while supervisor.py runs it on the node
"""
