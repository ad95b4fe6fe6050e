"""Gives each test an engine of its own, in a temporary directory."""

import atexit
import contextlib
import functools
import os
import shutil
import tempfile
import unittest
import uuid
from collections.abc import Generator
from typing import Any, cast

from .._calls.process import TEST_ENGINE, LinkMaker, Process, engine_of_tests

_ROADS_TO_REAL_WORK = "PAWL_OUTBOX", "PAWL_WEBHOOK", "PAWL_TOKEN", "PAWL_MESH"


@functools.cache
def isolate_process() -> str:
    """Keeps this process and its children off the application's engine. Returns the folder of the tests' engines."""
    folder = tempfile.mkdtemp(prefix="pawl-")
    atexit.register(_remove, folder, os.getpid())
    os.environ.update({name: "" for name in _ROADS_TO_REAL_WORK if name in os.environ})
    _use(os.path.join(folder, "shared"), None)
    return folder


def _remove(folder: str, owner: int) -> None:
    if os.getpid() == owner:
        disconnect()
        shutil.rmtree(folder, ignore_errors=True)


def _use(directory: str, virtual: LinkMaker | None) -> None:
    disconnect()
    Process.test_engine, Process.virtual = directory, virtual
    os.environ["PAWL_ENGINE"] = os.environ[TEST_ENGINE] = directory


def disconnect() -> None:
    """Stops all runs at once. The next use of Pawl connects again, and hosts the code that the program still serves."""
    if (own := Process.link) is not None:
        own.on_dismissal = None
        own.leave(0.001)  # the engine takes 0 for its default
        own.closed.wait()
        Process.link = None


@contextlib.contextmanager
def new_engine(virtual: LinkMaker | None = None) -> Generator[None]:
    """Lets a block use empty data. The engine starts at the first use of Pawl, so other tests cost nothing."""
    directory = os.path.join(isolate_process(), uuid.uuid4().hex[:12])
    outer, outer_virtual = engine_of_tests(), Process.virtual
    _use(directory, virtual)
    try:
        yield
    finally:
        _use(outer, outer_virtual)
        shutil.rmtree(directory, ignore_errors=True)


@functools.cache
def isolate_test_cases() -> None:
    """unittest has no hook around each test, so this wraps the method that runs one."""
    isolate_process()
    run = unittest.TestCase.run

    @functools.wraps(run)
    def run_on_new_engine(*args: Any, **kwargs: Any) -> Any:
        with new_engine():
            return run(*args, **kwargs)

    cast(Any, unittest.TestCase).run = run_on_new_engine
