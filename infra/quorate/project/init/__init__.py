"""Generate a user's own Pulumi project.

blueprint.py         the cluster sizes, and the choices that define a project
choices.py           the default name and region, the databases, and the next commands
zones.py             availability zones that offer a size's instance types
requirement.py       the requirement that points to Quorate's install source
files.py             render the templates and write them without overwriting
existing_project.py  recognize the files of an earlier `init`
ingress_stack.py     copy the ingress example
repository.py        fit the project into an application's repository
"""
