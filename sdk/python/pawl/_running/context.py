"""The method, action and labels of the code that runs."""

import asyncio
import contextlib
import math
import time
from collections.abc import Callable, Generator
from contextlib import AbstractContextManager
from contextvars import ContextVar
from dataclasses import dataclass, field
from datetime import datetime, timedelta, timezone
from typing import Any, Literal, NamedTuple

from .._values.times import read_datetime
from .._wire.messages import text
from .edition import Rules
from .misuse import misuse
from .replay import Replay
from .run import Run

_EPOCH = datetime.fromtimestamp(0, timezone.utc)


@dataclass
class Try:
    """One try of an action."""

    turn: int  # tells the tries of an action apart
    key: str = ""
    saved: Any = None  # the progress with which it begins, as it is recorded
    token: str = ""  # see try_token
    closes_unless: str = ""  # if a refusal closes the key of its transaction: the classes of SQLSTATE that are no refusals
    deadline: float = math.inf  # by time.monotonic
    progressed: Callable[[], None] | None = None  # restarts its progress_timeout
    finishes: bool = False  # only its time-out and the end of the attempt stop it
    stop: bool = False  # its code is told to stop
    stopped: bool = False  # its code has learnt of that, or of the deadline
    ended: bool = False  # a thread of its code may continue
    halves: dict[str, str] = field(default_factory=dict[str, str])  # by log: the surrogate with which its preview ends
    facts: dict[str, Any] = field(default_factory=dict[str, Any])  # that a transaction or an agent adds to its ending
    # The adapters for agents set these three.
    apart: "tuple[asyncio.Future[Any], Callable[[], asyncio.Future[Any] | None]] | None" = None  # the task of its code, with `Watch.blocking_call`
    leave: "Callable[[], Context] | None" = None  # ends the action, and returns the context in which its code continues
    continued: "Context | None" = None  # of the later action under which the code runs now
    job_has_begun: Callable[[], bool] | None = None  # see unfinished._spare

    def is_spared(self) -> bool:
        """Reports whether the try has come to wait for a job that its time-out must not repeat."""
        return bool(self.job_has_begun and self.job_has_begun())

    def is_late(self) -> bool:
        return time.monotonic() >= self.deadline and not self.is_spared()


class Context(NamedTuple):
    run: "Run | None" = None
    labels: dict[str, str] | None = None
    action: str = ""
    origin: "Run | None" = None  # the method that has begun this code with outside
    own: Try | None = None  # of the action
    submitter: "Run | None" = None  # the workflow that has given this code to another thread
    cleans_up: bool = False  # the code runs in clean_up

    @property
    def interrupted(self) -> bool:
        """Reports whether a cancel has reached the actions of this code."""
        return bool(self.run and self.run.interrupted and not self.cleans_up and not (self.own and self.own.finishes))


context = ContextVar("pawl", default=Context())


@contextlib.contextmanager
def within(c: Context) -> Generator[None, None, None]:
    token = context.set(c)
    try:
        yield
    finally:
        context.reset(token)


def replay_here() -> Replay | None:
    """Returns the replay of the calling code, if that is part of a workflow and of no action."""
    c = context.get()
    return c.run.replay if c.run and not c.action else None


def leave_action() -> bool:
    """Makes the calling code a part of its method, if its action allows that."""
    own = context.get().own
    return bool(own and own.leave and context.set(own.leave()))


def acting_context() -> Context:
    """Returns the context with the try that runs the calling code now."""
    c = context.get()
    return (c.own and c.own.continued) or c


def maybe_running(what: str) -> "Run | None":
    """Returns the run of the calling code, if it is part of a method."""
    run, _, action, _, _, submitter, _ = context.get()
    if submitter and not run:
        advice = "write pool.submit(contextvars.copy_context().run, job), or put the job's code in `with outside()`"
        thread = "a thread without its context" if Rules.WATCHED_BRANCHES.holds() else "a pool's thread"
        submitter.complain("bad_method", f"{submitter.name} uses {what} in {thread}, where each replay repeats it: {advice}")
    if run and run.is_workflow and (run.over or run.failed):
        run.refusals.count()
        if run.refusals.ignored:
            return run  # an error would not let the event loop continue
    if run and run.is_workflow and run.over and (run.rests or not run.ended):
        raise asyncio.CancelledError  # a finally block does its work when a later attempt really leaves it
    if run and (run.over or run.failed):
        raise misuse("ended", f"{what} is used after the end of {run.name}: await it in the method, or start background work in `with outside()`")
    if action and not leave_action():
        advice = ", or write outbox(connection, method, input) in its transaction" if what in ("start", "tell") else ""
        raise misuse("read_only", f'{what} is used inside the action "{action}", which a later attempt may skip: move it behind the action{advice}')
    return run


def running(what: str, advice: str = "") -> "Run":
    run = maybe_running(what)
    if run is None:
        raise misuse("not_in_method", f"{what} works only in a method of an actor or in a workflow{advice}")
    return run


class _Current(NamedTuple):
    actor: str
    method: str
    invocation: str
    step: int
    attempt: int


class Current(_Current):
    """The method that is running."""

    due: datetime | None = None
    """The time for which a firing or a delayed request was scheduled, however late it runs. A tail call keeps it."""


def current() -> Current | None:
    """Describes the method that is running; None outside of methods."""
    run = context.get().run
    if run is None:
        return None
    m = run.message
    about = Current("/".join(m["to"]), m["method"], m["inv"], m["step"], m["try"])
    if "due" in m:
        about.due = read_datetime(m["due"])
    return about


def cancelled() -> bool:
    """Reports whether the running method no longer counts, or the action that asks is told to stop.

    A cancel, a time-out and a failure of the method stop an action. Async code also gets a CancelledError.
    Only the time-out stops a try that runs to its answer: see `act`.
    """
    run = context.get().run or running("cancelled")
    if (own := acting_context().own) and (own.stop or context.get().interrupted or own.is_late()):
        own.stopped = True
        return True
    return run.is_over_for(own.key) if own else run.over


def outside() -> AbstractContextManager[None]:
    """Marks code that belongs to no method, such as a task that a method starts and leaves running."""
    c = context.get()
    return within(Context(origin=c.run or c.origin))


def label(name: str) -> str | None:
    """Returns a label of the request, such as `traceparent` or a tenant."""
    return (context.get().labels or {}).get(name)


def with_label(name: str, value: str) -> AbstractContextManager[None]:
    """Marks code whose requests, and all that they cause, carry a label."""
    c = context.get()
    return within(c._replace(labels={**(c.labels or {}), text("the name of a label", name): str(value)}))


class Clock:
    virtual: datetime | None = None  # the time of an exploration

    @classmethod
    def millis(cls) -> int:
        """Returns the present time in Unix milliseconds."""
        return (cls.virtual - _EPOCH) // timedelta(milliseconds=1) if cls.virtual else time.time_ns() // 1_000_000


def now() -> datetime:
    """Returns the time in UTC: that of the machine, and in `explore` the virtual one.

    The code of a workflow gets the same time in each replay: that at which the run was started, or at which its last
    action, call or wait has ended. It has whole milliseconds.
    """
    if replay := replay_here():
        return _EPOCH + timedelta(milliseconds=replay.now)
    return Clock.virtual or datetime.now(timezone.utc)


class Operation(NamedTuple):
    """The subject of a hook. The name is that of the method or the action."""

    kind: Literal["method", "action", "call"]
    actor: str
    name: str


_hooks: list[Callable[[Operation], AbstractContextManager[object]]] = []
_no_hook = contextlib.nullcontext()


def around(hook: Callable[[Operation], AbstractContextManager[object]]) -> None:
    """Adds a context manager around every method, action and call of this process. The first one is the outermost."""
    _hooks.append(hook)


def hooked(kind: Literal["method", "action", "call"], to: list[str], name: str) -> AbstractContextManager[object]:
    if not _hooks or (kind == "call" and (replay := replay_here()) and replay.replays):
        return _no_hook
    with _Hooks() as stack:
        for hook in _hooks:
            stack.enter_context(hook(Operation(kind, "/".join(to), name)))
        return stack.pop_all()


class _Hooks(contextlib.ExitStack):
    """The hooks of one operation. A suspension is no error to them."""

    def __exit__(self, *raised: Any) -> bool | None:
        if (run := context.get().run) and run.rests:
            super().__exit__(None, None, None)
            return False
        return super().__exit__(*raised)
