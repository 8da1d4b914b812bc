"""A Django project goes from its repository to HTTPS, and is released without a failed request."""

from contextlib import contextmanager

import pytest

from ..waiting import eventually
from .base_images import push_base_images
from .django_project import COMPOSE, PASSWORD, create_project, write_release


class Story:
    def __init__(self, developer):
        self.developer, self.url = developer, f"https://{developer.stack}.example.com"
        self.number = 0

    def run(self, *arguments, code=0):
        result = self.developer.quorate(*arguments, code=code)
        assert PASSWORD not in result.stdout + result.stderr
        errors = " ".join(task["Status"].get("Err", "") for task in self.developer.tasks())
        assert "No such image" not in errors and "auth" not in errors
        return result

    def assert_serving(self, number):
        assert self.developer.get(self.url) == f"release {number}, rows: 1"

    def release(self):
        self.number += 1
        write_release(self.developer, self.number)
        assert self.run("deploy").stdout.splitlines()[-1] == self.url
        self.assert_serving(self.number)

    def release_broken(self, name, line):
        """Deploy with a line added to a file, and return the output."""
        file = self.developer.root / name
        good = file.read_text()
        file.write_text(f"{good}{line}\n")
        result = self.run("deploy", code=1)
        file.write_text(good)
        self.assert_serving(self.number)
        return result.stdout + result.stderr

    def release_crashing(self):
        output = self.release_broken("shop/wsgi.py", "raise RuntimeError('broken at startup')")
        assert "RuntimeError: broken at startup" in output
        assert "stay applied" in output

    @contextmanager
    def without_failed_requests(self):
        with self.developer.steady_requests(self.url) as load:
            yield
        tally = load.tally()
        print(tally)
        assert not tally.failures, str(tally)
        assert set(tally.answers) == {f"release {number}, rows: 1" for number in range(self.number + 1)}
        assert (self.developer.root / "compose.yaml").read_text() == COMPOSE


@pytest.fixture
def story(developer):
    push_base_images(developer.lab)
    create_project(developer)
    developer.init()
    story = Story(developer)
    assert story.url in story.run("deploy").stdout.splitlines()[-1]
    eventually(lambda: developer.get(story.url))
    assert developer.get(f"{story.url}/?add=first") == "release 0, rows: 1"
    return story


@pytest.mark.timeout(1200)
def test_a_release_and_a_crashing_one_drop_no_request(story):
    with story.without_failed_requests():
        story.release()
        story.release_crashing()

    quorate, psql = story.developer.quorate, ("psql", "-tAU", "postgres")
    assert quorate("exec", "db", "--", *psql, stdin="select 6 * 7").stdout == "42\n"
    assert "no issues" in quorate("run", "web", "--", "python", "manage.py", "check").stdout


@pytest.mark.part("applications")
@pytest.mark.timeout(2400)
def test_ten_releases_two_failures_a_rollback_and_staging_drop_no_request(story):
    with story.without_failed_requests():
        for _ in range(10):
            story.release()
        tasks = {task["ID"] for task in story.developer.tasks()}
        story.run("deploy")
        assert {task["ID"] for task in story.developer.tasks()} <= tasks

        story.release_crashing()
        assert "No module named 'stripe'" in story.release_broken("shop/views.py", "import stripe")
        story.run("rollback")
        story.assert_serving(9)

        staging = story.run("deploy", "--env", "staging").stdout.splitlines()[-1]
        assert staging == f"https://{story.developer.stack}-staging.example.com"
        assert story.developer.get(staging) == "release 10, rows: 0"
        story.assert_serving(9)
