"""Log options that Docker accepts and rejects, for tests of the schema and of real engines."""

from __future__ import annotations

BAD_LOG_OPTIONS = [
    ("json-file", {"max-size": "ten"}, "a positive size"),
    ("json-file", {"max-size": "0"}, "a positive size"),
    ("json-file", {"max-file": "0"}, "a positive integer"),
    ("json-file", {"compress": "yes"}, "true or false"),
    ("json-file", {"compress": "true", "max-file": "1"}, "at least 2"),
    ("json-file", {"mode": "async"}, "blocking or non-blocking"),
    ("json-file", {"max-buffer-size": "4m"}, "requires mode: non-blocking"),
    ("json-file", {"tag": "{{.Service}}"}, "Docker's fields"),
    ("json-file", {"tag": "{{.Name"}, "Docker's fields"),
    ("local", {"max-file": "1"}, 'unless compress is "false"'),
    ("gelf", {"gelf-address": "127.0.0.1:12201"}, "udp://HOST:PORT"),
    ("syslog", {"syslog-address": "tcp://127.0.0.1:99999"}, "HOST:PORT"),
]
GOOD_LOG_OPTIONS = [
    ("json-file", {"max-size": "1.5MB", "max-file": "1", "tag": "{{.ImageName}}/{{.Name}}"}),
    ("json-file", {"mode": "non-blocking", "max-buffer-size": "4MiB", "compress": "False"}),
    ("local", {"max-file": "1", "compress": "false"}),
    ("gelf", {"gelf-address": "udp://127.0.0.1:12201", "cache-max-file": "1"}),
    ("fluentd", {"fluentd-address": "localhost", "fluentd-async": "true"}),
]
