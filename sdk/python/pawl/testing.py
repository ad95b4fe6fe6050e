"""Test helpers that work with every test runner.

`isolate` gives each test its own empty engine. `virtual_time` and `advance` let days pass at once. `explore` reruns a
test with a simulated crash at every point.
"""

import asyncio
import contextlib
import importlib
import inspect
import os
import queue
import signal
import sys
import sysconfig
import threading
import traceback
from collections.abc import Callable, Generator, Sequence
from datetime import datetime
from typing import Any, NamedTuple, cast

from ._app.isolation import isolate_test_cases, new_engine
from ._app.slips.search import Search
from ._calls.actor import Actor
from ._calls.link import Link
from ._calls.process import Process
from ._calls.process import link as own_link
from ._calls.undo import UndoFunction
from ._calls.workflow import Workflow
from ._running.context import Clock
from ._running.idle import queued_runs
from ._running.run import log
from ._running.state import Type
from ._running.waiting import Done
from ._values.data import codec
from ._wire.errors import PawlError
from ._wire.messages import Duration, Message, seconds
from ._wire.transport import child

__all__ = ["Report", "advance", "explore", "isolate", "virtual_time"]

_one_at_a_time = threading.Lock()
_LIBRARIES = (os.path.dirname(__file__) + os.sep, sysconfig.get_path("stdlib"), sysconfig.get_path("purelib"))
_STUCK_SECONDS = 2
_ALIVE_SECONDS = 20  # the engine ends an exploration after a silent minute
_TURNS = 16  # of the event loop, after which the tasks of a gather have all sent their requests


class Report(NamedTuple):
    """The result of an `explore` in which every run passed. `runs` says how often the scenario ran."""

    runs: int
    complete: bool
    """False if `explore` reached its limit `runs` before it had tried every combination of crashes."""


def explore(
    classes: Sequence[type[Actor] | Workflow[..., Any] | UndoFunction], scenario: Callable[[], object], *, failures: int = 2, cancels: int = 0, rests: bool = False,
    lost_answers: int = 0, runs: int = 2000, schedule: Sequence[int] | None = None, outbox: object = None,
) -> Report:
    """Runs a test scenario many times, and simulates a crash of the process at a different point each time.

    Use it to find bugs that only a crash reveals, such as a double charge. The scenario is a plain or an async function
    that uses Pawl and makes assertions. It runs once without a crash, then with a crash at each point, then with each
    pair of crashes. Each run starts with empty data. The first run that fails raises an AssertionError with its
    timeline.

    `explore` also raises an AssertionError if a workflow is not deterministic: outside of an action, it uses the clock,
    a random value, a timer, a thread, the network, a database or the order of a set. The error names each line. If a
    line is harmless, put `# pawl:ignore` and a reason on it or above it.

    - classes: the workflows, actor classes and undo functions to host, as for `serve`.
    - failures: the most crashes in one run. With 0 the scenario runs once.
    - cancels: the most cancellations to inject in one run, into invocations that the scenario starts with `start`.
    - lost_answers: the most lost responses in one run: an action takes effect, but its attempt ends as if it had timed
      out. Pawl also explores a declared error in the attempt after that, so your scenario must accept an error for
      which `outcome_unknown` is true.
    - rests: if true, a method is unloaded from memory whenever its action waits, as can happen in a class with
      `actions_only`. Workflows are always explored that way.
    - runs: the most runs of the scenario. Runs with fewer crashes come first.
    - schedule: repeats one failing run. Copy the value from the error.
    - outbox: the URL of a PostgreSQL database for tests, or a Django connection. Pawl then also delivers the rows that
      a trigger or plain SQL commits to the outbox. Call `advance()` before you check the effects of any row.
    """
    flags = ["--explore", f"--failures={failures if schedule is None else 0}", f"--runs={runs}", *(f"--schedule={p}" for p in schedule or ())]
    flags += ["--rests"] if rests else []
    flags += [f"--lost-answers={lost_answers}"] if lost_answers else []
    flags += [] if outbox is None else ["--relay"]
    link = _Exploration([*flags, f"--cancels={cancels}"] if cancels else flags, _outbox_url(outbox))
    link.host(types := [Type(cls) for cls in classes])
    search = Search(types)

    def from_the_start() -> object:
        search.wall_clock.reset()
        return scenario()

    with _one_at_a_time, search.exploring():
        Process.exploration = link
        try:
            return link.play(from_the_start)
        finally:
            if link.connection:
                link.connection.interrupt()
            link.closed.wait()
            Process.exploration = Clock.virtual = None


def _outbox_url(outbox: object) -> str:
    if outbox is None:
        return ""
    if isinstance(outbox, str) and outbox:
        return outbox
    if not hasattr(outbox, "settings_dict"):
        raise TypeError(f"outbox must be the URL of a PostgreSQL or a connection of Django, and is {outbox!r}")
    settings = importlib.import_module("pawl.django._settings")  # most programs have no Django
    url: str = settings._url_of(cast(Any, outbox).alias)
    return url


def advance(by: Duration = 0) -> Done:
    """Moves virtual time forward, and waits until all work that is due by then has run: `advance("3d")`.

    Without an argument it only waits for the work that is due already, such as tells. It works in a scenario of
    `explore`, and in a test with `virtual_time`. In async code, await it.
    """
    if not (Process.exploration or Process.virtual):
        raise RuntimeError(
            "advance needs virtual time, so it works only in the scenario of explore, and in a test with virtual_time. "
            "In pytest, add the fixture virtual_time as a parameter of your test"
        )
    return Done("advance", own_link().request({"op": "advance", "within": seconds(by)}))


def isolate() -> None:
    """Gives each unittest test its own empty engine, so that tests never touch real data or real work.

    Call it before the tests import your application. It overrides PAWL_ENGINE and `connect`, and a test's child
    processes share the test's engine. With pytest, use `-p pawl.pytest_plugin` instead. With Django, use
    `pawl.django.testing.Runner`.
    """
    isolate_test_cases()


@contextlib.contextmanager
def virtual_time() -> Generator[None, None, None]:
    """Runs a `with` block or a plain test on an empty in-memory engine, whose clock you move with `advance`.

    Use it to test long sleeps and timeouts without waiting. Call `isolate` first. With pytest, use the fixture
    `virtual_time` instead.

    Runs make progress only while the test waits for Pawl, so call `advance()` instead of polling. Child processes do
    not share this engine.
    """
    if not Process.test_engine:
        raise RuntimeError("virtual_time needs isolated tests: call pawl.testing.isolate() first")
    try:
        with new_engine(_VirtualTime):
            yield
    finally:
        Clock.virtual = None


class _Exploration(Link):
    explores = True

    def __init__(self, flags: list[str], outbox: str) -> None:
        super().__init__(lambda: child(flags, PAWL_OUTBOX=outbox))
        self._cues: queue.SimpleQueue[Message | None] = queue.SimpleQueue()
        self._interrupt: Callable[[], object] | None = None  # ends the scenario, while it runs
        self._stuck = False
        self._unexpected: Exception | None = None  # of the last attempt in this run that has had one
        self.on_dismissal = lambda: self._cues.put(None)

    def play(self, scenario: Callable[[], object]) -> Report:
        self.start()
        raised: BaseException | None = None
        while (cue := self._cues.get()) and cue["op"] == "scenario":
            try:
                self._unexpected = None
                self._run(scenario)
                self.send({"op": "verdict"})
            except (KeyboardInterrupt, SystemExit):
                if not self._stuck:
                    raise
            except BaseException as e:  # pytest.fail raises no Exception
                raised = None if e is self.failure else e
                self.send({"op": "verdict", "error": {"message": f"{type(e).__name__}: {e}"}, **self.where(e)})
        if cue is None:
            raise PawlError("unavailable", f"the engine of the exploration failed: {self.failure}")
        if "error" in cue:
            report = cue["error"]["message"]
            is_parked = self._unexpected is not None and type(self._unexpected).__name__ in report.partition("\n")[0]
            raise AssertionError(report) from self._unexpected if is_parked else raised
        return Report(cue["value"]["runs"], cue["value"]["complete"])

    def _run(self, scenario: Callable[[], object]) -> None:
        main = threading.main_thread()
        if sys.platform != "win32" and threading.current_thread() is main and signal.getsignal(signal.SIGINT) is signal.default_int_handler:
            self._interrupt = lambda: signal.pthread_kill(main.ident or 0, signal.SIGINT)
        else:
            self._interrupt = lambda: None
        try:
            if inspect.iscoroutine(result := scenario()):
                future = asyncio.run_coroutine_threadsafe(result, self.workers.loop())
                self._interrupt = future.cancel
                future.result()
        finally:
            self._interrupt = None

    def _unstick(self, report: Message) -> None:
        """Ends a scenario that has outlasted its report, since it waits for something other than Pawl."""
        if interrupt := self._interrupt:
            log.error("%s", report["error"]["message"])  # not every wait can be interrupted
            self._stuck = True
            interrupt()

    def note_unexpected(self, error: Exception) -> None:
        self._unexpected = error

    def where(self, error: BaseException | None = None) -> Message:
        frames = reversed(list(traceback.walk_tb(error.__traceback__))) if error else traceback.walk_stack(inspect.currentframe())
        for frame, line in frames:
            if not (file := frame.f_code.co_filename).startswith(_LIBRARIES):
                return {"where": f"{file.removeprefix(os.getcwd() + os.sep)}:{line}"}
        return {"where": ""}

    def _opened(self) -> None:
        """The engine speaks first."""

    def _pause(self, why: OSError) -> None:
        raise why

    def _take(self, m: Message) -> None:
        if "at" in m:
            Clock.virtual = codec(datetime).decode(m["at"])
        if m["op"] in ("scenario", "died"):
            with self._lock:
                self._abandon()
                self._instances.clear()
                for n, reply in list(self._waits.items()):
                    if m["op"] == "scenario" or reply.background:
                        self._settle(n, asyncio.CancelledError())
                super()._opened()
        elif m["op"] == "ping":
            self.workers.on_loop(self.workers.loop(), self._pong, _TURNS)
        elif m["op"] != "report":
            super()._take(m)
        if m["op"] in ("scenario", "report"):
            self._cues.put(m)
        if m["op"] == "report" and "error" in m and self._interrupt:
            timer = threading.Timer(_STUCK_SECONDS, self._unstick, [m])
            timer.daemon = True
            timer.start()

    def _pong(self, turns: int) -> None:
        loop = self.workers.loop()
        if turns or any(run.is_workflow for run in queued_runs(loop, with_actions=True) or ()):
            loop.call_soon(self._pong, max(turns - 1, 0))
        else:
            self.send({"op": "pong"})


class _VirtualTime(_Exploration):
    """An exploration with one run, whose scenario is the test."""

    def __init__(self) -> None:
        super().__init__(["--explore", "--failures=0"], "")

    def start(self) -> None:
        super().start()
        threading.Thread(target=self._stay_alive, name="pawl test", daemon=True).start()

    def _stay_alive(self) -> None:
        """A test may do other work for long, or stand at a breakpoint."""
        while not self.closed.wait(_ALIVE_SECONDS):
            self.send({"op": "pong"})

    def leave(self, within: float) -> None:
        self.leaving.set()
        if self.connection:
            self.connection.interrupt()

    def _opened(self) -> None:
        if self.leaving.is_set():
            raise ConnectionError

    def _take(self, m: Message) -> None:
        if m["op"] == "report" and "error" in m and not self.leaving.is_set():
            log.error("the engine of the test has ended: %s", m["error"]["message"])
            raise PawlError("bad_method", m["error"]["message"])
        if m["op"] == "scenario":  # the test is already running, so its requests stay
            Clock.virtual = codec(datetime).decode(m["at"])
            Link._opened(self)
        else:
            super()._take(m)
