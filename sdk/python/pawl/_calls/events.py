"""Events that get a reply, and batches of events."""

from typing import Any, TypeVar, cast

from .._running.context import context, running
from .._running.misuse import misuse
from .._running.waiting import Done, Work, block, running_loop, tracked
from .._values.codec import Mismatch
from .._values.data import Codec, at, codec
from .._values.models import Adapter
from .._wire.errors import OF_PARKED_RUN, PawlError
from .._wire.messages import Duration, Message, seconds, text
from .calls import WorkflowRef
from .calls import request as send
from .declaration import Declaration, declared_members
from .flow import Question, ask_members
from .in_transaction import refuse_in_transaction
from .many import offer_members
from .process import link
from .target import Undo, undo_members

T = TypeVar("T")


def _request(
    m: Message, reply: type[T] | Adapter[T], timeout: Duration | None, undo: Undo | None, declared: Declaration | None
) -> Work[T]:
    code, kind = context.get(), at("the reply", codec, reply)
    if timeout is not None:
        m["within"] = seconds(timeout)
    if code.run and code.run.is_workflow and not code.action:
        run = running("request")
        m |= undo_members(run, undo, {"input": m["value"]}, reply) | declared_members(declared)
        return send(m | {"op": "request"}, kind)
    if code.run and not code.action:
        advice = "make it inside act, or in a workflow"
        raise misuse(
            "bad_method",
            "request cannot be used directly in a method, because it takes effect at once, even if the method then "
            f"fails or is retried: {advice}",
        )
    if undo or declared:
        raise misuse("bad_method", "request takes undo= and declared= only inside a workflow: remove the option")
    if code.run and code.own:
        m |= {"of": code.run.message["run"], "action": code.own.key}
    return _as_client(m | {"reply": True}, kind, is_repeatable="key" in m and bool(code.run and code.run.is_workflow))


async def _as_client(m: Message, kind: Codec, is_repeatable: bool) -> Any:
    try:
        done = await link().request(m)
    except PawlError as e:
        if is_repeatable and e.code == "parked":
            vars(e)[OF_PARKED_RUN] = True
        raise
    try:
        return at("the reply", kind.decode, done.get("value"))
    except Mismatch as e:
        raise PawlError("bad_payload", str(e)) from None


def request(
    run: WorkflowRef[..., Any],
    name: str,
    value: object,
    reply: type[T] | Adapter[T],
    *,
    key: str | None = None,
    or_start: tuple[object, ...] | None = None,
    next_run: bool = False,
    timeout: Duration | None = None,
    undo: Undo | None = None,
    declared: Declaration | None = None,
) -> T:
    """Sends an event to a run, and waits for the run's reply: `request(checkout.ref(id), "coupon", code, str)`.

    The workflow receives the event with `ask`, and replies with `Question.reply`. `reply` is the type of the reply;
    `key`, `or_start` and `next_run` are as in `offer`. If you repeat a request with the same key, you get the first
    reply again. In async code, use `arequest`.

    It raises a PawlError with one of these codes:

    - `not_found`: the run ended without receiving the request.
    - `bad_payload`: the value does not decode as the type that the workflow expects.
    - `no_reply`: the run received the request, but ended or made a tail call without replying.
    - `parked`: the run is paused until a fix or an operator's command.
    - `outcome_unknown`: `timeout` passed. The request stays open, so the run may still receive it.

    Inside a workflow, a request is a step. It takes no key, and may have an undo and a declaration. Your run waits on
    disk, even while the other run is parked. A cancellation withdraws the request, and so does `timeout`, which raises
    Expired. But once the other run has received the request, the wait continues.

    In a method of an actor, make the request inside `act`, and pass the action's key.
    """
    m = offer_members(run, name, value, key, or_start, next_run)
    refuse_in_transaction("request")
    return block(_request(m, reply, timeout, undo, declared), "await pawl.arequest(...)")


def arequest(
    run: WorkflowRef[..., Any],
    name: str,
    value: object,
    reply: type[T] | Adapter[T],
    *,
    key: str | None = None,
    or_start: tuple[object, ...] | None = None,
    next_run: bool = False,
    timeout: Duration | None = None,
    undo: Undo | None = None,
    declared: Declaration | None = None,
) -> Work[T]:
    """The async form of `request`: sends an event to a run, and returns the run's reply."""
    m = offer_members(run, name, value, key, or_start, next_run)
    refuse_in_transaction("request")
    return tracked("arequest", _request(m, reply, timeout, undo, declared))


def refuse_requests(name: str) -> Done:
    """In a workflow: rejects all requests with this name, so that their senders stop waiting.

    Use it once the run will no longer handle them, such as coupons after payment. Otherwise a `request` waits for as
    long as the run is open. Both waiting and later requests get the error `not_found`. That lasts across tail calls,
    until the run waits for this name again. Events from `offer` are still buffered. In async code, await it.
    """
    running("refuse_requests")
    return Done("refuse_requests", send({"op": "refuse", "name": text("the name of a request", name)}))


def ask_batch(
    name: str,
    event: type[T] | Adapter[T],
    *,
    most: int,
    quiet: Duration | None = None,
    longest: Duration | None = None,
    within: Duration | None = None,
) -> Question[list[T]]:
    """Starts waiting for a batch of events, and returns a `Question` without blocking.

    The options are as in `receive_batch`.

    Use it to pass the wait to `any_of`, or to `reply` to the events. In async code, await it.
    """
    if type(most) is not int:
        raise TypeError(f"most must be an int, the number of events in a full batch; it is {most!r}")
    running("ask_batch")
    m, kind = ask_members(name, event, None, within, None)
    times: Message = {
        limit: seconds(time) for limit, time in (("quiet", quiet), ("longest", longest)) if time is not None
    }
    return Question(send(m | {"batch": {"most": most, **times}}), kind, "ask_batch")


def receive_batch(
    name: str,
    event: type[T] | Adapter[T],
    *,
    most: int,
    quiet: Duration | None = None,
    longest: Duration | None = None,
    within: Duration | None = None,
) -> Work[list[T]]:
    """In a workflow: waits for several events with this name, and returns them in order, as one step.

    The batch has at least one event. Events that come after it is complete wait for the next batch.

    - most: the batch is complete with this many events. The limit is 1,000 events, or 1 MiB.
    - quiet: the batch is complete when no event was sent for this long.
    - longest: the batch is complete this long after its first event was sent.
    - within: the wait ends after this long at the latest. If no event came, it raises Expired.

    The batch skips an event that does not have the JSON shape of the type `event`. If an event has that shape, but a
    validator of the type rejects it, the wait raises RejectedEvents, which holds the valid events too.

    In a plain workflow it blocks. A type checker cannot see that, so write `ask_batch(...).wait()` there.
    """
    running("receive_batch")

    async def work() -> list[T]:
        return await (await ask_batch(name, event, most=most, quiet=quiet, longest=longest, within=within)).aresult()

    return tracked(f'receive_batch("{name}")', work()) if running_loop() else cast(Work[list[T]], block(work()))
