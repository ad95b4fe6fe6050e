"""The plugin for pytest: add `-p pawl.pytest_plugin` to `addopts`.

Each test then has an empty engine of its own, whatever PAWL_ENGINE and `connect` say, and so do its child processes.
"""

from collections.abc import Generator

import pytest

from . import testing
from ._app.isolation import disconnect, isolate_process, new_engine
from ._calls.process import Process

__all__ = ["virtual_time"]


def pytest_addoption() -> None:
    """pytest calls this hook first, before a conftest.py or Django's setup can import a module that calls serve."""
    isolate_process()


@pytest.fixture(autouse=True)
def _pawl_engine(request: pytest.FixtureRequest) -> Generator[None, None, None]:
    """Chooses the engine before other fixtures put data into it."""
    with testing.virtual_time() if "virtual_time" in request.fixturenames else new_engine():
        yield


@pytest.fixture
def virtual_time() -> None:
    """Runs a test on virtual time, which `pawl.testing.advance` moves: `def test_expiry(virtual_time): ...`."""
    if not Process.virtual:
        pytest.fail("virtual_time comes too late: make it a parameter of the test or of a fixture")


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_teardown() -> None:
    """Stops the runs before the fixtures remove their mocks. On virtual time they stand still by themselves."""
    if not Process.virtual:
        disconnect()
