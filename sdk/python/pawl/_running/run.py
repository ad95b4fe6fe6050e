"""One attempt of a method, as the code of that method uses it."""

import asyncio
import functools
import logging
import threading
from collections.abc import Callable, Container, Coroutine, Mapping
from dataclasses import dataclass
from typing import Any, NoReturn, Protocol

from .._values.copies import Copies
from .._wire.errors import PawlError
from .._wire.marks import with_marks
from .._wire.messages import Message, dumps
from .._wire.reading import messages_of
from .._wire.sizes import check_line
from .._wire.transport import Writer, running_loop
from .deactivations import Deactivations
from .method import UNDO, WORKFLOW, Method
from .misuse import log_once, misuse
from .open_work import OpenWork
from .replay import Replay
from .spinning import Refusals, wait_for_ever
from .steady import MethodClock
from .waivers import Waivers
from .workers import Workers

log = logging.getLogger("pawl")


def line_of(m: Message, members: str = "") -> bytes:
    """Encodes a message, with further fields that are encoded already."""
    line = f"{dumps(with_marks(m))[:-1]}{members}}}\n".encode(errors="backslashreplace")
    check_line(m, len(line))
    return line


@dataclass
class TailCall:
    """The result of `tail`, which a method must return."""

    members: Message


class Host(Protocol):
    """The part of a link that its runs use."""

    workers: Workers
    deactivations: Deactivations
    explores: bool

    @property
    def runs(self) -> Mapping[int, Run]: ...
    def note_unexpected(self, error: Exception) -> None: ...
    def where(self, error: BaseException | None = None) -> Message: ...
    def addressed(self, m: Message, run: Run | None) -> Message: ...
    async def request(self, m: Message, run: Run | None = None) -> Message: ...
    async def finish(self, result: Any) -> None: ...
    def notify(self, run: Run, m: Message) -> None: ...
    def answer_owed_idle(self, run: Run) -> None: ...
    def withdraw_stay(self, run: Run) -> None: ...
    def ended(self, run: Run) -> None: ...


class Run:
    def __init__(
        self, link: Host, writer: Writer, type_name: str, methods: dict[str, Method], message: Message
    ) -> None:
        self.link, self.writer, self.type_name, self.methods, self.message = link, writer, type_name, methods, message
        self.over = False  # it has ended, or no longer counts
        self.ended = False
        self.is_workflow: bool = message["method"] == WORKFLOW
        self.rests = False  # it is over since its workflow goes to disk
        self.interrupted = False  # a cancellation has reached its actions
        self.finishing: set[str] = set()  # the keys of the actions whose attempts run to their answers
        self.work = OpenWork()
        self.on_again: dict[str, Callable[[], None]] = {}  # by the keys of the actions that reported a failed attempt
        self.mistake: PawlError | None = None  # it fails the method, even if that catches it
        self.actor: Any = None
        self.copies: Copies | None = None  # once the method uses a map
        self.removed: Container[str] = ()  # the names that the class lacks on purpose
        self.delegates = 0  # so far
        self.requests: list[int] = []
        self.awaitables: list[tuple[str, str, Coroutine[Any, Any, Any]]] = []  # with their descriptions and places
        self.loop: asyncio.AbstractEventLoop | None = None  # of an async method
        self.task: asyncio.Task[None] | None = None  # of an async method
        self.thread = 0  # the identity of the thread that runs a plain method
        self.blocked_on = 0  # the number of that thread's last request, in a workflow
        self.owes_idle = False  # the engine has asked while that thread was busy
        self.replay: Replay | None = None  # of a workflow
        self.clock = MethodClock(message) if "method_seed" in message else None  # of a method that is not read-only
        self._tails: list[TailCall] = []

    @property
    def name(self) -> str:
        if self.message["method"] == UNDO:
            return f"the undo {self.type_name}"
        return f"the workflow {self.type_name}" if self.is_workflow else f"{self.type_name}.{self.message['method']}"

    @property
    def module(self) -> str:
        """Returns the name of the module that has the code."""
        method = self.methods.get(self.message["method"])
        return str(method.function.__module__) if method else ""

    @property
    def failed(self) -> bool:
        """Reports whether the method has failed. The step may still wait for open actions."""
        return self.work.stage == "failed"

    def is_over_for(self, key: str) -> bool:
        """Reports whether an attempt no longer counts.

        One that runs to its answer still counts while its run is being parked.
        """
        return self.over and not (self.rests and key in self.finishing and not self.ended)

    @property
    def replays(self) -> bool:
        """Reports whether the run is of a workflow, and repeats code that an earlier attempt has run."""
        return self.replay is not None and self.replay.replays

    @functools.cached_property
    def refusals(self) -> Refusals:
        return Refusals(self.name)

    async def halt_if_spinning(self) -> None:
        if self.refusals.ignored:
            await wait_for_ever()

    def is_own_thread(self) -> bool:
        """Reports whether the caller runs where the function does: on its event loop, or in its thread without a loop."""
        return running_loop() is self.loop and (self.loop is not None or self.thread == threading.get_ident())

    def park(self, why: str) -> NoReturn:
        """Parks the run of a workflow, and ends its code as a suspension does."""
        self.link.notify(self, {"op": "park", "error": {"message": why}})
        self.rests = self.over = True
        raise asyncio.CancelledError

    @functools.cached_property
    def waivers(self) -> Waivers:
        return Waivers(self.message, functools.partial(self.link.notify, self))

    def park_unless_waived(self, cause: str, why: str) -> None:
        """Is `park` for a difference with which the code can continue, once an operator has accepted it."""
        if not self.waivers.passes(cause):
            self.park(f"{why}, or resume it with --accept recorded to continue with the code as it is")

    def complain(self, code: str, text: str, cause: str = "") -> None:
        """Reports code that is probably wrong, but may be meant.

        A workflow is parked. A method gets an error at once, and fails even if it catches that.

        If an operator accepts the mistake, it is only a warning, except in `explore`. The run's record then stores
        `cause`, or else `text`. That string must come from `stored_texts`.
        """
        cause = cause or text
        if self.is_workflow and not self.over:
            self.park_unless_waived(cause, f"{text}. Then resume the run")
        elif not (self.is_workflow and self.waivers.has(cause)):
            self.mistake = self.mistake or PawlError(code, text)
            raise misuse(code, text)
        if self.link.explores:
            self.mistake = self.mistake or PawlError(code, text)
        else:
            log_once(logging.WARNING, text)

    def _read_only(self, deed: str) -> PawlError:
        return misuse("read_only", f"{self.name} is read-only, and cannot {deed}: remove @read_only")

    def tail(self, members: Message) -> Any:
        self._tails.append(TailCall(self.link.addressed(members, self)))
        return self._tails[-1]

    def effect(self, m: Message) -> None:
        """Sends something that is recorded with the outcome, or in a workflow at once."""
        if "read" in self.message:
            raise self._read_only(m["op"])
        if self.is_workflow and self.refusals.ignored:
            return
        self.writer.add(line_of(self.link.addressed(m, self)))
        if self.is_workflow and m["op"] != "delegate":  # a child leaves with the next wait
            self.writer.flush()

    async def report(self, m: Message) -> Message:
        """Sends a message that gets no answer, and returns it as the engine would send it back.

        It returns when the line is written, so that the line arrives even if the code behind it blocks or ends the process.
        """
        if self.over:
            raise asyncio.CancelledError
        line = line_of(m | {"run": self.message["run"]})
        self.writer.add(line)
        if len(self.link.runs) > 1 and running_loop():
            await asyncio.sleep(0)  # the other tasks add their lines first
        self.writer.flush()
        value = m.get("value")
        unchanged = value is None or value.__class__ in (int, bool) or (value.__class__ is str and value.isascii())
        return m if unchanged else messages_of(line[:-1])[0]

    def request(self, m: Message) -> Coroutine[Any, Any, Message]:
        return self.link.request(m, self)
