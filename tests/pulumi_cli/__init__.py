"""The real Pulumi CLI for the tests: `scripts/setup pulumi` builds it from the Go module in this folder.

go.mod, go.sum, tools.go   Pin the version and the checksums of its dependencies.
host/main.go               The Python language host, around Pulumi's toolchain package and executor script.
command.py                 Runs the CLI on a copy of a project.
"""
