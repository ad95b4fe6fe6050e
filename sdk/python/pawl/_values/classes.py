"""The names under which classes are recorded, and by which another process finds them again.

One file is the module `__main__` if it is started, `__mp_main__` in a child of multiprocessing, and `shop` or `app.shop`
if it is imported. Its classes are the same to the programmer.
"""

import functools
import importlib
import importlib.util
import sys
from pathlib import Path
from types import ModuleType
from typing import Any

MAIN_MODULES = ("__main__", "__mp_main__")


def class_name(cls: type) -> str:
    """A library may give a private class the name of a public one. The module's variable then identifies the class."""
    name = cls.__qualname__
    variables: dict[str, object] = getattr(sys.modules.get(cls.__module__), "__dict__", {})
    if variables.get(name, cls) is not cls:
        name = next((variable for variable, value in variables.items() if value is cls), name)
    return f"{cls.__module__}:{name}"


def class_named(name: str) -> Any:
    """Returns a class, or None. Its module may be one that only the code of an action imports."""
    module, _, path = name.partition(":")
    try:
        is_main = module in MAIN_MODULES or (module not in sys.modules and _is_started(module))
        return _class_in(sys.modules["__main__"] if is_main else importlib.import_module(module), path)
    except ImportError:
        return None


def copies_of(name: str) -> list[type]:
    """Returns the class with a name. If its file is both started and imported, it returns both of the classes."""
    if (found := class_named(name)) is None:
        return []
    module, _, path = name.partition(":")
    main = sys.modules["__main__"]
    if not (file := _file_of(main)) or not (module in MAIN_MODULES or _file_of(sys.modules.get(module)) == file):
        return [found]
    modules = [main, *(sys.modules[other] for other in _imported_as(file.stem) if _file_of(sys.modules[other]) == file)]
    return [cls for cls in dict.fromkeys([found, *(_class_in(other, path) for other in modules)]) if cls]


def main_name() -> str:
    """Returns the name by which the main module would be imported, as far as this process knows it."""
    main = sys.modules["__main__"]
    spec, file = getattr(main, "__spec__", None), _file_of(main)
    return str(spec.name) if spec else file.stem if file else ""


def present_name(name: str, main: str | None, home: str) -> str:
    """Returns the name that a class of another process has in this one.

    Main is the `main_name` of that process, or None if it is not recorded. Home is the module of the running code.
    It imports no main module, since a script may do its work when it is imported.
    """
    module, _, path = name.partition(":")
    if module not in MAIN_MODULES:
        has_become_main = home in MAIN_MODULES and main not in (None, main_name()) and _is_started(module)
        modules = ["__main__"] if has_become_main else []
    elif main is None:
        modules = ["__main__", home]
    elif main == main_name():
        modules = ["__main__"]
    else:
        namesakes = _imported_as(main.rpartition(".")[2])
        is_certain = main in namesakes or len(namesakes) == 1
        modules = [
            *([home] if home in namesakes else []),
            *([main, *namesakes] if is_certain else []),
            "__main__",
            home,
        ]
    return next((f"{other}:{path}" for other in modules if _class_in(sys.modules.get(other), path)), name)


def _class_in(module: ModuleType | None, path: str) -> type | None:
    found: object = functools.reduce(lambda holder, name: getattr(holder, name, None), path.split("."), module)
    return found if isinstance(found, type) else None


def _imported_as(stem: str) -> list[str]:
    return [name for name in list(sys.modules) if name.rpartition(".")[2] == stem]


def _file_of(module: ModuleType | None) -> Path | None:
    file = getattr(module, "__file__", None)
    return Path(file).absolute() if file else None


def _is_started(module: str) -> bool:
    """Reports whether a module is the main one. An import would run it again, and make classes that no code catches."""
    file, parts = _file_of(sys.modules["__main__"]), tuple(module.split("."))
    if not file or file.with_suffix("").parts[-len(parts) :] != parts:
        return False
    try:
        spec = importlib.util.find_spec(module)
    except ImportError, ValueError:
        return True
    return not (spec and spec.origin) or Path(spec.origin).resolve() == file.resolve()
