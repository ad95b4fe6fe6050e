"""Lets Pawl listen to a framework that the program imports later, or never."""

import importlib.util
import sys
from collections.abc import Callable
from importlib.machinery import ModuleSpec
from types import ModuleType
from typing import Any, cast


def after_import(name: str, hook: Callable[[], None]) -> None:
    """Calls the hook once the module is imported, which may be now."""
    if name in sys.modules:
        hook()
    else:
        sys.meta_path.insert(0, _Finder(name, hook))


class _Finder:
    """Leaves the search to the other finders, and wraps the loader that they return."""

    def __init__(self, name: str, hook: Callable[[], None]) -> None:
        self._name, self._hook, self._searching = name, hook, False

    def find_spec(self, fullname: str, path: object = None, target: object = None, /) -> ModuleSpec | None:
        if fullname != self._name or self._searching:  # Python holds its import lock meanwhile
            return None
        self._searching = True
        try:
            spec = importlib.util.find_spec(fullname)
        finally:
            self._searching = False
        if spec and spec.loader:
            spec.loader = cast(Any, _Loader(spec.loader, self._hook))
        return spec


class _Loader:
    def __init__(self, real: Any, hook: Callable[[], None]) -> None:
        self._real, self._hook = real, hook

    def __getattr__(self, name: str) -> Any:
        return getattr(self._real, name)

    def exec_module(self, module: ModuleType) -> None:
        assert module.__spec__
        module.__loader__ = module.__spec__.loader = self._real
        self._real.exec_module(module)
        self._hook()
