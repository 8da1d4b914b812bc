"""examples/app on one node: the local tutorial, releases, variables and the everyday commands."""

from quorate_transcripts.scenarios.example import (
    COPY_EXAMPLE,
    CREATE_PASSWORD,
    CURL,
    PROGRESS,
    PUSH_BASE_IMAGES,
    PYTHON,
    UP_DETAILS,
    URL,
)
from quorate_transcripts.steps import Run, Scenario, Show, Wait

_REQUESTS = """
import signal
from pathlib import Path
from lab.https.trust import trust_certificate
from quorate_lab.lab import Lab
from quorate_lab.outside.outside_client import OutsideClient
from quorate_lab.outside.steady_load import SteadyLoad
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
trusted = Path(trust_certificate(Lab(), Path.cwd().parent)[1]).read_text()
with SteadyLoad(OutsideClient(Lab().names), "https://shop.example.com/", 10, certificates=trusted) as load:
    Path("../started").touch()
    signal.sigwait([signal.SIGUSR1])
for answer, count in load.tally().answers.items():
    print(count, "responses:", answer)
print(load.tally())
"""
# The tutorial does not create the variables and the staging environment of the other pages.
_DOWN_DETAILS = r"^\$ |^deleted|^  (variable|destroy)|^key |shop-staging"

_TUTORIAL: Scenario = (
    COPY_EXAMPLE,
    CREATE_PASSWORD,
    Run("quorate init . --lab"),
    PUSH_BASE_IMAGES,
    Show("local-up", "quorate up", omit=UP_DETAILS, terminal=True),
    Show("local-request", f"{CURL} {URL}/"),
)
_RELEASES: Scenario = (
    Run(f"{PYTHON} '{_REQUESTS}' >../requests.txt &"),
    Wait("test -e ../started"),
    Show(
        "release",
        "sed -i 's/release 1/release 2/' app.py && quorate deploy",
        terminal=True,
    ),
    Show(
        "release",
        "sed -i '1a import stripe' app.py && quorate deploy",
        code=1,
        terminal=True,
    ),
    Run("kill -USR1 $! && wait $!"),
    Show("release", "cat ../requests.txt"),
    Run("grep '^0 of' ../requests.txt"),
    Show("failed-release", "quorate deploy", code=1, terminal=True),
    Run("sed -i '/import stripe/d; s/release 2/release 3/' app.py"),
    Show("deploy", "quorate deploy", terminal=True),
    Show("rollback", "quorate history"),
    Show("rollback", "quorate rollback", terminal=True),
    Run("cp compose.yaml ../compose.yaml && sed -i 's/data:/records:/' compose.yaml"),
    Show("hazard", "quorate deploy --check", code=1),
    Run("mv ../compose.yaml compose.yaml"),
)
_VARIABLES: Scenario = (
    Run("echo GREETING=Welcome | cat - .env | tee production.env >staging.env"),
    Show("variables", "quorate variables import production.env"),
    Show("variables", "openssl rand -hex 32 | quorate variables set SECRET_KEY"),
    Show("variables", "quorate variables list"),
    Show("variables", "quorate deploy", terminal=True),
    Show("staging", "quorate variables import staging.env --env staging"),
    Show("staging", "quorate deploy --env staging", terminal=True),
    Show("variables-copy", "quorate variables copy --from shop-staging --env preview"),
)
_COMMANDS: Scenario = (
    Run(f"{CURL} --data-binary @README.md {URL}/files && {CURL} {URL}/missing"),
    Show("logs", "quorate logs web --tail 3"),
    Show("requests", "quorate logs --requests --tail 3"),
    Show("exec", "quorate exec web -- ls -l uploads"),
    Show("exec", "quorate run web -- python --version"),
    Show("remove", "quorate remove --env staging --yes"),
    Show("repair", "quorate scale db=0", omit=PROGRESS),
    Show("repair", "quorate run db -- rm /var/lib/postgresql/data/postgresql.auto.conf"),
    Show("repair", "quorate scale db=1", omit=PROGRESS),
    Show("scale", "quorate restart web", omit=PROGRESS),
    Show("scale", "quorate scale web=3", omit=PROGRESS),
)

INIT: Scenario = (COPY_EXAMPLE, CREATE_PASSWORD, Show("local-init", "quorate init . --lab"))
RELEASE: Scenario = (
    *_TUTORIAL,
    *_RELEASES,
    *_VARIABLES,
    *_COMMANDS,
    Show("local-down", "quorate down --delete-data --yes", omit=_DOWN_DETAILS),
)
