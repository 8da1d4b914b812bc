"""The catalogue explains exactly the codes that are raised, and `quorate docs` shows its entries."""

from pathlib import Path

import pytest

from quorate.cli import docs, manual
from quorate.deploy.catalogue import ENTRIES, reference
from quorate.errors import UsageError
from quorate.project.lifecycle import data_kinds

from .raised_codes import codes_in, raised_codes

ROOT = Path(__file__).parents[3]
CODES = [entry.code for entry in ENTRIES]


@pytest.fixture(scope="module")
def raised():
    return raised_codes()


def test_every_raised_code_has_an_entry(raised):
    assert raised - set(CODES) == set()


def test_every_entry_is_raised(raised):
    assert set(CODES) - raised == set()


def test_no_code_has_two_entries():
    assert sorted(CODES) == sorted(set(CODES))


def test_the_reference_is_current():
    assert (ROOT / reference._PAGE).read_text() == reference._page(), "run `make reference`"


@pytest.mark.parametrize(
    ("source", "codes"),
    [
        ("Finding(code='a'); sources.finding('b')", {"a", "b"}),
        ("code = 'a' if new else 'b'; Finding(code)", {"a", "b"}),
        ("def report(code): Finding(code)\nreport('a')", {"a"}),
        ("found.code == 'a'", set()),
    ],
)
def test_the_search_finds_only_raised_codes(source, codes):
    assert codes_in(source, "check") == codes


def test_the_search_fails_on_a_code_that_it_cannot_tell():
    with pytest.raises(AssertionError, match="Write it as a literal"):
        codes_in("Finding(f'no-{kind}')", "check")


def test_docs_prints_one_entry_for_each_code(capsys):
    for code in CODES:
        assert docs.run([code]) == 0
        text = capsys.readouterr().out
        assert text.startswith(f"### {code}\n")
        assert text.count("Remedy:") == text.count("Level:") == 1


@pytest.mark.parametrize(
    ("code", "level"),
    [
        ("no-image", "Problem. It is refused."),
        ("capacity", "Problem. It is refused, except by `cluster deploy --force`."),
        ("local-data", "Hazard. It is refused without `--allow local-data`."),
        (
            "local-bind",
            "Warning. `quorate deploy` and `cluster deploy --strict` refuse it without `--allow local-bind`.",
        ),
        ("no-backup", "Warning. It is never refused."),
        ("stops-first", "Note. It is never refused."),
    ],
)
def test_docs_ends_an_entry_with_its_level(code, level, capsys):
    docs.run([code])
    assert capsys.readouterr().out.endswith(f"\n\n**Level:** {level}\n")


def test_the_page_gives_a_level_only_by_its_heading():
    sections = manual.topics()["findings"].sections()
    assert "Level:" not in sections[""]
    assert "### capacity\n" in sections["problems-that-can-be-forced"]


def test_an_entry_names_its_consent_and_turns_links_into_commands(capsys):
    docs.run(["Volume-Replaced"])
    text = capsys.readouterr().out
    assert "`--allow volume-replaced`" in text
    assert "`quorate docs data the-data-record`" in text


@pytest.mark.parametrize("code", sorted(data_kinds.CODES))
def test_docs_explains_the_deletion_codes_of_up(code, capsys):
    docs.run([code])
    assert code in capsys.readouterr().out


def test_a_topic_wins_over_a_code_of_the_same_name(monkeypatch, capsys):
    monkeypatch.setitem(manual.topics(), "capacity", manual.topics()["glossary"])
    docs.run(["capacity"])
    assert capsys.readouterr().out.startswith("# Glossary")


@pytest.mark.parametrize(
    ("argv", "message"),
    [
        (["volume-replace"], "did you mean 'volume-replaced'"),
        (["[no_backup]"], "did you mean 'no-backup'"),
        (["capacity", "remedy"], "has no sections"),
    ],
)
def test_a_mistyped_code_is_a_usage_error(argv, message):
    with pytest.raises(UsageError, match=message):
        docs.run(argv)
