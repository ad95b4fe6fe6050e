"""The test runner for `manage.py test`. Add `TEST_RUNNER = "pawl.django.testing.Runner"` to the settings."""

from typing import Any

from django.test.runner import DiscoverRunner, ParallelTestSuite  # type: ignore[import-untyped]

from .._app.isolation import isolate_test_cases

__all__ = ["Runner"]


def _set_up_worker(*_: object) -> None:
    """A worker that is spawned inherits only the environment."""
    isolate_test_cases()


class _ParallelSuite(ParallelTestSuite):  # type: ignore[misc]
    process_setup = _set_up_worker


class Runner(DiscoverRunner):  # type: ignore[misc]
    """A Django test runner that gives each test its own empty engine, so that tests never touch real data or real work.

    It overrides PAWL_ENGINE and the setting PAWL, and also works with --parallel.
    """

    parallel_test_suite = _ParallelSuite

    def setup_test_environment(self, **options: Any) -> None:
        isolate_test_cases()
        super().setup_test_environment(**options)
