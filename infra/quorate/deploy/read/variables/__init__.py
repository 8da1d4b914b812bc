"""Find each variable that gets another value than Docker Compose would give it.

The Docker CLI's value is deployed, as by `docker stack deploy`, because a running service may depend on it.
No finding quotes a value.

sources.py        read the variables and env files that each program would see
expressions.py    compare each `${...}` in the Compose files
environments.py   compare each service's converted environment
interpolation.py  how each program substitutes variables
env_syntax.py     how Docker Compose reads an env file
"""
