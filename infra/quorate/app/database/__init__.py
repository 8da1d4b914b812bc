"""Run a Compose file's PostgreSQL service on RDS, without a change to the application.

The service becomes two: a TCP relay under its own name, and a migration that creates its login and database.
No release may point the stack at other data without `--allow database-change`.

postgres.py       which services RDS can replace
step.py           the step that writes the stack file: start reading here
services.py       the relay (relay.cfg) and the migration (setup.sh)
relay_stop.py     how a relay stops
transition.py     the checks, the switch and the login test of a release: read this next
identity.py       which data each service serves
rebase.py         a revision on the current databases
switch.py         the stop before a change
login.py          the logins that specs declare
clients.py        the passwords that a service may use
old_passwords.py  the settings that a new password has missed
setup_plan.py     whether the migration has work, and its spec
setup_runs.py     its runs outside a rollout
client.py         the one-off task of `exec` and `run`
restore_plan.py   the plan of `data restore --time`, from the facts in instances.py
overview.py       the instance's state for `ps`
logs.py           the server's log for `logs`
"""
