"""Read the input: Compose files, variables and secrets.

files.py             read and validate the files, before a connection is opened; start here
compose.py           run the Docker CLI, which merges and interpolates them
compose_document.py  parse them, to find what it would reject; compose_edits.py edits that away
convert.py           convert them to Engine API specs
specs.py             the specs to deploy, from files or from a revision
env_files.py         the `--env-file` files of `cluster deploy`; env_values.py expands their values
variables/           find the values that Docker Compose would read differently
secret_sources.py    secrets from Parameter Store or Secrets Manager
registry_access.py   image lookups; ecr_access.py has those for ECR
cluster.py           the facts from the cluster's table and AWS
request.py           the user's request

Each other module reads the key or the fact that it is named after. The `.env` of `quorate deploy` is read in
app/variables/dotenv.py.
"""
