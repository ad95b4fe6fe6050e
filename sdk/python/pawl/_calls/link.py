"""The connection to the engine, over all reconnects: requests, runs, and the actors in memory."""

import asyncio
import contextlib
import functools
import inspect
import itertools
import os
import threading
import time
from collections.abc import Callable
from typing import Any

from .._running.context import context
from .._running.databases import erase_results
from .._running.deactivations import Deactivations
from .._running.execution import Execution, Instance
from .._running.idle import IdleRuns, answers_itself
from .._running.method import WORKFLOW
from .._running.raised import exception_of
from .._running.losers import watch_races
from .._running.run import Run, line_of, log
from .._running.state import Type
from .._running.waiting import Reply, before_blocking, block, running_loop
from .._running.wakers import watch_pools, watch_threads
from .._running.wakers import skip_to_timer
from .._running.workers import Workers
from .._values.decoders import verdict
from .._wire.errors import PawlError, error_of
from .._wire.messages import Message
from .._wire.transport import Connection, Writer
from .enginelog import EngineLog

_RECONNECT_SECONDS = 300
_DEACTIVATE_SECONDS = 10
_LOG_SECONDS = 2
_PROTOCOL = 2
_OF_ACTIONS = ("act", "acted")  # an action tracks its own requests
_UNTRACKED = ("await", "wait", "attach", "began")  # a step does not wait for answers


class Link:
    """One thread connects and reads, and runs no code of the application. Any thread may send."""

    explores = False

    def __init__(self, dial: Callable[[], Connection], max_runs: int | None = None, version: str = "") -> None:
        self.workers = Workers()
        self.types: dict[str, Type] = {}
        self.rehearsals: dict[int, dict[str, Type]] = {}  # types that the engine may run without any effect
        self.runs: dict[int, Execution] = {}
        self.connection: Connection | None = None
        self.failure: Exception | None = None  # why the link has ended
        self.leaving = threading.Event()
        self.closed = threading.Event()
        self.on_dismissal: Callable[[], None] | None = None  # after an end that the program has not asked for
        self._dial, self._max_runs, self._version = dial, max_runs, version
        self._engine_log = EngineLog(self.workers)
        self._instances: dict[int, Instance] = {}
        self._keys, self._numbers = os.urandom(16).hex(), itertools.count(1)
        self._idle_runs: dict[asyncio.AbstractEventLoop, IdleRuns] = {}
        self._lost_at: float | None = None
        self._lock = threading.RLock()  # guards the attributes below, and failure
        self._changed = threading.Condition(self._lock)
        self._waits: dict[int, Reply] = {}
        self._writer: Writer | None = None
        self._hellos = 0  # unanswered
        self._serves = False
        self.deactivations = Deactivations(self.workers)

    def start(self) -> None:
        threading.Thread(target=self._live, name="pawl link", daemon=True).start()

    def host(self, types: list[Type]) -> None:
        with self._lock:
            for t in types:
                if self.types.setdefault(t.name, t).cls is not t.cls:
                    if WORKFLOW in t.methods:
                        raise TypeError(
                            f"the name {t.name} is taken by another workflow or actor class: declare the workflow "
                            'with @workflow(name="...")'
                        )
                    raise TypeError(f'two classes have the name {t.name}: declare one as class {t.name}(Actor, type="...")')
            self._serves = True
            self._hello()
            if any(WORKFLOW in t.methods for t in types):
                watch_pools()
                watch_threads()
                watch_races()
            if self._writer:
                self._writer.flush()

    def greeted(self) -> None:
        """Waits until the engine knows all hosted types."""
        with self._lock:
            self._changed.wait_for(lambda: self.failure or self._hellos == 0)
            if self.failure:
                raise self.failure

    def takes_work(self) -> bool:
        """Reports whether the engine knows the hosted types, and may send work."""
        with self._lock:
            return self._serves and self._writer is not None and self._hellos == 0 and not self.leaving.is_set()

    def _hello(self) -> None:
        self._hellos += 1
        threads = any(not m.is_async for t in self.types.values() for m in t.methods.values())
        types = {name: t.description for name, t in self.types.items()}
        if self._writer:
            self._writer.add(line_of({"op": "hello", "v": _PROTOCOL, "sdk": "python", "full": True, "erases": True, "defaults": True, "version": self._version, "runs": self._max_runs or (64 if threads else 1000), "types": types}))

    def send(self, m: Message) -> None:
        with self._lock:
            if self._writer:
                self._writer.add(line_of(m))
                self._writer.flush()

    def post(self, m: Message) -> None:
        """Sends a request of a client, also if the engine is still starting, and ignores its answer."""
        m["n"] = next(self._numbers)
        self._send_request(None, m, line_of(m))
        with self._lock:
            if self._writer:
                self._writer.flush()

    def notify(self, run: Run, m: Message) -> None:
        """Sends a message of a run that gets no answer, unless the run is over."""
        with self._lock:
            if run.replay and "of" in m:
                run.replay.ahead.open.pop(m["of"], None)
            if not run.over:
                run.writer.add(line_of(m | {"run": run.message["run"]}))
        run.writer.flush_soon(alone=len(self.runs) == 1)

    def note_unexpected(self, error: Exception) -> None:
        """In an exploration: keeps the exception of an attempt, for the report if its invocation is parked."""

    def where(self, error: BaseException | None = None) -> Message:
        """In an exploration: returns the application's file and line, of an error or of the caller."""
        return {}

    def addressed(self, m: Message, run: Run | None) -> Message:
        """Adds the run and the labels of the calling code to a message."""
        if run:
            m["run"] = run.message["run"]
            if context.get().cleans_up:
                m["clean_up"] = True
            if run.replay and not run.is_own_thread() and not context.get().action:
                run.replay.threads = True
        if (labels := context.get().labels) is not (run and run.message.get("labels")):
            m["labels"] = labels
        return self.where() | m

    async def request(self, m: Message, run: Run | None = None) -> Message:
        """Sends a request, and returns its answer or raises its error."""
        if run and (run.over or run.failed) and m["op"] != "acted":
            await run.halt_if_spinning()
        if before_blocking and run and not running_loop():
            for prepare in before_blocking:
                prepare(run, m["op"])
        n = m["n"] = next(self._numbers)
        if not run and m["op"] in ("call", "start", "publish", "offer") and "key" not in m:
            m["key"], m["brief_key"] = f"{self._keys}{n}", True  # so it counts once, however often it is sent
        line = line_of(self.addressed(m, run))
        answer = self._answer_ahead(run, m, line) if run and run.replay and run.replay.ahead.answers else None
        if answer is None:
            reply = self._send_request(run, m, line)
            answer = await (self._await_step(run, m, reply) if run and m["op"] not in _OF_ACTIONS else reply)
        if "error" in answer:
            raise exception_of(answer["error"], run, is_of_action=m["op"] in _OF_ACTIONS)
        return answer

    def _answer_ahead(self, run: Run, m: Message, line: bytes) -> Message | None:
        """Queues a request and returns its answer, if the code may take that at once."""
        with self._lock:
            if run.over or not answers_itself(run, m):
                return None
            run.writer.add(line)
            return self._take_ahead(run, m)

    def _take_ahead(self, run: Run, request: Message) -> Message:
        """Returns the next of the answers that were sent ahead. The lines leave with the answer to `idle` at the latest."""
        assert run.replay
        run.writer.add(b'{"op":"took","run":%d,"of":%d}\n' % (run.message["run"], request["n"]))
        done = run.replay.ahead.take(request)
        run.replay.advance(done)
        return done

    def _send_request(self, run: Run | None, m: Message, line: bytes) -> Reply:
        n, reply = m["n"], Reply(line, run)
        with self._lock:
            if run and run.over:
                if m["op"] == "acted" and not run.is_over_for(m.get("key", "")):
                    run.writer.add(line)
                    run.writer.flush()
                raise asyncio.CancelledError
            if self.failure:
                raise self.failure
            self._waits[n] = reply
            if run:
                run.requests.append(n)
                if run.replay:
                    run.replay.ahead.open[n] = m
                if run.replay and m["op"] not in _OF_ACTIONS:
                    run.replay.waits.add(n)
            if writer := self._writer:
                writer.add(line)
            if run and run.is_workflow and not run.loop:
                if run.thread == threading.get_ident():
                    run.blocked_on = n
                if run.owes_idle:
                    self.answer_owed_idle(run)
        if writer:
            writer.flush_soon(alone=len(self._waits) == 1)
        return reply

    async def _await_step(self, run: Run, m: Message, reply: Reply) -> Message:
        if m["op"] not in _UNTRACKED:
            run.work.add(m["n"])
        try:
            return await reply
        except asyncio.CancelledError:
            if run.replay:
                self.notify(run, {"op": "abandon", "of": m["n"]})
            raise
        finally:
            run.work.remove(m["n"])
            if run.replay:
                run.replay.waits.discard(m["n"])

    def _live(self) -> None:
        why: Exception = PawlError("outcome_unknown", "the connection was closed before the answer; the request may still run")
        try:
            while not self.leaving.is_set():
                try:
                    self._converse()
                except OSError as e:
                    self._pause(e)
        except Exception as e:
            why = e
        with self._lock:
            self.failure = why
            for n in list(self._waits):
                self._settle(n, why)
            self.workers.wake()
            self._changed.notify_all()
        self.deactivations.wait_for_all(_DEACTIVATE_SECONDS)
        self._engine_log.flush(_LOG_SECONDS)
        self.workers.close()
        self.closed.set()
        if self.on_dismissal:
            self.on_dismissal()

    def _converse(self) -> None:
        with contextlib.closing(self._dial()) as self.connection:
            try:
                self._opened()
                for batch in self.connection.batches():
                    for m in batch:
                        self._take(m)
                    self.workers.wake()
            finally:
                self._abandon()
                for obj in list(self._instances):
                    self._drop(obj)
                self.workers.wake()
        raise ConnectionError("the connection has ended")

    def _pause(self, why: OSError) -> None:
        if self.leaving.is_set():
            return
        if self._lost_at is None:
            self._lost_at = time.monotonic()
            log.warning("no connection to the engine (%s); trying again for 5 minutes", why)
        if (lost := time.monotonic() - self._lost_at) > _RECONNECT_SECONDS:
            raise PawlError("outcome_unknown", f"no connection to the engine for 5 minutes: {why}")
        self.leaving.wait(min(0.02 + lost / 4, 1))

    def _opened(self) -> None:
        assert self.connection
        with self._lock:
            if self.leaving.is_set():
                raise ConnectionError
            self._writer, self._hellos = Writer(self.connection), 0
            self._hello()
            for reply in self._waits.values():
                self._writer.add(reply.line or b"")
            self._writer.flush()

    def _abandon(self) -> None:
        """Ends the runs of the connection."""
        with self._lock:
            if self._writer:
                self._writer.close()
            self._writer = None
            while self.runs:
                self._cancel(self.runs.popitem()[1])

    def _take(self, m: Message) -> None:
        match m["op"]:
            case "run":
                self._begin(m)
            case "done":
                for waiting in list(self.runs.values()) if "state" in m else ():
                    if m["n"] in waiting.requests and waiting.instance.state:
                        waiting.instance.state.load(m["state"])
                self._done(m)
            case "flush":
                if run := self.runs.get(m["run"]):
                    self.workers.on_loop(run.loop, Execution.flush, run) if run.loop else run.flush()
            case "cancel":
                if run := self.runs.get(m["run"]):
                    run.rests = m.get("rests", False)
                    self._cancel(run)
            case "idle":
                if run := self.runs.get(m["run"]):
                    self._ask_idle(run, m.get("ahead"))
            case "skip":
                if (run := self.runs.get(m["run"])) and run.loop:
                    self.workers.on_loop(run.loop, skip_to_timer, run)
            case "interrupt":
                if run := self.runs.get(m["run"]):
                    run.interrupted = True
                    run.work.notify()
            case "again":
                if (run := self.runs.get(m["run"])) and (waits := run.on_again.get(m["key"])):
                    waits()
            case "decode":
                assert self._writer
                self.workers.in_thread(functools.partial(self._decode, m, self._writer))
            case "convert":
                assert self._writer
                self.workers.in_thread(functools.partial(self._convert, m, self._writer))
            case "erase":
                assert self._writer
                self.workers.in_thread(functools.partial(self._erase, m, self._writer))
            case "drop":
                self._drop(m["obj"])
            case "log":
                self._engine_log.add(m)
            case "ping":
                self.send({"op": "pong"})
            case "hello":
                with self._lock:
                    self._hellos, self._lost_at = self._hellos - 1, None
                    self._changed.notify_all()
            case "drain":
                self.leave(m.get("within", 7))
            case "bye":
                if "error" in m:
                    raise error_of(m["error"])
            case op:
                raise PawlError("bad_payload", f"the engine sends the unknown op {op}: update the package pawl-sdk")

    def _begin(self, m: Message) -> None:
        assert self._writer
        instance = self._instances.get(m.get("obj", 0))
        if instance is None:
            instance = Instance("/".join(m["to"]), m.get("state", {}))
            if "obj" in m:
                self._instances[m["obj"]] = instance
        types = self.rehearsals[m["rehearsal"]] if "rehearsal" in m else self.types
        run = self.runs[m["run"]] = Execution(self, self._writer, types[m["to"][0]], instance, m)
        run.begin()
        if run.is_workflow and run.loop and run.loop not in self._idle_runs:  # the loop gets the run at the next wake
            self._idle_runs[run.loop] = IdleRuns(run.loop, self._say_idle)

    def _done(self, m: Message) -> None:
        if (reply := self._waits.get(m["n"])) and (run := reply.run) and run.replay:
            with self._lock:
                run.replay.ahead.open.pop(m["n"], None)
            if "now" in m:
                run.replay.advance(m)
            elif "quiet" in m and run.loop and run.loop is reply.loop and self._waits.pop(m["n"], None):
                self.workers.on_loop(run.loop, self._idle_runs[run.loop].allow_try, (reply, m))
        elif reply and reply.run and reply.run.clock and "now" in m:
            reply.run.clock.advance(m["now"])
        self._settle(m["n"], m)

    def _ask_idle(self, run: Execution, ahead: Any) -> None:
        """Answers the engine's `idle` as soon as the code of a workflow can do nothing without a further answer."""
        if run.replay and ahead.__class__ is list:  # else it is absent or Unreadable
            run.replay.ahead.answers.extend(ahead)
        if loop := run.loop:
            self.workers.on_loop(loop, self._idle_runs[loop].add, run)
        else:
            run.owes_idle = True
            self.answer_owed_idle(run)

    def answer_owed_idle(self, run: Run) -> None:
        """A plain workflow is idle while its thread waits for an answer or is in an action. With threads nobody can know."""
        with self._lock:
            at_once = run.replay.acting or run.replay.threads if run.replay else self.explores
            if run.owes_idle and (at_once or run.blocked_on in self._waits):
                run.owes_idle = not self._say_idle(run)

    def _say_idle(self, run: Run) -> bool:
        """Answers `idle`. Returns False if the code received an answer that was sent ahead instead."""
        with self._lock:
            if replay := run.replay:
                request = replay.ahead.next_request() if replay.may_take() and not run.over else None
                if request and (reply := self._waits.pop(request["n"], None)):
                    del replay.ahead.open[request["n"]]
                    reply.settle(self._take_ahead(run, request))
                    return False
                replay.ahead.answers.clear()
            self.notify(run, {"op": "idle", **(run.replay.idleness() if run.replay else {})})
            return True

    def withdraw_stay(self, run: Run) -> None:
        """Makes the engine ask `idle` again, by a request that abandons nothing. Its answer is ignored."""
        with self._lock:
            if run.replay and run.replay.stays:
                run.replay.stays = False
                self.notify(run, {"op": "abandon", "n": next(self._numbers)})

    def _decode(self, m: Message, writer: Writer) -> None:
        """Tries an answer before it counts."""
        writer.add(line_of({"op": "decoded", "run": m["run"]} | verdict(m["name"], m.get("value"))))
        writer.flush()

    def _convert(self, m: Message, writer: Writer) -> None:
        """Runs a conversion of state."""
        types = self.rehearsals[m["rehearsal"]] if "rehearsal" in m else self.types
        writer.add(types[m["type"]].conversions.answer(m, line_of))
        writer.flush()

    def _erase(self, m: Message, writer: Writer) -> None:
        writer.add(line_of(erase_results(m, self.workers.loop)))
        writer.flush()

    def _settle(self, n: int, answer: Message | BaseException) -> None:
        if reply := self._waits.pop(n, None):
            self.workers.on_loop(reply.loop, reply.settle, answer) if reply.loop else reply.settle(answer)

    def _cancel(self, run: Execution) -> None:
        with self._lock:
            run.over = True
            if run.loop:
                self.workers.on_loop(run.loop, Execution.cancel_task, run)
            for n in run.requests:
                self._settle(n, asyncio.CancelledError())

    def ended(self, run: Run) -> None:
        with self._lock:
            run.over = True
            if self.runs.get(run.message["run"]) is run:
                del self.runs[run.message["run"]]
            for n in run.requests:  # of tasks that the method has left behind
                if reply := self._waits.pop(n, None):
                    reply.abandon()

    async def finish(self, result: Any) -> None:
        """Waits for the result of activate or deactivate, which may be async while its caller is not."""
        if inspect.iscoroutine(result) and running_loop():
            await result
        elif inspect.iscoroutine(result):
            asyncio.run_coroutine_threadsafe(result, self.workers.loop()).result()

    def _drop(self, obj: int) -> None:
        instance = self._instances.pop(obj, None)
        if instance and instance.guard:
            instance.guard.close()
        if instance and instance.state and (hook := getattr(instance.state.actor, "deactivate", None)):
            self.deactivations.begin(instance.actor, lambda: block(self.finish(hook())))

    def leave(self, within: float) -> None:
        """Asks the engine to end the link when the running methods have ended, or after so many seconds."""
        with self._lock:
            if not self.leaving.is_set():
                self.leaving.set()
                self.send({"op": "leave", "within": within})
