"""The `quorum-layout --html` page in headless Chromium: its results against Python's, and keyboard use."""

from __future__ import annotations

import itertools
import os
import random
import re
import shlex
import socket
import subprocess
from pathlib import Path

import pytest

from quorate.layout import Zone, check
from quorate.layout.cost import monthly
from quorate.layout.live_tolerance import Member, live_tolerance

from ..chromium import Browser, chromedriver

ROOT = Path(__file__).resolve().parents[3]
RIGHT, ENTER = "\ue014", "\ue007"
"""Keys, in the code points of the WebDriver protocol."""
ZONES = [Zone("az1", 0.0001), Zone("az2", 0.01), Zone("az4", 0.0001)]


@pytest.fixture
def port():
    """Reserve a port: the kernel does not assign a bound port, but a server can still bind it by number."""
    with socket.socket() as reserved:
        reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reserved.bind(("127.0.0.1", 0))
        yield reserved.getsockname()[1]


@pytest.fixture
def browsers(tmp_path, port):
    with chromedriver(port) as driver:
        opened = []

        def browse(*flags):
            opened.append(Browser(driver, tmp_path / f"profile{len(opened)}", *flags))
            return opened[-1]

        yield browse
        for browser in opened:
            browser.close()


@pytest.fixture
def page(tmp_path):
    def write(*arguments, zones=ZONES):
        file = tmp_path / "page.html"
        named = [
            word
            for z in zones
            for word in ("--zone", f"{z.name}={z.outage}" if arguments[0] != "move" else z.name)
        ]
        result = subprocess.run(
            [ROOT / "scripts/quorum-layout", *arguments, *named, "--html", file],
            capture_output=True,
            text=True,
            check=False,
            env={k: v for k, v in os.environ.items() if k != "PYTHONPATH"},
        )
        assert result.returncode in (0, 1), result.stderr
        return file

    return write


def evaluate(browser, layouts):
    return browser.run("return arguments[0].map(layout => window.quorate.check(layout))", layouts)


def assert_matches_python(found, layout, zones):
    expected = check(layout, zones)
    index = {zone.name: place for place, zone in enumerate(zones)}
    assert found["quorum"] == expected.quorum
    assert (found["nodes"], found["zones"], found["zonePlusNodes"]) == tuple(expected.tolerates)
    assert found["meetsGoal"] == expected.meets_goal
    assert found["unavailability"] == pytest.approx(expected.unavailability, rel=1e-9)
    assert found["cost"] == pytest.approx(monthly(layout), abs=0.005)
    assert found["failing"] == [[index[name] for name in names] for names in expected.failing]
    assert found["advice"] == list(expected.advice)


def test_the_planners_html_page_computes_the_same_as_python_for_every_small_layout(browsers, page):
    browser = browsers()
    browser.open(page("plan", "--managers", "3-5"))
    layouts = [layout for layout in itertools.product(range(10), repeat=3) if 1 <= sum(layout) <= 9]
    for layout, found in zip(layouts, evaluate(browser, layouts), strict=True):
        assert_matches_python(found, layout, ZONES)


def test_the_planners_html_page_computes_the_same_as_python_for_large_layouts(browsers, page):
    rng = random.Random(20)
    zones = [Zone(f"z{number}", round(rng.uniform(0, 0.3), 4)) for number in range(7)]
    browser = browsers()
    browser.open(page("check", "3,2,2,2,2,2,2", zones=zones))
    layouts = []
    for _ in range(300):
        placement = [rng.randrange(7) for _ in range(rng.randint(1, 15))]
        layouts.append([placement.count(zone) for zone in range(7)])
    for layout, found in zip(layouts, evaluate(browser, layouts), strict=True):
        assert_matches_python(found, layout, zones)

    states = [(layout, [rng.randint(0, count) for count in layout]) for layout in layouts]
    lives = browser.run("return arguments[0].map(([layout, up]) => window.quorate.live(layout, up))", states)
    for (layout, up), now in zip(states, lives, strict=True):
        members = [
            Member(f"{zone} {number}", str(zone), number < up[zone])
            for zone, count in enumerate(layout)
            for number in range(count)
        ]
        live = live_tolerance(members)
        assert now["hasQuorum"] == live.has_quorum
        if live.has_quorum:
            fatal = {failure.name for failure in live.fatal}
            assert {str(zone) for zone in now["fatalZones"]} == {name for name in fatal if " " not in name}
            assert now["fatalNodes"] == any(" " in name for name in fatal)


def test_the_planners_html_page_can_move_and_stop_managers_by_keyboard(browsers, page):
    browser = browsers()
    browser.open(page("plan", "--managers", "5"))
    assert browser.text("#fact-layout") == "2,1,2"
    assert browser.text("#answer") == "2,1,2 keeps its quorum through the loss of any one zone."

    browser.press("#m-1-0", RIGHT)  # moves az2's only manager to the next zone
    assert browser.text("#fact-layout") == "2,0,3"
    assert "does not survive" in browser.text("#answer")
    assert browser.run("return document.activeElement.id") == "m-2-2"

    browser.press("#off-2", ENTER)  # switches the zone off
    assert browser.text("#now") == "No quorum: 2 of 5 managers are reachable, 3 are needed."
    browser.press("#all-up", " ")
    browser.press("#m-0-0", " ")
    assert browser.text("#now") == "Quorum available: 4 of 5 managers are reachable, 3 are needed."
    assert browser.run("return document.getElementById('m-0-0').getAttribute('aria-pressed')") == "true"

    browser.press("#m-0-0", RIGHT)  # a manager that is off stays off when it moves
    assert browser.text("#fact-layout") == "1,1,3"
    assert browser.text("#now") == "Quorum available: 4 of 5 managers are reachable, 3 are needed."
    browser.press("#m-0-0", " ")
    assert browser.text("#fact-fatal-next") == "zone az4, any reachable manager"

    browser.press("#more-0", " ")
    assert browser.text("#fact-quorum") == "4 of 6"
    browser.press("#reset", ENTER)
    assert browser.text("#fact-layout") == "2,1,2"


def test_a_link_to_the_planner_page_restores_its_state_and_matches_the_cli_figures(browsers, page):
    browser = browsers()
    file = page("plan", "--managers", "5")
    browser.open(file)
    browser.press("#m-0-1", " ")
    browser.press("#off-1", " ")
    link = browser.run("return document.getElementById('link').getAttribute('href')")
    shown = browser.text("#now")
    browser.open("/dev/null")
    browser.open(f"{file}{link}")
    assert browser.text("#now") == shown == "Quorum available: 3 of 5 managers are reachable, 3 are needed."

    arguments = shlex.split(browser.text("#command"))
    ran = subprocess.run(
        [ROOT / "scripts" / arguments[0], *arguments[1:]], capture_output=True, text=True, check=True
    )
    assert browser.text("#fact-no-quorum").split("(")[1] in ran.stdout


def test_the_planner_page_escapes_zone_names_that_look_like_html(browsers, page):
    browser = browsers()
    names = ["<!--<script>", "</script><b>", "'\"&amp;"]
    browser.open(page("check", "2,2,1", zones=[Zone(name) for name in names]))
    assert browser.run("return [...document.querySelectorAll('.zone h3')].map(e => e.textContent)") == names


def test_the_planner_page_does_not_scroll_horizontally_on_a_narrow_screen(browsers, page):
    browser = browsers()
    browser.command(
        "POST",
        "/goog/cdp/execute",
        {
            "cmd": "Emulation.setDeviceMetricsOverride",
            "params": {"width": 400, "height": 800, "deviceScaleFactor": 1, "mobile": True},
        },
    )
    for arguments in (("plan", "--managers", "3-9"), ("move", "1,1,1", "2,2,1", "--replace-all")):
        browser.open(page(*arguments))
        assert browser.run("return document.documentElement.scrollWidth") <= 400


def test_the_planner_page_shows_each_step_of_a_layout_change(browsers, page):
    browser = browsers()
    browser.open(page("move", "1,1,1", "2,2,1", "--spare-zone"))
    rows = "return [...document.querySelectorAll('#steps tr')].map(row => row.cells[2].textContent)"
    assert browser.run(rows) == ["1,1,1,1", "2,1,1,1", "2,2,1,1", "2,2,1,0"]
    browser.run("document.querySelector('#steps tr:nth-child(2) button').click()")
    assert browser.text("#fact-layout") == "2,1,1,1"


def test_the_planner_page_loads_no_external_resources(browsers, page):
    file = page("plan", "--managers", "3-7")
    outside = r"""(src|href)=(?!"#)|@import|url\(|fetch\(|https?://(?!www\.w3\.org)"""
    assert not re.search(outside, file.read_text())
    browser = browsers()
    browser.open(file)
    assert browser.run("return performance.getEntriesByType('resource').length") == 0
    assert browser.text("#answer")


@pytest.mark.parametrize("scheme", ["light", "dark"])
def test_text_on_the_planner_page_has_enough_contrast_in_light_and_dark_mode(browsers, page, scheme):
    browser = browsers(*(["--force-dark-mode"] if scheme == "dark" else []))
    browser.open(page("plan", "--managers", "5"))
    browser.command(
        "POST",
        "/goog/cdp/execute",
        {
            "cmd": "Emulation.setEmulatedMedia",
            "params": {"features": [{"name": "prefers-color-scheme", "value": scheme}]},
        },
    )
    shown = ["#answer", "#now", ".soft", "h1", ".manager", "#fact-cost", ".zone h3", "td", "td.bad", "#link"]
    pairs = browser.run(
        "return arguments[0].map(what => {"
        " const e = document.querySelector(what); let b = e;"
        " const paint = x => getComputedStyle(x).backgroundColor;"
        " while (b && paint(b) === 'rgba(0, 0, 0, 0)') b = b.parentElement;"
        " return [what, getComputedStyle(e).color, paint(b)]; })",
        shown,
    )
    for selector, foreground, background in pairs:
        assert contrast(foreground, background) >= 4.5, (selector, foreground, background)


def contrast(first, other):
    """Returns the contrast ratio of two CSS colours by WCAG 2.1."""

    def light(colour):
        parts = [int(value) / 255 for value in re.findall(r"\d+", colour)[:3]]
        linear = [part / 12.92 if part <= 0.04045 else ((part + 0.055) / 1.055) ** 2.4 for part in parts]
        return 0.2126 * linear[0] + 0.7152 * linear[1] + 0.0722 * linear[2]

    bright, dark = sorted((light(first), light(other)), reverse=True)
    return (bright + 0.05) / (dark + 0.05)


def test_the_printed_planner_page_keeps_the_result_and_hides_the_controls(browsers, page):
    browser = browsers()
    browser.open(page("plan", "--managers", "5"))
    browser.command(
        "POST", "/goog/cdp/execute", {"cmd": "Emulation.setEmulatedMedia", "params": {"media": "print"}}
    )
    shown = "return getComputedStyle(document.querySelector(arguments[0])).display"
    assert browser.run(shown, ".row") == "none"
    assert browser.run(shown, ".keys") == "none"
    assert browser.run(shown, "#answer") != "none"
    printed = browser.command("POST", "/print", {})
    assert len(printed) > 1000
