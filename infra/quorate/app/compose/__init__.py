"""Read an application's Compose files.

cli.py            run Docker Compose
view.py           show it a repository in which some files are replaced
host_mentions.py  find a service's host name in other services
"""
