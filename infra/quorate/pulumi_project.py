"""Find the Pulumi project around the working directory, and read the cluster and region of its stacks.

Only the few keys that identify a cluster are read, so commands keep working while the rest of a stack's
configuration is invalid.
"""

from __future__ import annotations

import ast
import os
import subprocess
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from pathlib import Path
from typing import Any

from quorate.errors import Explanation, UsageError

PROJECT_FILES = ("Pulumi.yaml", "Pulumi.yml")
PROJECT_FOLDER = ".quorate"
"""The folder of an application's repository that holds its Pulumi project."""
LAB_STACK = "lab"
NAMESPACE = "quorate"
PULUMI_TIMEOUT_SECONDS = 20
_SETTINGS_READERS = frozenset({"run_program", "load_settings"})
_IMAGE_KEYS = frozenset({f"{NAMESPACE}:image", f"{NAMESPACE}:workerImage"})
"""`quorate image` reads these, so a program that takes no other setting from the file may have them."""


class NoStackSelected(UsageError):
    """The project has several stacks, and nothing selects one. The message is an `Explanation`."""


@dataclass(frozen=True)
class Stack:
    """A stack of a project. `config` is from the stack's own file, and `defaults` from Pulumi.yaml."""

    project: str
    name: str
    file: Path
    config: Mapping[str, Any]
    defaults: Mapping[str, Any]
    root: Path = Path()
    main: str = "."
    qualified_name: str = ""
    """The name as the user has given it, which may include an organization."""
    selected_cluster: str = ""
    selected_region: str = ""

    def with_cluster(self, name: str, region: str = "") -> Stack:
        """Return this stack with a cluster that its program declares, and that cluster's region if known."""
        return replace(self, selected_cluster=name, selected_region=region)

    @property
    def has_settings(self) -> bool:
        """Whether the stack file describes the cluster. Otherwise, the arguments of `Cluster` do."""
        if self._program_names & _SETTINGS_READERS:
            return True
        keys = {*self.config, *self.defaults} - _IMAGE_KEYS
        has_keys = f"{self.project}:zones" in keys or any(key.startswith(f"{NAMESPACE}:") for key in keys)
        return has_keys and "Cluster" not in self._program_names

    @property
    def calls_cluster(self) -> bool:
        """Whether the program can declare a cluster that the stack file does not describe."""
        return "Cluster" in self._program_names or not self.has_settings

    @cached_property
    def _program_names(self) -> frozenset[str]:
        """The names that the program's modules in the project import or access. The program is not run."""
        main = self.root / self.main
        files = [main / "__main__.py" if main.is_dir() else main]
        names: set[str] = set()
        for file in files:  # The list grows, until a module is found that reads the stack file.
            nodes = _syntax_nodes(file)
            names.update(_used_names(nodes))
            if names & _SETTINGS_READERS:
                break
            files += sorted(set(_imported_files(nodes, file, files[0].parent)) - set(files))
        return frozenset(names)

    @property
    def is_lab(self) -> bool:
        return self.name == LAB_STACK

    @property
    def cluster(self) -> str:
        """The cluster's name. Raises UsageError if the configuration does not describe a cluster."""
        if self.selected_cluster:
            return self.selected_cluster
        keys = {*self.config, *self.defaults}
        if f"{self.project}:zones" in keys and f"{NAMESPACE}:zones" not in keys:
            namespace = self.project  # as in `settings.config_namespace`, which is slow to import
        elif any(key.startswith(f"{NAMESPACE}:") for key in keys):
            namespace = NAMESPACE
        else:
            raise UsageError(f"{self.file} has no `{NAMESPACE}:` settings, so it names no cluster")
        return self._string(f"{namespace}:cluster") or f"{self.project}-{self.name}"

    @property
    def region(self) -> str | None:
        return self.selected_region or self._string("aws:region")

    @property
    def profile(self) -> str | None:
        return self._string("aws:profile")

    def _string(self, key: str) -> str | None:
        value = self.config.get(key, self.defaults.get(key))
        if value is not None and not isinstance(value, str):
            raise UsageError(
                f"{self.file}: {key} must be an unencrypted string. Fix it, or pass --cluster and --region"
            )
        return value or None


@dataclass(frozen=True)
class Project:
    """A Pulumi project: its directory, its name, its stack files by stack name, and its default config."""

    root: Path
    name: str
    stack_files: Mapping[str, Path]
    defaults: Mapping[str, Any]
    runtime_options: Mapping[str, Any] = field(default_factory=dict)
    main: str = "."

    def stacks(self) -> list[str]:
        """Return the names of the stacks that have a configuration file."""
        return sorted(self.stack_files)

    def stack(self, name: str | None = None) -> Stack:
        """Return the stack `name`, or else PULUMI_STACK, the only stack, or the one selected in Pulumi.

        Raises UsageError if that does not identify exactly one stack.
        """
        qualified = name or os.environ.get("PULUMI_STACK") or self._default_stack()
        name = qualified.rpartition("/")[2]  # organization/project/stack
        if name not in self.stack_files:
            raise UsageError(
                f"stack {name!r:.80} has no Pulumi.{name:.80}.yaml in {self.root}. "
                f"Available stacks: {', '.join(self.stacks()) or 'none'}"
            )
        file = self.stack_files[name]
        config = _config(_read_yaml(file), self.name, file)
        return Stack(self.name, name, file, config, self.defaults, self.root, self.main, qualified)

    def _default_stack(self) -> str:
        stacks = self.stacks()
        if not stacks:
            raise UsageError(f"the project in {self.root} has no stack. Create one with `pulumi stack init`")
        if selected := stacks[0] if len(stacks) == 1 else _selected_stack(self.root):
            return selected
        raise NoStackSelected(
            Explanation(
                f"project {self.name} has several stacks ({', '.join(stacks)}) and Pulumi reports none as "
                "selected",
                "Pass --stack NAME, or run `pulumi stack select NAME`",
            )
        )


def find_project(start: Path | None = None) -> Project | None:
    """Return the project nearest to `start` (default: the working directory), or None."""
    try:
        start = (start or Path.cwd()).resolve()
        candidates = (folder / name for folder in project_folders(start) for name in PROJECT_FILES)
        file = next((candidate for candidate in candidates if candidate.is_file()), None)
    except OSError:  # The working directory was deleted or is not accessible.
        return None
    return None if file is None else _read_project(file)


def project_folders(start: Path) -> list[Path]:
    """Return the directories that may hold the project of `start`, nearest first."""
    return [folder for parent in (start, *start.parents) for folder in (parent, parent / PROJECT_FOLDER)]


def _syntax_nodes(file: Path) -> list[ast.AST]:
    from quorate.yaml_limits import read_limited  # noqa: PLC0415 - not installed on nodes

    try:
        return list(ast.walk(ast.parse(read_limited(file))))
    except (UsageError, OSError, SyntaxError, ValueError, RecursionError):  # Pulumi reports these.
        return []


def _used_names(nodes: list[ast.AST]) -> Iterator[str]:
    """`rds.Cluster` and `ecs.Cluster` are not Quorate's."""
    for node in nodes:
        if isinstance(node, ast.ImportFrom) and not (node.module or "").startswith("pulumi_"):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.Attribute) and ast.unparse(node.value).endswith("components"):
            yield node.attr


def _imported_files(nodes: list[ast.AST], file: Path, root: Path) -> Iterator[Path]:
    """Yield the modules and packages that `file` imports from `root`, or relative to itself."""
    for node in nodes:
        if isinstance(node, ast.Import):
            base, package = root, ""
        elif isinstance(node, ast.ImportFrom):
            base = file.parent.joinpath(*[".."] * (node.level - 1)) if node.level else root
            package = node.module or ""
        else:
            continue
        for alias in node.names:
            path = base.resolve()
            for part in filter(None, f"{package}.{alias.name}".split(".")):
                path /= part
                yield from filter(os.path.isfile, (path.with_suffix(".py"), path / "__init__.py"))


def _read_project(file: Path) -> Project:
    document = _read_yaml(file)
    name = document.get("name")
    folder = document.get("stackConfigDir") or "."
    if not name or not isinstance(name, str) or not isinstance(folder, str):
        raise UsageError(f"{file}: `name` is required, and `name` and `stackConfigDir` must be strings")
    stack_files = {
        file_path.stem.removeprefix("Pulumi."): file_path
        for file_path in (file.parent / folder).glob(f"Pulumi.*{file.suffix}")
        if not file_path.stem.endswith(".deploy")  # settings of Pulumi Deployments
    }
    defaults = {
        key: value.get("value", value.get("default")) if isinstance(value, dict) else value
        for key, value in _config(document, name, file).items()
    }
    options = runtime.get("options") if isinstance(runtime := document.get("runtime"), dict) else None
    options = options if isinstance(options, dict) else {}
    return Project(file.parent, name, stack_files, defaults, options, str(document.get("main") or "."))


def _config(document: Mapping[str, Any], project: str, file: Path) -> dict[str, Any]:
    """Return a file's `config` section. As in Pulumi, a key without a namespace belongs to the project."""
    config = document.get("config") or {}
    if not isinstance(config, dict):
        raise UsageError(f"{file}: `config` must be a mapping of keys to values")
    return {str(key) if ":" in str(key) else f"{project}:{key}": value for key, value in config.items()}


def _read_yaml(file: Path) -> dict[str, Any]:
    import yaml  # noqa: PLC0415 - not installed on nodes

    from quorate.yaml_limits import LimitedLoader, read_text  # noqa: PLC0415 - not installed on nodes

    try:
        document = yaml.load(read_text(file), LimitedLoader) or {}  # noqa: S506  a safe loader
    except (yaml.YAMLError, ValueError, RecursionError) as error:
        reason = " ".join(str(error).replace('in "<unicode string>", ', "at ").split())
        raise UsageError(f"{file} is not valid YAML: {reason:.400}") from error
    if not isinstance(document, dict):
        raise UsageError(f"{file} must contain a mapping of keys to values")
    return document


def _selected_stack(root: Path) -> str | None:
    try:
        return subprocess.run(
            ["pulumi", "stack", "--show-name", "--non-interactive"],
            cwd=root,
            env={**os.environ, "PULUMI_SKIP_UPDATE_CHECK": "true"},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=PULUMI_TIMEOUT_SECONDS,
            check=True,
        ).stdout.strip()
    except (OSError, subprocess.SubprocessError):
        return None
