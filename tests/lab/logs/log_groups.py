"""Read the log groups of the lab's cluster."""

PREFIX = "/quorate/quorate-lab/"


def shipped(logs, source, stream=""):
    """Return the lines of all streams whose name starts with `stream`, as one string."""
    pages = logs.get_paginator("filter_log_events").paginate(logGroupName=PREFIX + source)
    return "\n".join(
        event["message"] for event in pages.search("events") if event["logStreamName"].startswith(stream)
    )
