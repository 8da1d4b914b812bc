"""Write rows and files as the running application does, and find them again without Quorate."""

from contextlib import contextmanager
from dataclasses import dataclass, field
from itertools import count

from ..real_rds import url


@dataclass
class Traffic:
    """The acknowledged writes, and each state of the other data that a server has seen."""

    acknowledged: set = field(default_factory=set)
    seen: set = field(default_factory=set)


class Orders:
    """An order is a row and a file. Contents are sets of their names, such as `row-1` and `file-1`."""

    def __init__(self, shop, rds, markers, file_system):
        self._shop = shop
        self._rds = rds
        self._markers = markers
        self._file_system = file_system
        self._numbers = count(1)

    def add(self, address, places):
        number = next(self._numbers)
        statement = f"CREATE TABLE IF NOT EXISTS orders (name text); {_insert(number)}"
        self._rds.psql(address, statement, places["row"].partition("/")[0]).check_returncode()
        directory = self._file_system / places["file"]
        directory.mkdir(exist_ok=True)
        (directory / f"file-{number}").touch()

    def read(self, places, copy=""):
        """Return the live contents, or a copy's. A missing database or directory has none."""
        instance, database = places["row"].split("/")
        directory = self._file_system / places["file"]
        if copy:
            database = f"{database}_quorate_{copy}"
            directory = self._file_system / ".quorate-copies" / places["file"] / copy
        result = self._rds.psql(url(user="rdsadmin", name=database), "TABLE orders", instance)
        assert not result.returncode or "does not exist" in result.stderr, result.stderr
        return _contents(result, directory)

    @contextmanager
    def arriving(self, files):
        """While a server runs, place an order after each of a command's writes."""
        traffic = Traffic()
        directory = self._file_system / files.places["file"]

        def order(method, path):
            is_serving = any(task.name == f"shop_{files.server}" for task in self._markers.running())
            if method == "GET" or "/configs/" in path or not is_serving:
                return
            number = next(self._numbers)
            result = self._rds.psql(files.url(files.server_password), f"{_insert(number)}; TABLE orders")
            if result.returncode == 0:
                (directory / f"file-{number}").touch()
                traffic.acknowledged |= {f"row-{number}", f"file-{number}"}
                traffic.seen.add(_contents(result, directory) - traffic.acknowledged)

        self._shop.after_call.append(order)
        try:
            yield traffic
        finally:
            self._shop.after_call.remove(order)


def only(kind, contents):
    return frozenset(name for name in contents if name.startswith(kind))


def _insert(number):
    return f"INSERT INTO orders VALUES ('row-{number}')"


def _contents(rows, directory):
    return frozenset(rows.stdout.split()) | {path.name for path in directory.glob("file-*")}
