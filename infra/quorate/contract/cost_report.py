"""How the Pulumi program passes its cost estimate to `quorate up`.

`pulumi preview --json` has no new outputs, so the estimate travels as a diagnostic.
"""

REPORT_VARIABLE = "QUORATE_REPORT_COST"
"""If this environment variable is set, the program logs the estimate as JSON instead of a sentence."""
REPORT_PREFIX = "quorate-cost: "
