"""`quorate init` for AWS, against the simulated account, and the start of an `up` with external DNS."""

from quorate_transcripts.scenarios.common import USE_LAB_AWS, unless
from quorate_transcripts.scenarios.example import COPY_EXAMPLE
from quorate_transcripts.steps import Run, Scenario, Show

_INIT = "quorate init . --region eu-central-1"
_PRODUCTION = 'services: {nginx: {image: nginx, ports: ["80:80"], depends_on: [web]}}'
_ANOTHER_COPY = (Run("cd .. && rm -r shop"), COPY_EXAMPLE)

PROJECTS: Scenario = (
    Run('cp -r "$(quorate docs --path)/examples/app" blog && cd blog'),
    Show("external-dns", "quorate init . --lab --domain example.org --dns external", omit=unless("DNS host")),
    Show(
        "external-dns",
        "quorate up --timeout 10s",
        code=1,
        omit=unless("^Create", "lab dns", "waiting", "^quorate up"),
    ),
    USE_LAB_AWS,
    Run("cd .."),
    COPY_EXAMPLE,
    Show("aws-init", f"{_INIT} --domain example.com --size small"),
    *_ANOTHER_COPY,
    Run("git init --quiet --initial-branch main"),
    Show(
        "github-init",
        f"{_INIT} --domain example.com --github example/shop",
        omit=unless("^Project", "  created", "  added"),
    ),
    *_ANOTHER_COPY,
    Run(f"echo '{_PRODUCTION}' >compose.prod.yaml"),
    Show(
        "files-init",
        f"{_INIT} --domain example.com -f compose.yaml -f compose.prod.yaml --public nginx:80",
        omit=unless("^Application", "files:", "is public"),
    ),
)
