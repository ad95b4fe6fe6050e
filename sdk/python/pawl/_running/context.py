"""The method, action and labels of the code that runs."""

import contextlib
import math
import time
from collections.abc import Callable, Generator
from contextlib import AbstractContextManager
from contextvars import ContextVar
from datetime import datetime, timezone
from typing import Literal, NamedTuple

from .._values.times import read_datetime
from .._wire.errors import PawlError
from .._wire.messages import text
from .run import Run
from .threads import blame


class Context(NamedTuple):
    run: "Run | None" = None
    labels: dict[str, str] | None = None
    action: str = ""
    origin: "Run | None" = None  # the method that has begun this code with outside
    turn: int = 0  # tells the tries of an action apart


context = ContextVar("pawl", default=Context())
deadline = ContextVar("pawl deadline", default=math.inf)  # of the try of an action, by time.monotonic


@contextlib.contextmanager
def within(c: Context) -> Generator[None, None, None]:
    token = context.set(c)
    try:
        yield
    finally:
        context.reset(token)


def maybe_running(what: str) -> "Run | None":
    """Returns the run of the calling code, if it is part of a method."""
    run, _, action, *_ = context.get()
    if run and run.over:
        raise PawlError("ended", f"{what} is used after the end of {run.name}: await it in the method, or start background work in `with outside()`")
    if action:
        raise PawlError("read_only", f'{what} is used inside the action "{action}", which a later attempt may skip: move it behind the action')
    return run


def running(what: str, advice: str = "") -> "Run":
    run = maybe_running(what)
    if run is None:
        blame(what)
        raise PawlError("not_in_method", f"{what} works only in a method of an actor{advice}")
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
    """Reports whether the running method no longer counts, or a cancel or a time-out has reached the action that asks.

    Async code also gets a CancelledError.
    """
    run = context.get().run or running("cancelled")
    return run.over or ((run.interrupted or time.monotonic() >= deadline.get()) and bool(context.get().action))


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


def now() -> datetime:
    """Returns the time in UTC: that of the machine, and in `explore` the virtual one."""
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
    if not _hooks:
        return _no_hook
    with contextlib.ExitStack() as stack:
        for hook in _hooks:
            stack.enter_context(hook(Operation(kind, "/".join(to), name)))
        return stack.pop_all()
