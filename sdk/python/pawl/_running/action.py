"""Performs an action: asks the engine for each attempt, runs the code, and reports its end."""

import asyncio
import contextlib
import functools
import inspect
from collections.abc import Awaitable, Callable
from typing import Any

from .._values import stored_texts
from .._values.data import Codec, Mismatch, at
from .._values.ending import ending
from .._values.thrown import thrown_of
from .._wire.errors import ActionFault, PawlError, PawlException, Retry, meaning_of, set_doubt
from .._wire.messages import Message
from .._wire.transport import running_loop
from .backoff import Backoff
from .context import Clock, Context, Try, context, hooked
from .endings import STANDS_FOR, describe, is_unexplained, with_wait_of_server
from .exits import as_failed_try
from .finding import verdict_on
from .guard import Watch
from .idle import answers_itself
from .key_parameter import Caller
from .key_use import uses_key
from .misuse import misuse
from .offloop import Outcome, start_in_thread, value_of
from .placeholder import placeholder
from .problems import is_news, log_exception, note_origin
from .readings import lost_by
from .recorded import decode_or_park, note_defaults
from .run import Run
from .timelimit import TimeLimit
from .try_input import TryInput

_tasks: set[asyncio.Task[None]] = set()  # a loop refers to its tasks only weakly


class Action:
    """On an event loop an action has a task of its own, which outlasts a cancellation of the task that awaits it."""

    def __init__(
        self,
        run: Run,
        begin: Message,
        code: Callable[..., Any],
        caller: Caller,
        arguments: tuple[Any, ...],
        policy: Backoff,
        result: Codec,
    ):
        self._run, self._begin, self._code, self._policy, self._result = run, begin, code, policy, result
        self._caller, self._arguments = caller, [TryInput(argument) for argument in arguments]
        self._name: str = begin["name"]
        self._about: Message = {"name": self._name} | run.link.where()
        self._begin |= self._about
        self._context = context.get()
        self._loop: asyncio.AbstractEventLoop | None = None
        self._task: asyncio.Task[None] | None = None
        self._outcome: asyncio.Future[Any] | None = None  # on a loop; it is canceled with the task that awaits it
        self._try: Try | None = None  # while the code runs
        self._watch: Watch | None = None  # of the newest attempt
        self._waiting = False  # for the engine to allow an attempt
        self._tried = False
        self._thread: asyncio.Future[Outcome] | None = None  # of a plain function, on a loop
        self._awaited_by_method = False  # and not by one of its tasks

    async def perform(self) -> Any:
        run, self._loop = self._run, running_loop()
        if run.over or run.failed:
            await run.halt_if_spinning()
        if run.work.add(self, self._notice) != "running":
            run.work.remove(self)
            raise self._error() if run.failed else misuse("bad_method", str(self._error()))
        if run.replay:
            run.replay.waits.add(self)
        self._awaited_by_method = not self._loop or asyncio.current_task() is run.task
        outer = context.set(self._context)
        try:
            if not self._loop or answers_itself(run, self._begin):
                try:
                    return await self._tries()
                finally:
                    self._close()
            self._outcome = self._loop.create_future()
            self._task = self._loop.create_task(self._deliver(self._outcome))
        finally:
            context.reset(outer)
        _tasks.add(self._task)
        self._task.add_done_callback(self._finished)
        try:
            return await self._outcome
        except asyncio.CancelledError:
            if run.replay and "n" in self._begin:
                run.link.notify(run, {"op": "abandon", "of": self._begin["n"]})
            self._react()
            raise

    async def _deliver(self, outcome: asyncio.Future[Any]) -> None:
        try:
            value = await self._tries()
        except Exception as e:  # noqa: BLE001 - it is passed on
            if not outcome.done():
                outcome.set_exception(e)
        else:
            if not outcome.done():
                outcome.set_result(value)
        if self._task and self._run.replay and self._run.replay.ahead.answers:  # a queued callback keeps the run busy
            self._task.remove_done_callback(self._finished)
            self._finished(self._task)

    def _finished(self, task: asyncio.Task[None]) -> None:
        assert self._outcome
        _tasks.discard(task)
        self._outcome.cancel()  # unless it is done
        self._close()

    def _close(self) -> None:
        self._run.work.remove(self)
        if self._run.replay:
            self._run.replay.waits.discard(self)

    def _notice(self) -> None:
        """Any thread calls it after a change of the run."""
        if not self._loop:
            self._react()
        elif not self._loop.is_closed():
            self._loop.call_soon_threadsafe(self._react)

    def _unwanted(self) -> bool:
        """Reports whether the method has failed, or has canceled its wait for the action."""
        return self._run.failed or self._run.over or self._abandoned()

    def _abandoned(self) -> bool:
        return bool(self._outcome and self._outcome.cancelled())

    def _must_stop(self, own: Try) -> bool:
        return self._run.is_over_for(own.key) if own.finishes else self._unwanted() or self._context.interrupted

    def _may_try(self) -> bool:
        """After the return of the method, only a first attempt that waits for no limit and no time still begins."""
        prompt = not self._tried and "under" not in self._begin and "retrying" not in self._run.message
        return not self._unwanted() and (prompt or self._run.work.stage == "running")

    def _error(self) -> PawlError:
        if self._unwanted():
            error = PawlError("ended", f'the action "{self._name}" is stopped: {self._run.name} waits for it no more')
        else:
            text = f'{self._run.name} returned before an attempt of the action "{self._name}" could start'
            error = PawlError("bad_method", f"{text}: await all of its tasks and threads, as with asyncio.gather")
        set_doubt(error, self._tried)
        return error

    def _react(self) -> None:
        """Gives up a wait for an attempt that must not begin, or tells the code of an attempt to stop."""
        if self._waiting and not self._may_try():
            if self._outcome and (self._run.rests or (self._run.is_workflow and self._run.over)):
                self._outcome.cancel()
            elif self._outcome and not self._outcome.done():
                self._outcome.set_exception(self._error())
            self._run.work.remove(self)
        elif (own := self._try) and not own.stop and self._must_stop(own):
            own.stop = True
            if not self._context.interrupted and self._watch and (thread := self._watch.awaited_thread()):
                thread.add_done_callback(lambda _: self._cancel(own))  # the thread would outlive its attempt
            else:
                self._cancel(own)

    def _cancel(self, own: Try) -> None:
        """Raises CancelledError in the async code of an attempt.

        A plain function asks `cancelled()`, and the attempt waits for it.
        """
        if self._thread:
            self._thread.add_done_callback(lambda _: self._cancel(own))  # it may return something to await
        elif self._task and self._try is own:
            own.stopped = self._task.cancel()

    def _time_out(self, own: Try) -> None:
        """Nothing stops a thread, so the attempt waits for its result.

        A transaction need not, since its key bars a second commit.
        """
        assert self._task and self._watch
        task, blocking_call = own.apart or (self._task, self._watch.blocking_call)

        def stop(_: object = None) -> None:
            if not task.done():
                self._cancel(own)

        if "transaction" in self._begin:
            self._cancel(own)
        elif thread := blocking_call():
            thread.add_done_callback(stop)
        else:
            stop()

    async def _tries(self) -> Any:
        reply = await self._next_try(self._begin)
        if "finding" in reply:
            reply = await self._acted(verdict_on(reply, self._result))
        while reply["op"] == "done" and reply.get("key"):  # a quiet report comes back with its own key
            self._tried, own = True, Try(reply.get("turn", 0), reply["key"], reply.get("value"), reply.get("fence", ""))
            own.closes_unless, own.finishes = reply.get("closes_unless", ""), "finishes" in reply
            try:
                value = await self._one_try(own, reply.get("default_timeout"))
            except ActionFault as fault:
                error: Exception = PawlError("bad_method", str(fault))
                await self._acted({"happened": True} | ending(error))
                raise error from fault
            except Exception as e:  # noqa: BLE001 - the engine decides on it
                error = e
            else:
                result, value = value, await self._convert(self._result.encode, value)
                note_defaults(self._run, self._result, result, value)
                members = ({} if value is None else {"value": value}) | (self._unused() if own.finishes else {})
                try:
                    reply = await self._succeeded(members, reply.get("quiet", False))
                except PawlError as e:
                    if e.code == "too_large":  # the value is not recorded, but the action has happened
                        await self._acted({"happened": True} | ending(e))
                    raise
                continue
            reply = await self._failed(own, error)
        if self._run.failed:  # the code behind the action must not continue
            raise self._error()
        if reply.get("guess"):
            return placeholder(self._run, reply, self._result)
        if self._run.replay and not self._tried:
            what = stored_texts.result_of_action(self._name)
            return decode_or_park(self._run, what, self._result, reply.get("value"), only_renamed=False)
        decode = self._result.decode if self._tried else self._decode_unless_renamed
        return await self._convert(decode, reply.get("value"))

    def _unused(self) -> Message:
        """Returns the field of an `acted` which says why the code will not get the value."""
        if self._run.over:  # a replay gets it
            return {}
        if self._abandoned():
            return {"unused": "abandoned"}
        return {"unused": "unawaited"} if self._run.is_workflow and self._run.work.stage == "returned" else {}

    def _decode_unless_renamed(self, recorded: Any) -> Any:
        """No operator can accept a difference for a method, so its result may lose a field, but not get a default in
        its place.
        """
        value = self._result.decode(recorded)
        for lost in lost_by("", self._result, recorded, value):
            if lost.is_renamed:
                raise Mismatch(f"{lost.path} is recorded, but its type lacks that field: restore the field")
        return value

    async def _failed(self, own: Try, e: Exception) -> Message:
        """Reports the exception of an attempt.

        Returns the answer that allows the next attempt, or raises the error for the code.
        """
        self._run.on_again[own.key] = self._waits_again
        try:
            reply = await self._next_try({"op": "acted"} | self._about | self._report_of(own, e))
        except Exception as recorded:
            note_origin(recorded, self._name, e)
            raise
        finally:
            del self._run.on_again[own.key]
        if reply.get("key"):
            return reply
        set_doubt(e, reply.get("unknown"))
        note_origin(e, self._name, e)
        raise e

    def _report_of(self, own: Try, e: Exception) -> Message:
        """Returns the body of an `acted`.

        A workflow records each exception of an action, and a method only a Failure.
        """
        run, (cause, described) = self._run, vars(e).pop(STANDS_FOR, None) or (e, describe(e, self._policy))
        described |= own.facts
        if "bug" in described and "key_unread" not in described:
            described["key_unread"] = not (own.has_read_key or uses_key(self._code, len(self._arguments)))
        if described.get("place") == "model":
            described = with_wait_of_server(described)
        if is_unexplained(described):
            if self._must_stop(own):
                described["kind"] = "abandoned"
            elif run.link.explores:
                run.link.note_unexpected(cause)
            elif is_news(own.key, cause):
                log_exception(run, cause, self._name)
        set_doubt(e, False)
        problem = ending(e)["error"]
        is_recorded = run.is_workflow or isinstance(e, PawlException)
        if is_recorded and "pawl" not in problem and not isinstance(e, Retry):
            problem |= thrown_of(e, run.is_workflow)
        if "attempts" in self._policy.members and not isinstance(e, (PawlException, Retry)):
            # This attempt may be the last.
            described |= {"thrown": problem["thrown"]} if "thrown" in problem else thrown_of(e)
        return {"error": problem, "ending": described}

    def _succeeded(self, result: Message, quiet: bool) -> Awaitable[Message]:
        """Reports a value. A workflow with other open steps waits for its turn, whatever the engine has allowed."""
        replay = self._run.replay
        if not quiet or (replay and (replay.threads or len(replay.waits) > 1)):
            return self._acted(result)
        if replay:
            result["now"] = max(replay.now, Clock.millis())
            replay.advance(result)
        elif clock := self._run.clock:
            result["now"] = clock.advance(Clock.millis())
        return self._run.report({"op": "acted"} | self._about | result)

    async def _acted(self, members: Message) -> Message:
        return await self._run.request({"op": "acted"} | self._about | members)

    async def _next_try(self, m: Message) -> Message:
        """Sends a request whose answer may allow an attempt.

        The step does not wait for it unless that attempt may begin.
        """
        self._waiting = not self._tried  # else the engine says so, by `again`
        if self._tried:
            self._react()
        reply = await self._run.request(m)
        self._waiting = False
        if self._run.replay and "key" in reply:  # two open actions may have one name
            self._about["key"] = reply["key"]
        if "finishes" in reply:
            self._run.finishing.add(reply["key"])
        if reply.get("key") and not self._may_try():
            unbegun = {"ending": {"kind": "abandoned", "idle": True}} if "finishes" in reply else {}
            await self._acted(ending(self._error()) | unbegun)  # it frees the permit
            raise self._error()
        return reply

    def _waits_again(self) -> None:
        """The reading thread calls it."""
        self._waiting = True
        self._notice()

    def _progressed(self, own: Try, limit: TimeLimit) -> None:
        """Any thread calls it. The default timeout no longer bounds the attempt, so a cancellation must reach it."""
        limit.put_off()
        if own.finishes and "timeout" not in self._policy.members:
            own.finishes = False
            self._run.finishing.discard(own.key)
            self._notice()

    async def _one_try(self, own: Try, default_timeout: float | None) -> Any:
        """Runs the code once. The result of stopped code counts only after a cancellation of the invocation."""
        run, limit = self._run, TimeLimit.of(self._policy, default_timeout, own)
        own.progressed = lambda: self._progressed(own, limit)
        self._try, value, error = own, None, None
        if self._must_stop(own):
            self._notice()
        c = context.get()
        outer = context.set(Context(c.run, c.labels, self._name, c.origin, own, cleans_up=c.cleans_up))
        if self._loop:
            limit.watch(self._loop, lambda: self._time_out(own))
        self._set_acting(True)
        try:
            with hooked("action", run.message["to"], self._name):
                value = await self._call(own.key)
        except BaseException as e:
            if not isinstance(error := as_failed_try(meaning_of(e)), (Exception, asyncio.CancelledError)):
                raise
        finally:
            context.reset(outer)
            self._set_acting(False)
            self._try, own.ended = None, True
            limit.close()
            while self._task and self._task.uncancel():
                pass
        if self._must_stop(own) and ((own.stopped and self._unwanted()) or self._abandoned()):
            raise self._error()
        if own.stopped and (own.is_late() or not own.stop):  # a late result counts unless the code was stopped
            own.facts["timed_out"] = True
            raise limit.error()
        if isinstance(error, asyncio.CancelledError):
            stray = Retry("the code of the action has raised CancelledError")
            is_canceled = self._context.interrupted and not own.finishes
            raise PawlError("canceled", "the action was interrupted") if is_canceled else stray
        if error:
            raise error
        return value

    def _set_acting(self, acting: bool) -> None:
        if (run := self._run).replay and not run.loop:
            run.replay.acting = acting
            if run.owes_idle:
                run.link.answer_owed_idle(run)

    async def _call(self, key: str) -> Any:
        self._watch = Watch(self._run, self._name)
        code = self._caller(functools.partial(self._code, *[argument.take() for argument in self._arguments]), key)
        if not self._loop or inspect.iscoroutinefunction(code):
            with self._watch:
                value = code()
        else:
            with self._watch if self._awaited_by_method else contextlib.nullcontext():  # other tasks may change fields
                value = await self._call_in_thread(code)
        if not inspect.isawaitable(value):
            return value
        if not self._loop:
            raise misuse(
                "bad_method", f'the action "{self._name}" is async: make {self._run.name} async, and await act'
            )
        return await self._watch.steps(value)

    async def _call_in_thread(self, code: Callable[[], Any]) -> Any:
        self._thread = start_in_thread(self._run.link.workers, code)
        try:
            return value_of(await self._thread)
        finally:
            self._thread = None

    async def _convert(self, convert: Callable[[Any], Any], value: Any) -> Any:
        """Encodes or decodes the result. An error parks the invocation, since the action has happened."""
        try:
            return at(f'the result of the action "{self._name}"', convert, value)
        except Exception as e:
            await self._acted({"happened": True} | ending(e))
            raise
