"""Turn Docker Compose's model of an application into a file for `docker stack deploy`.

Whatever is refused is also left out of the file, so that the later checks report their findings in the same
run. Both formats write a literal $ as $$, so values are unescaped only where this package uses them.
"""
