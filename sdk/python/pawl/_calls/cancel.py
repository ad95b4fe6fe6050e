"""Cancels, and methods that run at every end of an invocation."""

from collections.abc import Callable
from typing import Any

from .._running.context import running
from .._running.method import Answer
from .._running.waiting import Done
from .actor import Actor
from .calls import WorkflowRef, request, stop
from .process import link
from .target import target_of


def cancel(actor: Actor | WorkflowRef[..., Any], reason: str = "") -> Done:
    """Cancels the invocation that holds an actor, and those that wait there for answers. See `Invocation.cancel`.

    It does nothing if there is none. Requests that are queued behind the holder still run.
    """
    if not hasattr(actor, "__pawl_type__") or isinstance(actor, type):
        raise TypeError(
            "cancel needs an actor, such as Chat.ref(id), or the ref of a workflow. For an invocation write invocation.cancel()"
        )
    link().need("cancel")

    async def work() -> None:
        if ids := await request({"op": "holders", "to": [actor.__pawl_type__, actor.id]}):
            await stop(ids, reason)

    return Done("cancel", work())


def defer(method: Callable[[Answer[None]], object] | Callable[[], object]) -> None:
    """Runs a method of this actor once when the invocation ends, at whichever step and however it ends.

    Its parameter, if it has one, is an `Answer[None]`, whose `error` is that of the invocation, or None. If the last
    step is on this actor, it runs before the next request here. A cancel does not reach it.
    """
    run = running("defer")
    run.link.need("cancel")
    run.effect({"op": "defer", **target_of(method).named()})
