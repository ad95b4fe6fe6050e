"""Keeps a test without the fixture away from an engine that may have real work."""

import os
import re
import sys
import tempfile
import threading
import traceback
from pathlib import Path

from .transport import directory_of, or_default

# By a module that is on the stack of the main thread while the runner imports or runs tests. The first match counts.
_FIXTURES = {
    "_pytest.config": 'add "-p pawl.pytest_plugin" to addopts in the configuration of pytest',
    "django.test.runner": 'add TEST_RUNNER = "pawl.django.testing.Runner" to the settings',
    **dict.fromkeys(
        ("unittest.main", "unittest.loader", "unittest.case"),
        "call pawl.testing.isolate() in the test module, before it imports the application",
    ),
}


def refuse_real_engine(engine: str | None) -> None:
    """Raises an error under a test runner, unless the engine is temporary or the test has asked for a real one."""
    if os.environ.get("PAWL_TEST_REAL_ENGINE") == "1" or not (fixture := _missing_fixture()):
        return
    if directory := directory_of(engine):
        if _is_temporary(path := Path(directory).resolve()):
            return
        shown = str(path)
    else:
        without_parameters = or_default(engine).partition("?")[0]  # one of them may be a password too
        shown = re.sub(r"//.*@", "//", without_parameters)
        if shown.startswith("unix:") and _is_temporary(Path(shown.removeprefix("unix:")).resolve().parent):
            return
    raise RuntimeError(
        f"a test uses the engine {shown}, which may have real work. Give the tests their own engine: {fixture}. "
        "If that engine is only for tests, set PAWL_TEST_REAL_ENGINE=1"
    )


def _is_temporary(folder: Path) -> bool:
    return Path(tempfile.gettempdir()).resolve() in folder.parents


def _missing_fixture() -> str:
    """Programs import unittest and pytest without running tests, so only a running one counts."""
    if "PYTEST_CURRENT_TEST" in os.environ or "PYTEST_XDIST_WORKER" in os.environ:  # child processes have these too
        return _FIXTURES["_pytest.config"]
    main = sys._current_frames().get(threading.main_thread().ident or 0)  # pyright: ignore[reportPrivateUsage]
    modules = {frame.f_globals.get("__name__") for frame, _ in traceback.walk_stack(main)}
    return next((fixture for module, fixture in _FIXTURES.items() if module in modules), "")
