"""Steps and patterns for the scenarios that deploy examples/app."""

from quorate_transcripts.scenarios.common import unless
from quorate_transcripts.steps import Run

URL = "https://shop.example.com"
CURL = "quorate lab outside -- curl --silent --insecure"
PYTHON = "PYTHONPATH=$CHECKOUT/tests python -c"
PROGRESS = r"^\S+Z  "
"""Matches the lines of a build and of a rollout."""
UP_DETAILS = unless(
    "is ready",
    "^✓ (build|db|web)",
    "^shop[:_]",
    "^https",
    "^warning",
    "^  Before",
    "password-short",
    "^  Run",
)

# Recording needs no access to Docker Hub: the tests build these images from Debian's packages.
_PUSH = """
from quorate_lab.lab import Lab
from lab.app.base_images import push_base_images
Lab().start()
push_base_images(Lab())
"""
COPY_EXAMPLE = Run('cp -r "$(quorate docs --path)/examples/app" shop && cd shop')
CREATE_PASSWORD = Run('echo "DB_PASSWORD=$(openssl rand -hex 16)" > .env')
PUSH_BASE_IMAGES = Run(f"{PYTHON} '{_PUSH}'")
