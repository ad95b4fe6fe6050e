"""Clients that follow a log, or watch a read-only method."""

import asyncio
import itertools
import logging
from collections.abc import AsyncGenerator, Callable, Generator, Mapping
from dataclasses import dataclass
from types import MappingProxyType
from typing import Any, ClassVar, Generic, Literal, ParamSpec, TypeVar, overload

from .._running.context import context, maybe_running
from .._running.log import Log
from .._running.misuse import misuse
from .._running.waiting import Work, block
from .._values.codec import at
from .._wire.errors import PawlError, PawlException
from .._wire.marks import restore
from .._wire.messages import Message, dumps
from .calls import WorkflowRef
from .link import Link
from .process import link
from .read_log import log_of
from .shutdown import Ending, ShutDown, watch_signals
from .target import target_of

T = TypeVar("T")
P = ParamSpec("P")

_HEARTBEAT = 15  # seconds
_readers = itertools.count(1)


@dataclass(frozen=True)
class Update(Generic[T]):
    """One change of a log, as `follow` yields it. `kind` tells your client what to do:

    - "entry": append `value`. The entry is committed, and arrives once and in order.
    - "preview": append `text` to the provisional text of `action`. If `cut` is true, further text was dropped.
    - "reset": clear the provisional texts of all actions. The texts that are still valid arrive again in full.
    - "gap": you missed entries, because they were trimmed or the log was deleted. The next entry has `position`.

    To resume after this update, pass `cursor` to `follow`.
    """

    kind: Literal["entry", "preview", "reset", "gap"]
    cursor: str
    value: T
    position: int = 0
    action: str = ""
    try_: int = 0
    text: str = ""
    cut: bool = False
    reason: Literal["", "retry", "ended", "resumed"] = ""


class Stream(Generic[T]):
    """A stream from `follow` or `watch`. Iterate over it with `for` or `async for`.

    Pawl fetches values as you read, so nothing piles up for a slow reader.
    """

    def __init__(self, request: Message, values: Callable[[list[Message]], list[T]]) -> None:
        self.request, self._values = request, values

    def _open(self) -> tuple[Link, Message]:
        return link(), self.request | {"reader": next(_readers)}

    async def _next(self, own: Link, m: Message) -> list[T]:
        if updates := (await own.request(dict(m)))["value"]:
            m["cursor"] = updates[-1]["cursor"]
            if updates[-1]["kind"] == "end":
                m["ended"] = True
        return self._values(updates)

    def __iter__(self) -> Generator[T]:
        own, m = self._open()
        try:
            while "ended" not in m:
                yield from block(self._next(own, m), "async for")
        finally:
            own.send({"op": "forget", "reader": m["reader"]})

    async def __aiter__(self) -> AsyncGenerator[T]:
        own, m = self._open()
        try:
            while "ended" not in m:
                for value in await self._next(own, m):
                    yield value
        finally:
            own.send({"op": "forget", "reader": m["reader"]})


def _outside(what: str) -> None:
    if action := context.get().action:
        advice = "read a log with read_log, or call the read-only method"
        raise misuse("read_only", f'{what} never ends, so the action "{action}" cannot use it: {advice}')
    if maybe_running(what):
        raise PawlError(
            "bad_method",
            f"{what} is for clients. In a method or a workflow it would block the actor forever: subscribe to a "
            "Topic instead",
        )


def _value(update: Message) -> Any:
    return restore(update.get("value"), update.get("marks", ""))


@overload
def follow(log: Log[T], after: str | None = None) -> Stream[Update[T]]: ...
@overload
def follow(log: WorkflowRef[..., Any], after: str | None = None, *, of: type[T]) -> Stream[Update[T]]: ...
@overload
def follow(log: WorkflowRef[..., Any], after: str | None = None) -> Stream[Update[Any]]: ...
def follow(log: object, after: str | None = None, *, of: Any = Any) -> Stream[Update[Any]]:
    """Streams the entries of a log, and then each new change: `for update in follow(Chat.ref(id).messages)`.

    For the log of a run, pass its reference, and the type of its entries as `of`: `follow(report.ref(id), of=Line)`.
    That stream ends with the run. It raises the error `not_found` if there is no such run.

    To resume, pass the `cursor` of the last update that you have as `after`. A cursor is valid in every process and
    after any crash. `after="-20"` starts with the last 20 entries. While the engine is unreachable, the stream waits.
    Use it in clients, not in methods or workflows.
    """
    _outside("follow")
    entry, named = log_of("follow", log, of)

    def typed(u: Message) -> Update[Any]:
        value = at(f"the entry {u['position']}", entry.decode, _value(u)) if u["kind"] == "entry" else None
        members = {name: u[name] for name in ("position", "action", "text", "cut", "reason") if name in u}
        return Update(u["kind"], u["cursor"], value, try_=u.get("try", 0), **members)

    request = {"op": "follow", **named, "cursor": str(after or ""), "place": True}
    return Stream(request, lambda updates: [typed(u) for u in updates if u["kind"] not in ("place", "end")])


@overload
def watch(method: Callable[P, Work[T]], /, *args: P.args, **kwargs: P.kwargs) -> Stream[T]: ...
@overload
def watch(method: Callable[P, T], /, *args: P.args, **kwargs: P.kwargs) -> Stream[T]: ...
def watch(method: Any, /, *args: Any, **kwargs: Any) -> Stream[Any]:
    """Streams the result of a `@read_only` method, now and whenever it changes: `watch(Customer.ref(id).show)`.

    Pawl runs the method again after committed writes to its actor, at most every 50 ms, so you may not see every
    intermediate state. If the method raises an error, the stream raises it and ends. Use it in clients, not in methods
    or workflows.
    """
    _outside("watch")
    target = target_of(method)
    decode = target.method.result.decode
    request = {"op": "watch", **target.members(args, kwargs)}
    return Stream(request, lambda results: [at("the result", decode, _value(r)) for r in results])


class _Texts(Stream[str]):
    """A stream of server-sent events, which raises ShutDown when the web server gets a signal."""

    def _open(self) -> tuple[Link, Message]:
        watch_signals()
        self._ending = Ending()
        return super()._open()

    async def _next(self, own: Link, m: Message) -> list[str]:
        with self._ending.waiting(own, m["reader"]):
            return await super()._next(own, m)


def _event(update: Message) -> str:
    if update["kind"] == "place":  # a browser keeps the id, and dispatches nothing
        return f"id: {update['cursor']}\n\n"
    if update["kind"] == "result":
        return f"data: {dumps(update.get('value'))}\n\n"
    return f"id: {update['cursor']}\ndata: {dumps({k: v for k, v in update.items() if k != 'marks'})}\n\n"


def _end(e: PawlException) -> str:
    logging.getLogger("pawl").warning("a stream of events ends: %s", e)
    return f"event: end\ndata: {dumps({'code': e.code})}\n\n"


async def _merged(streams: list[Stream[str]]) -> AsyncGenerator[str]:
    """Yields the texts of all streams as they come, until one ends. Each stream is at most one text ahead of the reader."""
    waits = {asyncio.ensure_future(anext(texts)): texts for texts in (s.__aiter__() for s in streams)}
    try:
        while True:
            done, _ = await asyncio.wait(waits, return_when=asyncio.FIRST_COMPLETED)
            for wait in done:
                if isinstance(wait.exception(), StopAsyncIteration):
                    return
                yield wait.result()
                texts = waits.pop(wait)
                waits[asyncio.ensure_future(anext(texts))] = texts
    finally:
        for wait in waits:
            wait.cancel()  # ends its stream; one that is not waiting is closed with its last reference


class Events:
    """The body of a server-sent events response, as `sse` returns it. Iterate over it with `for` or `async for`."""

    HEADERS: ClassVar[Mapping[str, str]] = MappingProxyType(
        {"Content-Type": "text/event-stream", "Cache-Control": "no-store, no-transform", "X-Accel-Buffering": "no"}
    )
    """Send these headers with the response. They stop proxies and middleware from buffering the events."""

    _BEGIN = "retry: 1000\n\n"

    def __init__(self, texts: Stream[str], *others: Stream[str]) -> None:
        self._texts, self._others = texts, others

    def __iter__(self) -> Generator[str]:
        if self._others:
            raise TypeError("events of several streams need `async for`")
        yield self._BEGIN
        try:
            yield from self._texts
        except ShutDown:
            return
        except PawlException as e:
            yield _end(e)

    async def __aiter__(self) -> AsyncGenerator[str]:
        yield self._BEGIN
        texts = _merged([self._texts, *self._others]) if self._others else self._texts.__aiter__()
        try:
            async for text in texts:
                yield text
        except ShutDown:
            return
        except PawlException as e:
            yield _end(e)
        finally:
            await texts.aclose()


def sse(stream: Stream[Any], **watches: Stream[Any]) -> Events:
    """Turns a `follow` or `watch` stream into server-sent events for a browser.

    Return the result as the body of a streaming response, with the headers `Events.HEADERS`. Each message holds one
    update or result as JSON. The id of an update is its cursor, which the browser's EventSource sends as Last-Event-ID
    when it reconnects. If the stream fails, Pawl logs the error, and sends its code in an event named `end`.
    The last update of a run has the kind `end`, at which the page closes its EventSource.
    On SIGTERM or Ctrl-C the response ends, so that your web server can shut down. The browser then connects again.

    To serve a whole page over one connection, pass further `watch` streams as keywords. Their results arrive as events
    with the names of those keywords.
    """
    if any(other.request["op"] != "watch" for other in watches.values()):
        raise TypeError(
            "the keyword arguments of sse must be results of watch, because a stream of events has only one cursor: "
            "pass follow as the first argument"
        )

    def named(name: str, other: Stream[Any]) -> Stream[str]:
        return _Texts(other.request, lambda results: [f"event: {name}\n{_event(r)}" for r in results])

    request = stream.request | {"within": _HEARTBEAT}
    texts = _Texts(request, lambda updates: ["".join(map(_event, updates)) or ":\n\n"])
    return Events(texts, *itertools.starmap(named, watches.items()))
