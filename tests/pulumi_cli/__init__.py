"""The real Pulumi CLI for the tests: `scripts/setup pulumi` builds it from the Go module in this folder.

go.mod, go.sum, tools.go      Pin the version and the checksums of its dependencies.
pulumi-language-python        Starts the language host, unless Pulumi's official one is on PATH.
language_host.py              The language host: implements Pulumi's language protocol.
pulumi-language-python-exec   Runs the Pulumi program, in a process that the host starts and interrupts.
command.py                    Runs the CLI on a copy of a project.
"""
