"""Records the steps of the agents that run inside a tool or a callback.

An action cannot contain actions, so the code runs in a task of its own, under a chain of actions: its *parts*. A part ends
when a nested step ends, and records that end. The last part records the end of the code. A replay reads the parts without
running the code. If the last part is missing, the code starts again with its key, and its nested steps get their ends.
"""

import asyncio
import base64
import hashlib
from collections.abc import Awaitable, Callable
from typing import Any

from .._running.context import Context, Try, context
from .._running.guard import Watch
from .._values import stored_texts

End = dict[str, Any]
Code = Callable[[str], Awaitable[Any]]

_END = "pawl end"  # Pawl 0.4 recorded bare values, and an operator settles with one


class Journal:
    """With `may_leave`, code that uses Pawl or changes a field leaves its action, and continues as code of the method.

    Code that is `at_most_once` has only one part, since a crash between two parts would start it again.
    """

    def __init__(self, may_leave: bool, shares_key: bool, at_most_once: bool) -> None:
        self.at_most_once = at_most_once
        self.key = ""  # of the first part
        self.left = self.key_was_read = False
        self.may_leave = may_leave
        self._shares_key = shares_key
        self._outside, self._loop = context.get(), asyncio.get_running_loop()
        self._ends: dict[str, End] = {}  # by the paths of the nested steps
        self._unsaved: dict[str, End] = {}
        self._news, self._saved = asyncio.Event(), asyncio.Event()
        self._running: tuple[asyncio.Future[End], Try, Watch] | None = None
        self._closed = self._stopped = False

    @property
    def records(self) -> bool:
        return not (self.left or self._closed)

    def key_of(self, path: str) -> str:
        if not path or self._shares_key:
            return self.key
        return base64.b32encode(hashlib.sha256(f"{self.key}\n{path}".encode()).digest())[:26].decode().lower()

    async def nested(self, path: str, code: Callable[[], Awaitable[End]]) -> End:
        """Returns the end of a nested step once the end is recorded.

        A temporary error is recorded only with the next end, since the code may fail with that error and be tried again.
        """
        if path not in self._ends:
            if not self.records and (run := self._outside.run) and not run.interrupted:
                run.complain("bad_method", stored_texts.agent_in_callback(run.name))
            self._ends[path] = self._unsaved[path] = await code()
        end = self._ends[path]
        if "temporary" in end or self.at_most_once:
            return end
        if asyncio.get_running_loop() is self._loop:
            await self._save(path)
        else:  # a tool in a thread runs the agent on another loop
            await asyncio.wrap_future(asyncio.run_coroutine_threadsafe(self._save(path), self._loop))
        return end

    async def _save(self, path: str) -> None:
        while self.records and path in self._unsaved:
            if not self._running:  # the attempt is being stopped
                raise asyncio.CancelledError
            self._news.set()
            await self._saved.wait()
        if self._stopped:
            raise asyncio.CancelledError

    async def perform(
        self, act: Callable[[str, Code], Awaitable[Any]], code: Callable[[], Awaitable[End]], place: str
    ) -> End:
        """Returns the end of the code. `act` runs one part, and gets the suffix of its name."""

        async def one_try(key: str) -> Any:
            self.key = self.key or key
            return {_END: await self._part(code, place) | {"key": self.key}}

        try:
            n = 0
            while True:
                n += 1
                record = await act(f" part {n}" if n > 1 else "", one_try)
                end: End = record[_END] if record.__class__ is dict and _END in record else {"value": record}
                self.key = end.get("key", "")
                if "nested" not in end:
                    break
                for path, nested in end["nested"].items():
                    self._ends[path] = nested
                    self._unsaved.pop(path, None)
            self._close()
            if self._running:  # the code has left its action
                await self._running[0]
            return end
        except BaseException:
            self._stopped = True
            self._close()
            if self._running and self._running[0].cancel():
                await asyncio.gather(self._running[0], return_exceptions=True)
            raise

    def _close(self) -> None:
        self._closed = True
        self._release()

    def _release(self) -> None:
        self._news.clear()
        self._saved.set()
        self._saved = asyncio.Event()

    def _leave(self) -> Context:
        """Any thread may call it."""
        self.left = True
        self._loop.call_soon_threadsafe(self._news.set)
        return self._outside

    def _start(self, code: Callable[[], Awaitable[End]], c: Context) -> tuple[asyncio.Future[End], Try, Watch]:
        assert c.run and c.own
        for path in [path for path, end in self._unsaved.items() if "temporary" in end]:
            del self._ends[path], self._unsaved[path]
        c.own.leave = self._leave if self.may_leave else None
        watch = Watch(c.run, c.action, c.own.leave)

        async def watched() -> End:
            if not self.may_leave:
                end: End = await watch.steps(code())
                return end
            with watch:  # around all steps, since the framework may run the callback in a thread
                return await code()

        task = asyncio.ensure_future(watched())
        task.add_done_callback(lambda _: self._news.set())
        return task, c.own, watch

    async def _part(self, code: Callable[[], Awaitable[End]], place: str) -> End:
        c = context.get()
        assert c.own
        c.own.facts["place"] = place
        task, first, watch = self._running = self._running or self._start(code, c)
        c.own.apart = task, watch.blocking_call
        first.continued = None if first is c.own else c
        self._release()
        try:
            if not (task.done() or self.left):
                await self._news.wait()
        except asyncio.CancelledError:
            if c.own and c.own.stop and not c.interrupted and (thread := watch.awaited_thread()):
                thread.add_done_callback(lambda _: task.cancel())  # the thread would outlive its attempt
            else:
                task.cancel()
            self._running = None
            self._release()
            return await task
        if self.left:
            return {"again": True}
        if not task.done():
            return {"nested": dict(self._unsaved)}
        self._running = None
        return task.result()
