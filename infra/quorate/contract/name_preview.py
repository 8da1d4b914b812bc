"""How a command tells the Pulumi program that a preview only serves to learn the names of its clusters."""

NAME_PREVIEW_VARIABLE = "QUORATE_PREVIEW_NAMES"
"""If this is set, a preview does not refuse stack keys that the program ignores."""
