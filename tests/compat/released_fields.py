"""Compare today's values with those of a release."""


def released_fields(value, recorded):
    """Remove the fields that were added after the recording."""
    if isinstance(recorded, dict) and isinstance(value, dict):
        return {key: released_fields(value[key], recorded[key]) for key in recorded}
    if isinstance(recorded, list):
        return [released_fields(*pair) for pair in zip(value, recorded, strict=True)]
    return value
