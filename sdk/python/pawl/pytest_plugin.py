"""The pytest plugin. To use it, add `-p pawl.pytest_plugin` to `addopts` in your pytest configuration.

Each test then gets its own empty engine, so that tests never touch real data or real work. The plugin overrides
PAWL_ENGINE and `connect`, also in a test's child processes.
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
def _pawl_engine(request: pytest.FixtureRequest) -> Generator[None]:
    """Chooses the engine before other fixtures put data into it."""
    with testing.virtual_time() if "virtual_time" in request.fixturenames else new_engine():
        yield


@pytest.fixture
def virtual_time() -> None:
    """Runs a test on a virtual clock, which you move with `pawl.testing.advance`.

    Write `def test_expiry(virtual_time): ...`.
    """
    if not Process.virtual:
        pytest.fail(
            "virtual_time was requested after the test's engine was chosen: make it a parameter of the test or of a "
            "fixture"
        )


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_teardown() -> None:
    """Stops the runs before the fixtures remove their mocks. On virtual time they stand still by themselves."""
    if not Process.virtual:
        disconnect()
