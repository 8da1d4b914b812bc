"""The seeds of the randomized volume tests. QUORATE_VOLUME_SEEDS sets their number."""

import os

SEEDS = range(int(os.environ.get("QUORATE_VOLUME_SEEDS", "8")))
