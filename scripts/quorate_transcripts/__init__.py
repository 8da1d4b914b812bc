"""Record the manual's transcripts and its picture of an outage in a real lab."""

from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
