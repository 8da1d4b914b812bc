"""Hide secrets in what `cluster deploy` quotes from tasks: their errors, probe output and logs."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property

from quorate.client.masking import SecretMask
from quorate.deploy.outcome import DeployOutcome
from quorate.deploy.read.files import ComposeFiles


@dataclass(frozen=True)
class DeployMask:
    """Call it with a text, once the deployment is planned. A rollback has no `files`."""

    outcome: DeployOutcome
    files: ComposeFiles | None

    def __call__(self, text: str) -> str:
        return self._mask(text)

    @cached_property
    def _mask(self) -> SecretMask:
        # These imports are slow, and most deployments quote nothing.
        from quorate.app.variables.names import references
        from quorate.app.variables.released import released_secrets
        from quorate.app.variables.secrets import secret_values

        values = [value for specs in self.outcome.specs for value in released_secrets(specs)]
        if self.files and (sources := self.files.sources):
            names = references("\n".join(self.files.texts)) | self.files.variables.keys()
            values += secret_values({name: sources.docker.get(name) for name in names})
            for env_file in sources.env_files.values():
                lines = (line.partition("=") for line in env_file.text.splitlines())
                values += secret_values({name: value for name, _, value in lines})
        return SecretMask.of_all([self.outcome.mask, SecretMask(values)])
