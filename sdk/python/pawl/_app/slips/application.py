"""Tells the code of the application from that of libraries."""

import functools
import os
import sys
import sysconfig
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any


class Application:
    """The packages that define workflows, and all other code that is neither installed nor a part of Python."""

    def __init__(self, modules: Iterable[str]) -> None:
        self._packages = {module.partition(".")[0] for module in modules}

    def has(self, module: Mapping[str, Any]) -> bool:
        """Takes the global variables of a module."""
        package, file = str(module.get("__name__")).partition(".")[0], module.get("__file__")
        return package != "pawl" and (package in self._packages or (bool(file) and not _is_library(file)))


@functools.cache
def _is_library(file: str) -> bool:
    path = Path(os.path.abspath(file))
    if path.is_relative_to(sysconfig.get_path("stdlib")) or {"site-packages", "dist-packages"} & set(path.parts):
        return True
    roots = (root for root in map(os.path.abspath, sys.path) if Path(root) in path.parents)
    return any(path.relative_to(root).parts[0] in _installed_in(root) for root in roots)


@functools.cache
def _installed_in(root: str) -> set[str]:
    """Returns the files and folders that `pip install --target` has put into a folder."""
    records = (record.read_text("utf-8", "replace") for record in Path(root).glob("*.dist-info/RECORD"))
    return {line.partition(",")[0].partition("/")[0] for record in records for line in record.splitlines()}
