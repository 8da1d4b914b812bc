"""The README's session: a release and a broken release of examples/app, under steady requests."""

from quorate_transcripts.scenarios.common import unless
from quorate_transcripts.steps import Run, Scenario, Show, Wait

# Recording needs no access to Docker Hub: the tests build these images from Debian's packages.
_PUSH_BASE_IMAGES = """
from quorate_lab.lab import Lab
from lab.app.base_images import push_base_images
push_base_images(Lab())
"""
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
_PYTHON = "PYTHONPATH=$CHECKOUT/tests python -c"
_DETAILS = unless("^shop: ", "^https", "last log", "^    ", "restoring", "^quorate deploy")

RELEASE: Scenario = (
    Run('cp -r "$(quorate docs --path)/examples/app" shop && cd shop'),
    Run("quorate init . --lab --size trial --domain example.com"),
    Run("quorate up --no-deploy"),
    Run(f"{_PYTHON} '{_PUSH_BASE_IMAGES}'"),
    Run("quorate deploy"),
    Run(f"{_PYTHON} '{_REQUESTS}' >../requests.txt &"),
    Wait("test -e ../started"),
    Show("release", "sed -i 's/release 1/release 2/' app.py && quorate deploy", omit=_DETAILS),
    Show("release", "sed -i '1a import stripe' app.py && quorate deploy", code=1, omit=_DETAILS),
    Run("kill -USR1 $! && wait $!"),
    Show("release", "cat ../requests.txt"),
    Run("grep '^0 of' ../requests.txt"),
)
