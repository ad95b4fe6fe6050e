"""Cancellations, and methods that run at every end of an invocation."""

from collections.abc import Callable
from typing import Any

from .._running.context import maybe_running, running
from .._running.method import Answer
from .._running.waiting import Done, Work
from .._wire.messages import Message, text
from .actor import Actor
from .calls import WorkflowRef, request, stop
from .sending import sending
from .target import target_of


def cancel(actor: Actor | WorkflowRef[..., Any], reason: str = "") -> Done:
    """Cancels the run of a workflow, or the invocations that are running or waiting for an answer on an actor.

    Their waits and actions raise the error `canceled`: see `Invocation.cancel`. Requests that are still queued for the
    actor are not canceled. If there is nothing to cancel, `cancel` does nothing; use `cancel_run` to learn whether a
    run was found. In async code, await it.
    """
    return Done("cancel", sending("cancel", _cancel_holders(actor, reason, waits=False)))


class Canceled(Done):
    """The result of `cancel_run`. It is true if an open run was found and canceled."""

    def __bool__(self) -> bool:
        return bool(self._awaited("cancel_run"))


def cancel_run(run: WorkflowRef[..., Any], reason: str = "", *, or_wait: bool = False) -> Canceled:
    """Cancels the run of a workflow, as `cancel` does. The result is true if an open run was found.

    A cancellation may arrive before its run starts. With `or_wait=True`, Pawl then stores it, and the run ends as
    canceled before its code executes. If the run has already ended, or does not start within 7 days, Pawl lists the
    stored cancellation in `pawl problems`. In async code, await it.
    """
    return Canceled("cancel_run", sending("cancel_run", _cancel_holders(run, reason, waits=or_wait)))


def _cancel_holders(actor: Actor | WorkflowRef[..., Any], reason: str, *, waits: bool) -> Work[bool]:
    if not hasattr(actor, "__pawl_type__") or isinstance(actor, type):
        raise TypeError(
            "cancel needs an actor, such as Chat.ref(id), or the ref of a workflow. For an invocation write invocation.cancel()"
        )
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
    """Arranges for a method of this actor to run once when the current invocation ends, like a `finally` block.

    The method runs however the invocation ends, also after tail calls and after a cancellation. It may take one
    parameter, an `Answer[None]`, whose `error` is the invocation's error or None. If the invocation's last step is on
    this actor, the method runs before the actor's next request.
    """
    running("defer").effect({"op": "defer", **target_of(method).named()})
