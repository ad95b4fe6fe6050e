"""One call of a tool or a callback: its key, and the record of its result and of its changes in memory."""

import contextlib
from collections import Counter
from collections.abc import Awaitable, Callable, Generator, Sequence
from contextvars import ContextVar
from typing import Any, NamedTuple, TypeVar

from .._running.context import context
from .._running.misuse import misuse
from .._values import stored_texts
from .._values.codec import FAULTS
from .._values.snapshot import Snapshot, rebuilt
from .._wire.sizes import VALUE_LIMIT
from ._errors import error_in, form_of
from ._journal import End, Journal
from ._memory import Memory, Tracked, differences, view_of

T = TypeVar("T")

_RESULT_ROOM = 1 << 20  # characters, roughly, beside the texts


@contextlib.contextmanager
def setting(variable: ContextVar[T], value: T) -> Generator[None]:
    token = variable.set(value)
    try:
        yield
    finally:
        variable.reset(token)


class Shared(NamedTuple):
    """The objects of an agent's run that a step may change."""

    objects: Sequence[object] = ()
    usage: object = None  # sub-agents add their tokens to it
    add_usage: Callable[[Any], None] = lambda _: None


class Step:
    """A step whose result is JSON. If `again` is true after the code, each replay runs the code, but no nested step."""

    def __init__(self, code: Callable[[], Awaitable[Any]], shared: Shared, again: Callable[[], bool] = bool) -> None:
        self.code, self.shared, self._again = code, shared, again
        self.ran = self.took_key = self.at_most_once = False
        self.open_key = ""  # of an earlier call of the same tool with the same arguments, which is in doubt
        self.error: Exception | None = None
        self.value: Any = None
        self.memory = Memory()  # of the nested steps
        self.runs = Counter[int]()  # of nested agents, by the digests of their prompts
        self._spent: list[Any] = []

    def place(self, owner: Any, parent: Step | None, journal: Journal, path: str) -> None:
        """The owner is the run of the agent. The path is empty unless the step is nested."""
        self.owner, self.parent, self.journal, self.path = owner, parent, journal, path

    @property
    def key(self) -> str:
        return self.open_key or self.journal.key_of(self.path)

    def spend(self, usage: object, amount: Any) -> None:
        """Notes that a nested agent has added an amount to a usage."""
        if usage is self.shared.usage:
            self._spent.append(amount)
            if self.parent:
                self.parent.spend(usage, amount)

    async def run(self) -> Any:
        self.runs.clear()
        with setting(_running, self):
            return await self.code()

    async def record(self, objects: list[Tracked], passes: Callable[[Exception], bool]) -> End:
        """Runs the code, and returns its end. The exceptions that `passes` selects are raised instead."""
        self.ran, self.error = True, None
        for tracked in objects:
            tracked.begin()
        try:
            self.value = await self.run()
        except Exception as e:
            self.error = e
            if not (end := self._end_without_failure(e)):
                if passes(e):
                    raise
                end = {"raised": form_of(e)}
        else:
            end = self._end_with(self.value)
        if "again" not in end and not self.journal.left:
            changes = [tracked.changes() for tracked in objects]
            end |= ({"changes": changes} if any(changes) else {}) | ({"spent": self._spent} if self._spent else {})
            if loss := next((tracked.loss for tracked in objects if tracked.loss), ""):
                end["loss"] = loss
        return end

    async def result(self, end: End, objects: list[Tracked]) -> Any:
        if self.error:
            raise self.error
        if "again" in end:
            return self.value if self.ran else await self.run()
        if "loss" in end and (run := context.get().run):  # the step is on record, so the stop does not repeat it
            advice = "keep such a value in a private attribute or outside of the context"
            run.complain("bad_payload", f"{end['loss']}: {advice}", cause=end["loss"])
        if not self.ran:
            for tracked, changes in zip(objects, end.get("changes", ()), strict=False):
                tracked.replay(changes)
            for amount in end.get("spent", ()):
                self.shared.add_usage(amount)
                self.spend(self.shared.usage, amount)
        if "raised" in end:
            raise error_in(end["raised"])
        return self._value_of(end)

    def _end_without_failure(self, error: Exception) -> End:
        return {}

    def _end_with(self, value: Any) -> End:
        return {"again": True} if self._again() else {"value": value}

    def _value_of(self, end: End) -> Any:
        return end["value"]


class _Result(Snapshot):
    """Refers to the arguments of a callback, which every attempt has."""

    def __init__(self, known: Sequence[object]) -> None:
        super().__init__(VALUE_LIMIT)
        self.room = _RESULT_ROOM
        self._places = {id(value): i for i, value in enumerate(known) if not isinstance(value, str | int | None)}

    def of(self, value: Any) -> Any:
        return ["argument", self._places[id(value)]] if id(value) in self._places else super().of(value)


class Callback(Step):
    """A step whose result keeps its class. Each replay runs a callback that changes an argument, or returns no data."""

    def __init__(self, name: str, code: Callable[[], Awaitable[Any]], shared: Shared, arguments: Sequence[Any]) -> None:
        super().__init__(code, shared)
        self.name, self._arguments = name, arguments
        self._known = [
            *arguments,
            *(item for items in arguments if issubclass(items.__class__, list) for item in items),
        ]

    async def run(self) -> Any:
        self._before = view_of(self._arguments)
        return await super().run()

    def _end_without_failure(self, error: Exception) -> End:
        places = [i for i, argument in enumerate(self._arguments) if argument is error]
        return {"passes on": places[0]} if places else {}

    def _end_with(self, value: Any) -> End:
        complaint = stored_texts.callback_changes_argument(self.name)
        if not any(differences(self._before, view_of(self._arguments))):
            try:
                return {"value": _Result(self._known).of(value)}
            except FAULTS:
                complaint = stored_texts.callback_returns_no_data(self.name, type(value).__name__)
        if self.took_key and (run := context.get().run):
            run.complain("bad_method", complaint)
        return {"again": True}

    def _value_of(self, end: End) -> Any:
        if "passes on" in end:
            raise self._arguments[end["passes on"]]
        return self.value if self.ran else self._rebuilt(end["value"])

    def _rebuilt(self, plain: Any) -> Any:
        is_known = plain.__class__ is list and plain[0] == "argument"
        return self._known[plain[1]] if is_known else rebuilt(plain, self._rebuilt)


_running = ContextVar[Step | None]("pawl agent step", default=None)


def running_step() -> Step | None:
    """Returns the step of the calling code, unless that code is in `outside`, or in an action of the application."""
    step, c = _running.get(), context.get()
    if not step or not c.run or (c.own and not c.own.leave and not step.journal.records):
        return None
    return step


def tool_key() -> str:
    """Returns the idempotency key of the running tool or callback of a durable agent.

    Pawl may run a tool again after an error or a crash, and the key is the same in every attempt. So pass it to any
    provider that the tool calls, to prevent a duplicate effect.
    """
    if step := _running.get():
        step.took_key = step.journal.key_was_read = True
        return step.key
    text = "tool_key works only in the tools and the recorded callbacks of a durable agent"
    raise misuse("not_in_method", f"{text}. This code runs again in each replay: put its effect in act")
