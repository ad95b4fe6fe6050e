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

from .._values import stored_texts
from .._values.times import read_datetime
from .._wire.messages import text
from .misuse import misuse
from .replay import Replay
from .run import Run
from .steady import Steady

_EPOCH = datetime.fromtimestamp(0, timezone.utc)


@dataclass
class Try:
    """One attempt of an action."""

    turn: int  # tells the attempts of an action apart
    key: str = ""
    saved: Any = None  # the progress with which it begins, as it is recorded
    token: str = ""  # see try_token
    closes_unless: str = ""  # the classes of SQLSTATE that are not declared errors, if a declared error closes the key
    deadline: float = math.inf  # by time.monotonic
    progressed: Callable[[], None] | None = None  # restarts its progress_timeout
    finishes: bool = False  # only its timeout, or the end of its method's attempt, stops it
    has_read_key: bool = False  # its code has called action_key
    stop: bool = False  # its code is told to stop
    stopped: bool = False  # its code has learned of that, or of the deadline
    ended: bool = False  # a thread of its code may continue
    halves: dict[str, str] = field(default_factory=dict[str, str])  # by log: the surrogate with which its preview ends
    facts: dict[str, Any] = field(default_factory=dict[str, Any])  # that a transaction or an agent adds to its ending
    # The adapters for agents set these three.
    apart: "tuple[asyncio.Future[Any], Callable[[], asyncio.Future[Any] | None]] | None" = None  # the task of its code, with `Watch.blocking_call`
    leave: "Callable[[], Context] | None" = None  # ends the action, and returns the context in which its code continues
    continued: "Context | None" = None  # of the later action under which the code runs now

    def is_late(self) -> bool:
        return time.monotonic() >= self.deadline


class Context(NamedTuple):
    run: "Run | None" = None
    labels: dict[str, str] | None = None
    action: str = ""
    origin: "Run | None" = None  # the method that started this code with outside
    own: Try | None = None  # of the action
    submitter: "Run | None" = None  # the workflow that has given this code to another thread
    cleans_up: bool = False  # the code runs in clean_up

    @property
    def interrupted(self) -> bool:
        """Reports whether a cancellation has reached the actions of this code."""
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


def steady_here() -> Steady | None:
    """Returns the clock and the random values of the calling code, if they are the same in each attempt."""
    c = context.get()
    return c.run.replay or c.run.clock if c.run and not c.action else None


def leave_action() -> bool:
    """Makes the calling code a part of its method, if its action allows that."""
    own = context.get().own
    return bool(own and own.leave and context.set(own.leave()))


def acting_context() -> Context:
    """Returns the context with the attempt that runs the calling code now."""
    c = context.get()
    return (c.own and c.own.continued) or c


def maybe_running(what: str, only_reads: bool = False) -> "Run | None":
    """Returns the run of the calling code, if it is part of a method. An action may only read."""
    run, _, action, _, _, submitter, _ = context.get()
    if submitter and not run:
        submitter.complain("bad_method", stored_texts.thread_without_context(submitter.name, what))
    if run and run.is_workflow and (run.over or run.failed):
        run.refusals.count()
        if run.refusals.ignored:
            return run  # an error would not let the event loop continue
    if run and run.is_workflow and run.over and (run.rests or not run.ended):
        raise asyncio.CancelledError  # a finally block does its work when a later attempt really leaves it
    if run and (run.over or run.failed):
        raise misuse("ended", f"{what} is used after the end of {run.name}: await it in the method, or start background work in `with outside()`")
    if action and not leave_action() and not only_reads:
        advice = ", or write outbox(connection, method, input) in its transaction" if what in ("start", "tell") else ""
        raise misuse(
            "read_only",
            f'{what} is used inside the action "{action}", whose code is skipped once its result is recorded: move '
            f"it after the action{advice}",
        )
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
    """Describes the running method or workflow, as `current` returns it: its actor, invocation id, step and attempt."""

    due: datetime | None = None
    """The time for which a schedule or a delay planned this invocation, however late it runs. A tail call keeps it."""


def current() -> Current | None:
    """Returns the actor, invocation id and attempt of the running method or workflow, for logs.

    Elsewhere it returns None.
    """
    run = context.get().run
    if run is None:
        return None
    m = run.message
    about = Current("/".join(m["to"]), m["method"], m["inv"], m["step"], m["try"])
    if "due" in m:
        about.due = read_datetime(m["due"])
    return about


def cancelled() -> bool:
    """Returns whether the calling action or method should stop.

    Poll it in a long plain function, which Pawl cannot interrupt.

    In an action, it becomes true after a cancellation, after a timeout, and when the surrounding method fails. Async
    code also gets a CancelledError. An attempt that Pawl never stops early (see `act`) is stopped only by its timeout.

    In a method, it becomes true when Pawl has abandoned this attempt of the method, and will ignore its result.
    """
    run = context.get().run or running("cancelled")
    if (own := acting_context().own) and (own.stop or context.get().interrupted or own.is_late()):
        own.stopped = True
        return True
    return run.is_over_for(own.key) if own else run.over


def outside() -> AbstractContextManager[None]:
    """Detaches a block from the running method, so that its code uses Pawl as a client does: `with outside(): ...`.

    Use it to start a background task that outlives the method. Otherwise the task gets an error if it uses Pawl after
    the method has ended.
    """
    c = context.get()
    return within(Context(origin=c.run or c.origin))


def label(name: str) -> str | None:
    """Returns a label that the caller attached with `with_label`, such as a tenant or `traceparent`, or None."""
    return (context.get().labels or {}).get(name)


def with_label(name: str, value: str) -> AbstractContextManager[None]:
    """Attaches a label to all requests made in a block: `with with_label("tenant", "acme"): ...`.

    The label is passed on to everything that those requests cause. Read it with `label`, or share a `Limit` by it.
    """
    return with_labels({name: value})


def with_labels(labels: dict[str, str]) -> AbstractContextManager[None]:
    c, added = context.get(), {text("the name of a label", name): str(value) for name, value in labels.items()}
    return within(c._replace(labels=(c.labels or {}) | added))


class Clock:
    virtual: datetime | None = None  # the time of an exploration

    @classmethod
    def millis(cls) -> int:
        """Returns the present time in Unix milliseconds."""
        return (cls.virtual - _EPOCH) // timedelta(milliseconds=1) if cls.virtual else time.time_ns() // 1_000_000


def now() -> datetime:
    """Returns the current time in UTC. Unlike `datetime.now()`, it is the same in each replay or retry.

    In a workflow or a method, it is the time at which the run started or the request became due, or at which its last
    action, call or wait ended, in whole milliseconds. In an action, a read-only method or a client it is the machine's
    time, or the virtual time in `explore`.
    """
    if steady := steady_here():
        return _EPOCH + timedelta(milliseconds=steady.now)
    return Clock.virtual or datetime.now(timezone.utc)


def arrived() -> datetime:
    """Returns the time at which the engine accepted the request that this method runs, by the engine's clock, in UTC.

    So an auction can count a bid that arrived in time, however long the bid then waited for its turn. In a workflow it
    is the time of the start. Elsewhere it raises the error `not_in_method`.
    """
    m = (context.get().run or running("arrived")).message
    return _EPOCH + timedelta(milliseconds=m["arrived"] if "arrived" in m else m["now"])


class Operation(NamedTuple):
    """What an `around` hook is wrapping: its kind, the actor as `Type/id`, and the name of the method or the action."""

    kind: Literal["method", "action", "call"]
    actor: str
    name: str


_hooks: list[Callable[[Operation], AbstractContextManager[object]]] = []
_no_hook = contextlib.nullcontext()


def around(hook: Callable[[Operation], AbstractContextManager[object]]) -> None:
    """Wraps every method, action and call of this process in a context manager, for example for tracing.

    `hook` receives an `Operation`, and returns the context manager. The hook that you add first is the outermost.
    """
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
