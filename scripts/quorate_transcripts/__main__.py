"""Record scenarios in a real lab, and write their transcripts to the manual. Needs root."""

from __future__ import annotations

import argparse
import json
import sys
from collections import defaultdict
from dataclasses import asdict, replace

from quorate.errors import Failed, QuorateError
from quorate_transcripts import CHECKOUT, pages, picture
from quorate_transcripts.recorder import Result, record
from quorate_transcripts.scenarios import SCENARIOS
from quorate_transcripts.steps import SUMMARY, Scenario, Show

RECORDINGS = CHECKOUT / ".transcripts"


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m quorate_transcripts", description=__doc__)
    parser.add_argument("names", nargs="*", metavar="SCENARIO", help=f"Default: {' '.join(SCENARIOS)}")
    parser.add_argument("--saved", action="store_true", help="Use the last recordings instead of a lab")
    arguments = parser.parse_args()
    if unknown := [name for name in arguments.names if name not in SCENARIOS]:
        parser.error(f"unknown scenario {unknown[0]!r}: expected one of {', '.join(SCENARIOS)}")

    RECORDINGS.mkdir(exist_ok=True)
    for name in arguments.names or SCENARIOS:
        recording = RECORDINGS / f"{name}.json"
        if not arguments.saved:
            recording.write_text(json.dumps([asdict(result) for result in record(SCENARIOS[name])], indent=1))
        saved = json.loads(recording.read_text()) if recording.exists() else []
        _publish(name, SCENARIOS[name], [Result(**result) for result in saved])


def _publish(name: str, scenario: Scenario, results: list[Result]) -> None:
    shown = [step for step in scenario if isinstance(step, Show)]
    if [step.command for step in shown] != [result.command for result in results]:
        raise Failed(f"{name} has no recording of its current commands. Run: make transcripts ONLY={name}")
    transcripts: dict[str, list[Result]] = defaultdict(list)
    for step, result in zip(shown, results, strict=True):
        transcripts[step.transcript].append(replace(result, output=pages.shorten(result.output, step.omit)))
        if step.summary:
            transcripts[SUMMARY].append(replace(result, output=pages.summarize(result.output, step.summary)))

    if session := transcripts.pop(picture.TRANSCRIPT, None):
        picture.FILE.write_text(picture.draw(session))
    texts = {
        transcript: "".join(f"$ {result.command}\n{result.output}" for result in session)
        for transcript, session in transcripts.items()
    }
    for page in pages.all_pages():
        page.write_text(pages.rewrite(page.read_text(), texts))


if __name__ == "__main__":
    try:
        main()
    except QuorateError as error:
        sys.exit(f"transcripts: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
