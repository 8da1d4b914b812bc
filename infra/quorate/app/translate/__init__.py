"""Turn Docker Compose's model of an application into a file for `docker stack deploy`.

Whatever is refused is also left out of the file, so that the later checks report their findings in the same
run. Both formats write a literal $ as $$, so values are unescaped only where this package uses them.

document.py       the order of the translation; start here
services.py       the settings that Swarm spells differently
mounts.py         a service's mounts; mounted_files.py delivers the repository's files as configs
modes.py          the file modes of configs, secrets and tmpfs mounts
health_check.py   make a check that calls its service by name call its own task
sources.py        what Compose's JSON omits: line numbers and `x-quorate`
locations.py      point a finding at the line that causes it
"""
