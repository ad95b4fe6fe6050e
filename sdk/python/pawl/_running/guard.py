"""Only methods should change fields.

An assignment is noticed as it happens. A change inside a value is found by comparing: around the code of an action,
and before a method begins.
"""

import asyncio
import inspect
import threading
import time
import weakref
from collections.abc import Awaitable, Callable, Generator
from typing import Any, cast

from .._values import stored_texts
from .._wire.errors import PawlError
from .context import Context, leave_action
from .misuse import misuse
from .run import Run
from .state import State

_BUDGET = 0.02  # seconds for the comparisons of one attempt, which may take thousands of steps
_SCALARS = {int, float, str, bool, type(None)}  # they change only by an assignment, and need no comparison

_guards: weakref.WeakValueDictionary[int, Guard] = weakref.WeakValueDictionary()  # by the id of the object


class Guard:
    """Guards the fields of an actor in memory."""

    def __init__(self, type: str, state: State) -> None:
        self._type, self._state = type, state
        self.runs: list[Run] = []
        self.begun = 0
        _guards[id(state.actor)] = self

    def close(self) -> None:
        _guards.pop(id(self._state.actor), None)

    def enter(self, run: Run) -> None:
        """Notes that a method begins. It drops the changes since the last one has ended."""
        fields: dict[str, object] = self._state.actor.__dict__
        if self.begun and not self.runs and not _SCALARS.issuperset(map(type, fields.values())):
            try:
                changed = self._state.changed()
            except Exception:  # noqa: BLE001 - a foreign encoder may raise anything
                changed = ["(a field)"]
            if changed:
                self._state.roll_back()
                self._refusal(changed[0], "while no method runs")
        self.runs.append(run)
        self.begun += 1

    def check(self, name: str, c: Context) -> None:
        """Raises an error unless the calling code may assign a field."""
        if origin := c.run or c.origin:
            if origin.ended:
                raise self._refusal(name, f"after the end of {origin.name}")
            if c.action and not leave_action():
                self.in_action(origin, c.action, name)
        elif isinstance(threading.current_thread(), threading.Timer) or not self.runs:
            raise self._refusal(name, "by a thread or task that belongs to no method")

    def _refusal(self, name: str, when: str) -> PawlError:
        advice = "Such changes are dropped: change it in a method. For a timer, use pawl.later"
        return misuse("not_in_method", f"{self._type}.{name} is changed {when}. {advice}")

    def in_action(self, run: Run, action: str, name: str) -> None:
        run.complain("read_only", stored_texts.change_in_action(action, self._type, name))

    def texts(self) -> dict[str, str] | None:
        """Returns the texts of the fields, unless another method may change them, or one is not data for now."""
        try:
            return self._state.texts() if len(self.runs) == 1 else None
        except Exception:  # noqa: BLE001 - a foreign encoder may raise anything
            return None


def check_assignment(actor: object, name: str, c: Context) -> None:
    if guard := _guards.get(id(actor)):
        guard.check(name, c)


def context_of(actor: object, what: str, here: Context) -> Context:
    """Returns the context of the method that holds an actor.

    A shared queue or pool runs its jobs in a context of its own or of another method, so the present one counts only
    if it is of this actor. Code that a failed method has left behind keeps its context, and is refused.
    """
    if here.run and here.run.actor is actor and (here.run.failed or not here.run.ended):
        return here
    guard = _guards.get(id(actor))
    runs = list(guard.runs) if guard else []
    if not runs:
        raise misuse("ended", f"{what} is used while no method of its actor runs: wait for it in the method")
    if len(runs) > 1:
        text = f"{what} may belong to {runs[0].name} or to its nested call {runs[1].name}"
        raise misuse("not_in_method", f"{text}: run the job in contextvars.copy_context()")
    return Context(runs[0], runs[0].message.get("labels"))


class Watch:
    """Finds the changes of one attempt of an action. Other tasks of the method may change fields between its steps.

    Each step of the code runs in a `with` of the watch.
    """

    def __init__(self, run: Run, action: str, on_change: Callable[[], object] | None = None) -> None:
        self._run, self._action, self._spent = run, action, 0.0
        self._on_change = on_change  # in place of the complaint
        self._guard = None if run.is_workflow else _guards.get(id(run.actor))  # a workflow has no fields
        self._before: dict[str, str] | None = None
        self._begun = 0  # that of the guard, at the beginning of the step
        self.awaited: object = None  # the future for which the code waits
        self.work: object = None  # the coroutine of the code

    def __enter__(self) -> None:
        self._before = None
        if self._guard and self._spent < _BUDGET:
            began = time.thread_time()
            self._before, self._begun = self._guard.texts(), self._guard.begun
            self._spent += 2 * (time.thread_time() - began)

    def __exit__(self, *_: object) -> None:
        if (guard := self._guard) and self._before is not None and guard.begun == self._begun:
            for name, text in (guard.texts() or {}).items():
                if text != self._before[name]:
                    self._on_change() if self._on_change else guard.in_action(self._run, self._action, name)

    def steps(self, work: Awaitable[Any]) -> Awaitable[Any]:
        self.work = work
        return _Steps(self, work)

    def awaited_thread(self) -> asyncio.Future[Any] | None:
        """Returns the future of `asyncio.to_thread` or `run_in_executor` for which the code waits.

        Only the callback that passes a cancellation on to the executor tells such a future from others.
        """
        future: Any = self.awaited
        for callback, _ in getattr(future, "_callbacks", None) or ():
            if getattr(callback, "__qualname__", "").startswith("_chain_future."):
                return cast("asyncio.Future[Any]", future)
        return None

    def blocking_call(self) -> asyncio.Future[Any] | None:
        """Is `awaited_thread`, and also finds a thread of anyio, in which Pydantic AI runs a plain tool."""
        inner: Any = self.work
        while inspect.iscoroutine(inner):
            if inner.__name__ == "run_sync_in_worker_thread" and asyncio.isfuture(self.awaited):
                return self.awaited
            inner = inner.cr_await
        return self.awaited_thread()


class _Steps:
    """Awaits work, with each of its steps under a watch."""

    def __init__(self, watch: Watch, work: Awaitable[Any]) -> None:
        self._watch, self._work = watch, work

    async def _awaited(self) -> Any:
        return await self._work

    def __await__(self) -> Generator[Any, Any, Any]:
        work = self._awaited()
        thrown: BaseException | None = None
        sent = None
        while True:
            with self._watch:
                try:
                    yielded = work.send(sent) if thrown is None else work.throw(thrown)
                except StopIteration as end:
                    return end.value
            self._watch.awaited = yielded
            try:
                sent, thrown = (yield yielded), None
            except BaseException as e:  # noqa: BLE001 - it is passed on
                thrown = e
