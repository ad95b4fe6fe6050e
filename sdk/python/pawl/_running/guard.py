"""Only methods may change fields.

An assignment is refused as it happens. A change inside a value is found by comparing: around the code of an action,
and before a method begins.
"""

import contextlib
import logging
import threading
import time
import weakref
from collections.abc import Awaitable, Generator
from typing import Any

from .._wire.errors import PawlError
from .context import Context
from .run import Run
from .state import State

_BUDGET = 0.02  # seconds for the comparisons of one try, which may take thousands of steps
_SCALARS = {int, float, str, bool, type(None)}  # they change only by an assignment, and need no comparison

_guards: "weakref.WeakValueDictionary[int, Guard]" = weakref.WeakValueDictionary()  # by the id of the object
_logged: set[str] = set()


class Guard:
    """Guards the fields of an actor in memory."""

    def __init__(self, type: str, state: "State") -> None:
        self._type, self._state = type, state
        self.runs: list[Run] = []
        self.begun = 0
        _guards[id(state.actor)] = self

    def close(self) -> None:
        _guards.pop(id(self._state.actor), None)

    def enter(self, run: "Run") -> None:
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
            if c.action:
                raise self.in_action(origin, c.action, name)
        elif isinstance(threading.current_thread(), threading.Timer) or not any(run.hands_off for run in self.runs):
            raise self._refusal(name, "by a thread or task that belongs to no method")

    def _refusal(self, name: str, when: str) -> PawlError:
        field = f"{self._type}.{name}"
        text = f"{field} is changed {when}. Such changes are dropped: change it in a method, and use later for a timer"
        if field not in _logged:  # a future may swallow the error
            _logged.add(field)
            logging.getLogger("pawl").error("%s", text)
        return PawlError("not_in_method", text)

    def in_action(self, run: "Run", action: str, name: str) -> PawlError:
        text = f'the action "{action}" changes {self._type}.{name}, and a later attempt may skip it'
        run.mistake = run.mistake or PawlError("read_only", f"{text}: return the value, and assign it behind act")
        return run.mistake

    def texts(self) -> dict[str, str] | None:
        """Returns the texts of the fields, unless another method may change them, or one is not data for now."""
        try:
            return self._state.texts() if len(self.runs) == 1 else None
        except Exception:  # noqa: BLE001 - a foreign encoder may raise anything
            return None


def check_assignment(actor: object, name: str, c: Context) -> None:
    if guard := _guards.get(id(actor)):
        guard.check(name, c)


class Watch:
    """Finds the changes of one try of an action. Other tasks of the method may change fields between its steps."""

    def __init__(self, run: "Run", action: str) -> None:
        self._run, self._action, self._spent = run, action, 0.0
        self.error: PawlError | None = None

    @contextlib.contextmanager
    def step(self) -> Generator[None, None, None]:
        guard, began = _guards.get(id(self._run.actor)), time.thread_time()
        before = guard.texts() if guard and self._spent < _BUDGET and not self.error else None
        begun = guard and guard.begun
        self._spent += 2 * (time.thread_time() - began)
        try:
            yield
        finally:
            if guard and before is not None and guard.begun == begun:
                for name, text in (guard.texts() or {}).items():
                    if text != before[name]:
                        self.error = guard.in_action(self._run, self._action, name)

    def steps(self, work: Awaitable[Any]) -> Awaitable[Any]:
        return _Steps(self, work)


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
            with self._watch.step():
                try:
                    yielded = work.send(sent) if thrown is None else work.throw(thrown)
                except StopIteration as end:
                    return end.value
            try:
                sent, thrown = (yield yielded), None
            except BaseException as e:  # noqa: BLE001 - it is passed on
                thrown = e
