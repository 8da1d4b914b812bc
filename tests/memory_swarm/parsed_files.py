"""Run `docker compose config` and `docker stack config` once for the same files and variables.

Most tests release the same few files, and these processes would take a third of their time. A result is
reused only if the real program succeeded, and neither its input nor its output refers to any other file.
"""

import os
import re
import subprocess
from pathlib import Path
from types import SimpleNamespace

from quorate.app.compose import cli
from quorate.deploy.read import compose

IS_ENABLED = True
"""A test that counts processes turns this off."""

_RELEASE_FOLDER = re.compile(r"quorate-release-\w+")
_READS_MORE = re.compile(rb"env_file|label_file|include|extends|COMPOSE_")
_results = {}
_run_stack_command = compose._run


def reuse_parsed_files(patch, folder):
    """`folder` is the repository. DOCKER_CONFIG must still name the folder of `real_compose`."""
    own_paths = (str(folder.parent), os.environ["DOCKER_CONFIG"])

    def remembered(run, files, environment, arguments):
        """Return the exit code, stdout and stderr."""
        contents = tuple(file.read_bytes() if file.is_file() else None for file in files)
        if not IS_ENABLED or any(_READS_MORE.search(content) for content in contents if content):
            return run()
        variables = sorted(item for item in environment.items() if item[0] != "PYTEST_CURRENT_TEST")
        call = _RELEASE_FOLDER.sub("<release>", repr((variables, arguments)))
        for index, path in enumerate(own_paths):
            call = call.replace(path, f"<{index}>")
        if (call, contents) in _results:
            return _results[call, contents]
        code, stdout, stderr = result = run()
        paths = ("quorate-release-", *own_paths, *(str(file.parent.parent) for file in files))
        if code == 0 and not any(path in stdout + stderr for path in paths):
            _results[call, contents] = result
        return result

    def run_compose(command, **options):
        def run():
            result = subprocess.run(command, **options)  # noqa: PLW1510 - `options` has it
            return result.returncode, result.stdout, result.stderr

        root = Path(options["cwd"])
        named = [root / option.partition("=")[2] for option in command if re.match("--(env-)?file=", option)]
        files = [*named, root / ".env"]
        result = remembered(run, files, options["env"], (command, options["input"]))
        return subprocess.CompletedProcess(command, *result)

    def run_stack_command(docker_host, arguments, source, meanwhile, variables=None):
        def run():
            return _run_stack_command(docker_host, arguments, source, meanwhile, variables)

        if arguments != ["config"] or source.stdin:
            return run()
        return remembered(run, [Path(name).absolute() for name in source.names], os.environ, variables)

    patch.setattr(cli, "subprocess", SimpleNamespace(**{**vars(subprocess), "run": run_compose}))
    patch.setattr(compose, "_run", run_stack_command)
