"""Warns of a test that hosts code on an engine which may hold real work."""

import logging
import os
import re
import sys
import tempfile
import threading
import traceback
from pathlib import Path

from .._calls.process import Process, engine_of_tests
from .._running.misuse import log_once
from .._wire.transport import directory_of, or_default

# By a module that is on the stack of the main thread while the runner imports or runs tests. The first match counts.
_FIXTURES = {
    "_pytest.config": 'add "-p pawl.pytest_plugin" to addopts in the configuration of pytest',
    "django.test.runner": 'add TEST_RUNNER = "pawl.django.testing.Runner" to the settings',
    **dict.fromkeys(
        ("unittest.main", "unittest.loader", "unittest.case"),
        "call pawl.testing.isolate() in the test module, before it imports the application",
    ),
}


def warn_of_shared_engine() -> None:
    """Logs once if a test runner runs this process without Pawl's fixture."""
    if Process.exploration or engine_of_tests() or not (fixture := _missing_fixture()):
        return
    if directory := directory_of(Process.engine):
        if _is_temporary(path := Path(directory).resolve()):
            return
        engine = str(path)
    else:
        without_parameters = or_default(Process.engine).partition("?")[0]  # one of them may be a password too
        engine = re.sub(r"//.*@", "//", without_parameters)
        if engine.startswith("unix:") and _is_temporary(Path(engine.removeprefix("unix:")).resolve().parent):
            return
    text = f"a test hosts workflows or actors on the engine {engine}, so it may take real work and run it against its mocks"
    log_once(logging.WARNING, f"{text}. Give the tests their own engine: {fixture}")


def _is_temporary(folder: Path) -> bool:
    return Path(tempfile.gettempdir()).resolve() in folder.parents


def _missing_fixture() -> str:
    """Programs import unittest and pytest without running tests, so only a running one counts."""
    if "PYTEST_CURRENT_TEST" in os.environ or "PYTEST_XDIST_WORKER" in os.environ:  # child processes have these too
        return _FIXTURES["_pytest.config"]
    main = sys._current_frames().get(threading.main_thread().ident or 0)  # pyright: ignore[reportPrivateUsage]
    modules = {frame.f_globals.get("__name__") for frame, _ in traceback.walk_stack(main)}
    return next((fixture for module, fixture in _FIXTURES.items() if module in modules), "")
