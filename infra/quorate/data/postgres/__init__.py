"""Export, load and switch PostgreSQL databases. A copy is another database on the same server.

find.py         a stack's databases, and the task of each
store.py        the names of copies, and the switch; start here
load.py         checks a source, and fills a new database while guard.sql watches the disk
psql_input.py   the input of the psql session that loads; failures.py reads its output
wide_path.py    when a load needs more than the dump's own search path, and what each path risks
permissions.py  the owners and grants of the loaded objects
dump_file.py    recognizes a dump; script.py filters plain SQL
url.py          the login of another server
client.py       runs tools.sh and the SQL files in the task
"""
