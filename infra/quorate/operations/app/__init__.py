"""Deploy an application from its repository. `operations.deploy` checks and writes its services.

Start with release.py, which runs these steps in order:

application.py  find the repository's Compose files, its cluster and its stack
variables/      choose between the stored variables and `.env`
compose_cli.py  let Docker Compose read the files
steps.py        turn Compose's model into a stack file, the `Draft`, with safe defaults
build/          build and push the images
task_defaults.py  add the probe and the stop period to the services that change
serving.py      record what is serving
routes/         route host names to services, and request their URLs
restore.py      restore what was serving after a failure; rollback.py decides whether that is safe
"""
