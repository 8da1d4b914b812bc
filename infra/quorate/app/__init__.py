"""Release and operate an application from its repository. `quorate.deploy` writes its services.

Start with release/command.py, which uses these parts in order:

application.py  find the repository's Compose files, its cluster and its stack
session.py      every command's connection, lock, waits and suggested commands
variables/      choose between the stored variables and `.env`
compose/        let Docker Compose read the files
deployed/       read what is serving, and its data; ownership.py checks that the stack is ours
prepare/        turn Compose's model into the stack file of draft.py; translate/ converts its keys
checks/         report likely mistakes
storage/        place the volumes
database/       run PostgreSQL on RDS
build/          build and push the images
routes/         route host names to services, and request their URLs
release/        the release itself, and its automatic rollback

init/ writes compose.quorate.yaml, and operate/ has `ps`, `logs`, `run`, `stop` and their siblings.
former_owners.py remembers the volumes of removed stacks. needed_services.py finds what others depend on.
haproxy_renewal.py updates the ingress's image. private_folder.py holds temporary files with secrets.
variable_changes.py checks `variables set` and its siblings against the running release.
"""
