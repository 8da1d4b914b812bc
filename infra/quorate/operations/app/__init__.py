"""Deploy and operate an application from its repository. `operations.deploy` writes its services.

Start with release/command.py, which uses these parts in order:

application.py  find the repository's Compose files, its cluster and its stack
variables/      choose between the stored variables and `.env`
compose/        let Docker Compose read the files
stack_file/     turn Compose's model into a stack file with safe defaults; translate/ converts its keys
checks/         report likely mistakes
storage/        place the volumes, and record the stack's data
database/       run PostgreSQL on RDS
build/          build and push the images
routes/         route host names to services, and request their URLs

The other commands are in overlay/ (`init`), transfer/ (`data`) and daily/ (`run`, `stop` and others).
"""
