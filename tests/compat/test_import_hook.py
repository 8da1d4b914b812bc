"""The import hook, on a small package that has been through every kind of move."""

import os
import subprocess
import sys
from importlib import import_module
from pathlib import Path

import pytest

import quorate
from quorate.compat.aliases import current_path, successors
from quorate.compat.modules import MOVED_MODULES
from quorate.compat.names import MOVED_NAMES

MODULES = {
    "shop.older": "shop.old",
    "shop.old": ("shop.new.cart", "shop.prices"),
    "shop.previous": "shop.new",
    "shop.previous.basket": "shop.new.cart",
    "shop.prices": ("shop.prices", "shop.prices.tax"),
    "shop.prices.__main__": "shop.new.cart",
}
NAMES = {"shop.older": {"Basket": ":Cart", "VAT": "shop.prices.tax:RATE"}}
FILES = {
    "__init__.py": "from quorate.compat import install, modules, names\ninstall(__name__)\n"
    f"modules.MOVED_MODULES.update({MODULES})\nnames.MOVED_NAMES.update({NAMES})",
    "new/__init__.py": "",
    "new/__main__.py": "import sys\nprint(sys.argv[1:])",
    "new/cart.py": "import sys\nclass Cart: ...\nif __name__ == '__main__': print(sys.argv[1:])",
    "prices/__init__.py": "",
    "prices/tax.py": "RATE = 19",
    "previous/__pycache__/left-behind": "",
}


@pytest.fixture
def python(tmp_path):
    for name, text in FILES.items():
        file = tmp_path / "shop" / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
    env = {**os.environ, "PYTHONPATH": str(Path(quorate.__path__[0]).parent)}

    def run(*arguments):
        command = [sys.executable, "-S", "-W", "error", *arguments]
        done = subprocess.run(command, cwd=tmp_path, env=env, capture_output=True, text=True, check=False)
        return (done.stdout + done.stderr).splitlines()[-1]

    return run


@pytest.mark.parametrize("old", ["shop.old", "shop.older", "shop.previous.cart", "shop.previous.basket"])
def test_a_released_import_path_gives_the_same_module_object_as_the_new_path(python, old):
    code = f"import {old} as old, shop.new.cart as new; print(old is new, new.__spec__.name)"
    assert python("-c", code) == "True shop.new.cart"


@pytest.mark.parametrize("old", ["shop.older", "shop.previous", "shop.previous.cart", "shop.prices"])
def test_a_released_module_path_still_runs_as_a_program(python, old):
    assert python("-m", old, "x") == "['x']"


@pytest.mark.parametrize(
    ("code", "output"),
    [
        ("import shop; print(shop.previous.basket.__name__)", "shop.new.cart"),
        ("from shop.older import RATE; print(RATE)", "19"),
        ("from shop.prices import RATE; print(RATE)", "19"),
        ("from shop.older import Basket, VAT; print(Basket.__name__, VAT)", "Cart 19"),
        (r"import pickle; print(pickle.loads(b'cshop.older\nBasket\n.').__name__)", "Cart"),
        ("import shop.previous.nothing", "ModuleNotFoundError: No module named 'shop.previous.nothing'"),
        ("import shop.old; print(hasattr(shop.old, 'nothing'))", "False"),
    ],
)
def test_released_names_can_be_imported_and_unknown_names_cannot(python, code, output):
    assert python("-c", code) == output


def test_importing_current_modules_does_not_load_the_compatibility_tables(python):
    code = "import sys, quorate.cli.quorum_layout as c; c.run(['check', '2,2,1'])\n"
    assert python("-c", code + "print([m for m in sys.modules if 'quorate.compat.' in m])") == "[]"


def test_every_compatibility_alias_resolves_and_no_real_module_shadows_one():
    for old in MOVED_MODULES:
        for path in (old, *successors(old)):
            assert import_module(path).__name__ == current_path(path)
    missing = [(m, n) for m, names in MOVED_NAMES.items() for n in names if not hasattr(import_module(m), n)]
    assert not missing
