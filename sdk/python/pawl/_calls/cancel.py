"""Cancels, and methods that run at every end of an invocation."""

from collections.abc import Callable
from typing import Any

from .._running.context import maybe_running, running
from .._running.method import Answer
from .._running.waiting import Done, Work
from .._wire.messages import Message, text
from .actor import Actor
from .calls import WorkflowRef, request, stop
from .process import link
from .sending import sending
from .target import target_of


def cancel(actor: Actor | WorkflowRef[..., Any], reason: str = "") -> Done:
    """Cancels the invocation that holds an actor, and those that wait there for answers. See `Invocation.cancel`.

    It does nothing if there is none: for a run, `cancel_run` says so. Requests that are queued behind the holder still run.
    """
    return Done("cancel", sending("cancel", _cancel_holders(actor, reason, waits=False)))


class Canceled(Done):
    """The result of `cancel_run`, which is true if the cancel has found an open run."""

    def __bool__(self) -> bool:
        return bool(self._awaited("cancel_run"))


def cancel_run(run: WorkflowRef[..., Any], reason: str = "", *, or_wait: bool = False) -> Canceled:
    """Cancels the run of a workflow as `cancel` does. The result is true if it has found an open run. On an event loop, await it.

    With `or_wait`, a cancel that finds none waits for its run, as an offer does. That run then ends as canceled before its code
    begins. If the run has ended already, or does not start within 7 days, operators get a report.
    """
    if or_wait:
        link().need("replies")
    return Canceled("cancel_run", sending("cancel_run", _cancel_holders(run, reason, waits=or_wait)))


def _cancel_holders(actor: Actor | WorkflowRef[..., Any], reason: str, *, waits: bool) -> Work[bool]:
    if not hasattr(actor, "__pawl_type__") or isinstance(actor, type):
        raise TypeError(
            "cancel needs an actor, such as Chat.ref(id), or the ref of a workflow. For an invocation write invocation.cancel()"
        )
    link().need("cancel")
    to = [actor.__pawl_type__, actor.id]

    async def work() -> bool:
        if ids := await request({"op": "holders", "to": to}):
            await stop(ids, reason)
        elif waits:
            m: Message = {"op": "offer", "to": to, "cancels": True, "reason": reason and text("a reason", reason)}
            if run := maybe_running("cancel_run"):
                run.effect(m)
            else:
                await request(m)
        return bool(ids)

    return work()


def defer(method: Callable[[Answer[None]], object] | Callable[[], object]) -> None:
    """Runs a method of this actor once when the invocation ends, at whichever step and however it ends.

    Its parameter, if it has one, is an `Answer[None]`, whose `error` is that of the invocation, or None. If the last
    step is on this actor, it runs before the next request here. A cancel does not reach it.
    """
    run = running("defer")
    run.link.need("cancel")
    run.effect({"op": "defer", **target_of(method).named()})
