"""The search for mistakes in one exploration or check."""

import contextlib
import inspect
import math
from collections.abc import Generator

from ..._running.method import WORKFLOW
from ..._running.run import Run
from ..._running.state import Type
from .application import Application
from .findings import Findings
from .scan import Scan
from .stacks import Stacks
from .wall_clock import WallClock
from .watch import Watch


class Search:
    """Reads the workflows among some types, and observes their attempts from then on, up to `most` of each."""

    def __init__(self, types: list[Type], most: float = math.inf) -> None:
        workflows = {t: t.methods[WORKFLOW].function for t in types if WORKFLOW in t.methods}
        application = Application(str(function.__module__) for function in workflows.values())
        stacks = Stacks(application)
        self.findings = Findings()
        self.wall_clock = WallClock(stacks)
        self._left = {of.name: most for of in workflows}
        self._watch = Watch(stacks, self.findings)
        for of, function in workflows.items():
            Scan(of.name, application, self.findings).visit(inspect.unwrap(function))
            of.observer = self._observe

    def _observe(self, run: Run) -> contextlib.AbstractContextManager[None]:
        if self._left[run.type_name] <= 0:
            return contextlib.nullcontext()
        self._left[run.type_name] -= 1
        self.wall_clock.begin(run)
        return self._watch.over(run)

    @contextlib.contextmanager
    def exploring(self) -> Generator[None]:
        """Fails an exploration that has findings. They explain its own failure, which becomes their context."""
        self._fail_for_findings()  # before any request goes out
        try:
            with self.wall_clock.installed():
                yield
        except AssertionError:
            self._fail_for_findings()
            raise
        self._fail_for_findings()

    def _fail_for_findings(self) -> None:
        if errors := self.findings.errors():
            raise AssertionError("\n".join(["a workflow is not deterministic:", *errors]))
