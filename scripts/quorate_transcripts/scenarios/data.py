"""examples/app on one node: an export, its import, the list of data, and a refused import."""

from quorate_transcripts.scenarios.example import COPY_EXAMPLE, CREATE_PASSWORD, CURL, PUSH_BASE_IMAGES, URL
from quorate_transcripts.steps import Run, Scenario, Show

DATA: Scenario = (
    COPY_EXAMPLE,
    CREATE_PASSWORD,
    Run("quorate init . --lab"),
    PUSH_BASE_IMAGES,
    Run("quorate up"),
    Run(f"{CURL} --fail --data-binary @README.md {URL}/files"),
    Show("data-export", "quorate data export ../shop-export", terminal=True),
    Run("cp ../shop-export/db.dump ../shop.dump"),
    Run(f"{CURL} --fail --data-binary @README.md {URL}/files"),
    Show("data-import", "quorate data import ../shop.dump --yes", terminal=True),
    Show("data-list", "quorate data"),
    Run("""quorate exec db -- sh -c 'pg_dump -U "${POSTGRES_USER:-postgres}" template1' >../wrong.sql"""),
    Show("data-refused", "quorate data import ../wrong.sql --yes", code=1, terminal=True),
)
