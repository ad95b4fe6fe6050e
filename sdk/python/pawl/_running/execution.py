"""Executes a run: activates the actor, calls the method, and sends its end."""

import asyncio
import contextlib
import contextvars
import inspect
import threading
from dataclasses import dataclass
from typing import Any

from .._values.data import at
from .._values.ending import ending
from .._values.quoted import without_values
from .._wire.errors import InDoubt, PawlError, PawlException, Retry, is_in_doubt, meaning_of
from .._wire.messages import Message
from .._wire.sources import steps_of
from .._wire.transport import Writer
from .backoff import policy_of
from .context import Context, context, hooked
from .guard import Guard
from .losers import report_unread
from .method import Method
from .offloop import start_in_thread, value_of
from .problems import log_exception
from .readings import check_undo_argument, report_reading
from .recorded import park_if_input_is_lossy, parsed_arguments
from .replay import Replay
from .run import Host, Run, TailCall, line_of
from .state import State, Type
from .unreadable import check_input, refuse_loss
from .waiting import Work, block, running_loop


@dataclass
class Instance:
    """An actor in memory."""

    actor: str  # its type and id
    recorded: Message  # the state for another attempt, if activate failed
    state: State | None = None  # None until it has been activated
    guard: Guard | None = None  # of the state


class Execution(Run):
    def __init__(self, link: Host, writer: Writer, of: Type, instance: Instance, message: Message) -> None:
        super().__init__(link, writer, of.name, of.methods, message)
        self.type, self.instance, self.removed = of, instance, of.removed
        self.guard: Guard | None = None
        self._begun = False
        self._unactivated: State | None = None  # that of an object whose activate has failed
        if self.is_workflow:
            self.replay = Replay(message)

    def begin(self) -> None:
        method = self.type.methods.get(self.message["method"])
        if method and method.is_async:
            self.loop = self.link.workers.loop()
            self.link.workers.on_loop(self.loop, self._create_task, self.loop)
        elif not self.link.workers.in_thread(lambda: contextvars.Context().run(block, self._attempt())):
            if "state" in self.message and self.instance.state:  # it does not come again
                self.instance.state.load(self.message["state"])
            later = ending(Retry("the process cannot start another thread: make methods that wait for long async"))
            self._end(line_of({"op": "end", "run": self.message["run"], **later}), at_once=True)

    def _create_task(self, loop: asyncio.AbstractEventLoop) -> None:
        self.task = loop.create_task(self._attempt())

    def _attempt(self) -> Work[None]:
        return self._execute_within(self.type.observer(self)) if self.type.observer else self._execute()

    async def _execute_within(self, observation: contextlib.AbstractContextManager[None]) -> None:
        with observation:
            await self._execute()

    async def _execute(self) -> None:
        """Runs the method, and sends its end."""
        m, self._begun = self.message, True
        self.thread = 0 if self.loop else threading.get_ident()
        context.set(Context(self, m.get("labels")))
        try:
            if self.over:
                raise asyncio.CancelledError
            if self.instance.state and self.instance.guard:
                self.guard = self.instance.guard
                self.guard.enter(self)
            if self.instance.state is None or "state" in m:
                await self._activate()
            elif self.instance.state.lacks:
                self._refuse_loss(self.instance.state)
            self.actor = self._state().actor
            if (method := self.type.methods.get(m["method"])) is None:
                raise PawlError("no_method", f"{self.type.name} has no method {m['method']}")
            value = None
            with hooked("method", m["to"], m["method"]):
                value = method.invoke(self.actor, await self._arguments(method))
                if method.is_async:
                    value = await value
                    await asyncio.sleep(0)  # tasks that it has left behind begin their work
                self._check(value)
                await self.work.close("returned")  # the code that awaits an action or a request is a part of the method
            if self.copies and "read" not in m:
                self.copies.check(self.complain)
            self._check(value)
            end = {"op": "end", "run": m["run"]}
            if isinstance(value, TailCall):
                end |= value.members
            elif (value := at("the result", method.result.encode, value)) is not None:
                end["value"] = value
            report_unread(self)
            line = self._commit(end)
        except BaseException as e:
            await self._stop_actions(e)
            if self.rests:
                self._close_unawaited()
            elif isinstance(e, Exception) and not isinstance(e, Retry):
                report_unread(self)
            self._end(self._failure(meaning_of(e), steps_of(e)), at_once=True)  # the loop may be about to stop
            if not isinstance(e, Exception) and self.loop:
                raise
        else:
            self._end(line, at_once=len(self.link.runs) == 1)

    async def _arguments(self, method: Method) -> tuple[Any, ...]:
        m = self.message
        if not self.is_workflow:
            if "key" in m and "answer" not in m:
                check_undo_argument(self, "input", method.parameter_codec, m.get("input"))
            check_input(self, method)
            return method.arguments(m)
        arguments = await parsed_arguments(self, method) if method.parser else method.arguments(m)
        if "from_newer" in m:
            park_if_input_is_lossy(self, method, arguments)
        report_reading(self, "", method.parameter_codec, [(m.get("input"), value) for value in arguments])
        if self.replay:
            self.replay.has_input = True
        return arguments

    async def _stop_actions(self, e: BaseException) -> None:
        """Waits for the open actions of a method that has failed, unless the program ends."""
        while not isinstance(e, (KeyboardInterrupt, SystemExit, GeneratorExit)):
            with contextlib.suppress(asyncio.CancelledError):  # an undo must not overtake its action
                return await self.work.close("failed")

    def _close_unawaited(self) -> None:
        """Prevents warnings about work that the workflow would have awaited after its wait."""
        for _, _, work in self.awaitables:
            if inspect.getcoroutinestate(work) == inspect.CORO_CREATED:
                work.close()
        self.awaitables.clear()

    def _end(self, line: bytes, at_once: bool) -> None:
        self.ended = True
        if self.guard:
            self.guard.runs.remove(self)
        self.link.ended(self)  # first, so that no line of this run can follow its end
        self.writer.add(line)
        self.writer.flush_soon(at_once)

    def _state(self) -> State:
        assert self.instance.state
        return self.instance.state

    async def _activate(self) -> None:
        instance, new = self.instance, self.instance.state is None
        if new and "obj" in self.message:
            await self.link.deactivations.wait_for(instance.actor)
        state = instance.state or State(self.type, self.message["to"][1])
        try:
            state.load(self.message.get("state", instance.recorded))
        finally:  # a member that the type lacks explains a value that does not fit
            self._refuse_loss(state)
        instance.state, self.actor = state, state.actor
        if not new or "obj" not in self.message:
            return
        self.guard = instance.guard = Guard(self.type.name, state)
        self.guard.enter(self)
        if has_hook := hasattr(self.actor, "activate"):
            await self._run_hook()
        if has_hook or state.has_own_first_value():  # the engine must not take these changes for the method's own
            self.writer.add(self._with_changes(state, {"op": "activated", "run": self.message["run"]}, {}))

    def _refuse_loss(self, state: State) -> None:
        refuse_loss(self, state.lacks)
        if "read" not in self.message:
            state.give_up_lacks()

    async def _run_hook(self) -> None:
        if self.clock:
            self.clock.in_activate = True
        try:
            await self.link.finish(await self._call_activate())
        except BaseException:
            self.instance.state, self._unactivated = None, self.instance.state
            raise
        if self.clock:
            self.clock.end_activate()

    async def _call_activate(self) -> object:
        activate = self.actor.activate
        if self.loop and not inspect.iscoroutinefunction(activate):
            return value_of(await start_in_thread(self.link.workers, activate))
        return activate()

    def _check(self, value: object) -> None:
        if self.rests:  # the workflow has caught the CancelledError
            raise asyncio.CancelledError
        if self.mistake:
            raise self.mistake
        for tail in self._tails:
            if tail is not value:
                raise PawlError("tail_misuse", f"{self.name} makes a tail call and does not return it: write return tail(...)")
        for what, place, work in self.awaitables:
            if inspect.getcoroutinestate(work) == inspect.CORO_CREATED:
                remedy = "add await" if running_loop() else "make the method async and add await"
                raise PawlError("bad_method", f"{self.name} does not await {what}: {remedy}, or use tell for a call that nobody waits for ({place})")

    def _commit(self, m: Message) -> bytes:
        if "read" in self.message:
            for name in self._state().changed():
                raise self._read_only(f"change the field {name}")
            return line_of(m)
        return self._state().commit(m, line_of)

    @staticmethod
    def _with_changes(state: State, m: Message, otherwise: Message) -> bytes:
        """Returns a line with the changes, which do not count as recorded, or with `otherwise` if they are not data."""
        try:
            return state.peek(m, line_of)
        except Exception:  # noqa: BLE001 - a foreign encoder may raise anything
            return line_of(m | otherwise)

    def _failed_end(self, members: Message) -> bytes:
        """Returns the line of an end with an error, and undoes the changes."""
        end = {"op": "end", "run": self.message["run"], **members}
        if self._unactivated:
            end["in_activate"] = True
        state = self._unactivated or self.instance.state
        if not state or "read" in self.message:
            return line_of(end)
        line = self._with_changes(state, end, {"discarded": True})
        state.roll_back()
        return line

    def _failure(self, e: BaseException, steps: list[str]) -> bytes:
        where = self.link.where(e)
        if isinstance(e, (asyncio.CancelledError, KeyboardInterrupt, SystemExit, GeneratorExit)):
            e = Retry(f"the method was interrupted by {type(e).__name__}")  # the end of a program is no outcome
        elif self._selects(e):
            where = where | {"retry": True}
        elif not (self.over or where or "dry" in self.message or isinstance(e, (PawlException, InDoubt, Retry))):
            log_exception(self, e)
        end = ending(e)
        if "replays" in self.message and end["error"].get("code") == "bad_payload":
            end["error"]["message"] = without_values(end["error"]["message"])
        if steps:
            end["error"]["steps"] = steps
        return self._failed_end(end | where)

    def _selects(self, e: BaseException) -> bool:
        """Reports whether the method's policy tries an exception again. An action in doubt has had its own attempts."""
        method = self.type.methods.get(self.message["method"])
        policy = policy_of(method and method.function)
        return bool(policy and isinstance(e, Exception) and not is_in_doubt(e) and policy.selects(e))

    def flush(self) -> None:
        """Sends the changes so far: a call is about to come back to the actor."""
        m: Message = {"op": "changes", "run": self.message["run"]}
        try:
            if self.link.runs.get(m["run"]) is self:
                self.writer.add(self._commit(m))
        except Exception as e:
            self._state().roll_back()
            self.writer.add(line_of(m | ending(e)))
        self.writer.flush()

    def cancel_task(self) -> None:
        if self.task and self._begun:  # a task that is canceled earlier would send no end
            self.task.cancel()
