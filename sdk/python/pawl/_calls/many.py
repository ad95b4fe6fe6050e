"""Events that may come early, and children."""

from collections.abc import Callable
from typing import Any, TypeVar, cast, overload

from .._running.context import maybe_running
from .._running.waiting import Done, Work
from .._values.data import loose
from .._wire.messages import Duration, Message, moment, text
from .actor import Actor
from .calls import After, WorkflowRef, deadline_members, request
from .declaration import Declaration, declared_members
from .flow import Delegated, Question
from .sending import sending
from .target import Undo, target_of, undo_members
from .waits import in_workflow

I = TypeVar("I")
R = TypeVar("R")


def offer(
    actor: Actor | WorkflowRef[..., Any],
    name: str,
    value: object,
    *,
    key: str | None = None,
    or_start: tuple[object, ...] | None = None,
    unless_ended: bool = False,
    next_run: bool = False,
    declared: Declaration | None = None,
) -> Done:
    """Sends an event (signal) to a run or an actor: `offer(order.ref(id), "paid", payment, key=event_id)`.

    Pawl buffers the event until the code waits for this name with `receive` or `ask`. That suits a webhook, which may
    come early or twice. Events with one name are delivered in order, each once, to the oldest wait that a step is
    waiting on. In async code, await it. Inside a method, the event is sent together with the method's outcome.

    Pawl keeps events and their keys for 7 days, or for as long as their run is open. If a run ends without receiving an
    event, Pawl lists the event in `pawl problems`.

    - key: an idempotency key. Of several events with the same key, only the first counts.
    - or_start: the workflow's arguments, such as `(email,)`. If the run does not exist, Pawl starts it in the same
      commit.
    - unless_ended: for clients only. If the run has ended, raises the error `not_found`, unless the run already
      received an event with this name and key.
    - next_run: with `or_start`, starts a new run with the same id if the current run has ended, or ends without
      receiving the event.
    """
    m = offer_members(actor, name, value, key, or_start, next_run)
    if unless_ended:
        m["unless_ended"] = True
    run = maybe_running("offer")
    if not run:
        return Done("offer", sending("offer", request(m)))
    run.effect(m | declared_members(declared))
    return Done()


def start_members(run: object, arguments: object) -> Message:
    """Returns the fields of the start that `or_start` makes."""
    if not isinstance(run, WorkflowRef) or not isinstance(arguments, tuple):
        raise TypeError(
            "or_start takes the arguments of a workflow: write offer(trial.ref(id), name, value, or_start=(input,))"
        )
    return run.members(cast(tuple[object, ...], arguments))


def offer_members(
    actor: Actor | WorkflowRef[..., Any],
    name: str,
    value: object,
    key: str | None,
    or_start: tuple[object, ...] | None,
    next_run: bool,
) -> Message:
    m: Message = {"op": "offer", "to": [actor.__pawl_type__, actor.id], "name": text("the name of an event", name)}
    m["value"] = loose("the event", value)
    if key is not None:
        m["key"] = text("a key", key)
    if or_start is not None:
        m |= start_members(actor, or_start)
    if next_run and or_start is None:
        raise TypeError("next_run needs the arguments of that run: write or_start=(input,), next_run=True")
    return m | {"next_run": True} if next_run else m


@overload
def delegate(
    name: str,
    method: Callable[[], Work[R]],
    /,
    *,
    after: After = None,
    within: Duration | None = None,
    undo: Undo | None = None,
    declared: Declaration | None = None,
) -> Question[R]: ...
@overload
def delegate(
    name: str,
    method: Callable[[], R],
    /,
    *,
    after: After = None,
    within: Duration | None = None,
    undo: Undo | None = None,
    declared: Declaration | None = None,
) -> Question[R]: ...
@overload
def delegate(
    name: str,
    method: Callable[[I], Work[R]],
    input: I,
    /,
    *,
    after: After = None,
    within: Duration | None = None,
    undo: Undo | None = None,
    declared: Declaration | None = None,
) -> Question[R]: ...
@overload
def delegate(
    name: str,
    method: Callable[[I], R],
    input: I,
    /,
    *,
    after: After = None,
    within: Duration | None = None,
    undo: Undo | None = None,
    declared: Declaration | None = None,
) -> Question[R]: ...
def delegate(
    name: str,
    method: Any,
    /,
    *input: Any,
    after: After = None,
    within: Duration | None = None,
    undo: Undo | None = None,
    declared: Declaration | None = None,
) -> Question[Any]:
    """In a workflow: starts a child workflow or method, and returns a `Question` for its result. Do not await this call.

        parts = [delegate(f"ship {id}", shipment.ref(id), address) for id in ids]
        results = await all_of(parts)

    The child starts at the parent's next wait of any kind. One wait can have up to 10,000 children. If a child fails,
    its error is its answer.

    - after: a delay or a time before which the child does not run.
    - within: a deadline, after which Pawl cancels the child.
    - undo: compensates for a child that succeeded, if the parent no longer waits for it (as after `any_of`), or if the
      parent fails.
    - declared: says whether the child may be repeated when the parent is rewound. See `Declaration`.
    """
    run, target = in_workflow("delegate", "a call, or tell if you need no result"), target_of(method)
    m = {"op": "delegate", "name": text("the name of a child", name), **target.members(input)}
    m |= moment(after) | deadline_members(within) | undo_members(run, undo, m, target.method.result_type)
    run.effect(m | declared_members(declared))
    run.delegates += 1
    return Delegated(run, run.delegates - 1, target.method.result)
