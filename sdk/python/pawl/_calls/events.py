"""Offers that get a reply, and batches of events."""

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
from .in_transaction import warn_in_transaction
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
        run.link.need("requests")
        m |= undo_members(run, undo, {"input": m["value"]}, reply) | declared_members(run, declared)
        return send(m | {"op": "request"}, kind)
    if code.run and not code.action:
        advice = "make it inside act, or in a workflow"
        raise misuse("bad_method", f"a request counts at once, whatever becomes of the method: {advice}")
    if undo or declared:
        raise misuse("bad_method", "only the request of a workflow takes an undo or a declaration")
    if code.run and code.own:
        m |= {"of": code.run.message["run"], "action": code.own.key}
    link().need("replies")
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
    """Makes an `offer` to the run of a workflow, and returns the run's reply: `request(checkout.ref(id), "coupon", code, str)`.

    A request with a known key gets the first reply to that key. The error is `not_found` if the run has ended without receiving
    the request, `bad_payload` if the value does not fit, `no_reply` if the run has received it and ended or made a tail call,
    and `parked` while the run waits for an operator. After the timeout it is `outcome_unknown`, and the request stays open.

    In a workflow a request is a step, which takes no key, and may have an undo and a declaration. The run waits on disk, also
    while the other run is parked. A cancel withdraws the request, and so does the timeout, which raises Expired. If the other
    run has received the request, the wait goes on. A method makes a request inside `act`, with the key of the action.
    """
    m = offer_members(run, name, value, key, or_start, next_run)
    warn_in_transaction("request")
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
    """Is `request` for async code."""
    m = offer_members(run, name, value, key, or_start, next_run)
    warn_in_transaction("request")
    return tracked("arequest", _request(m, reply, timeout, undo, declared))


def refuse_requests(name: str) -> Done:
    """Lets a workflow refuse the requests with a name, which would otherwise wait for as long as the run is open.

    The requests that wait, and all later ones, get `not_found`. That holds over tail calls, until the run asks for the name
    again. A plain `offer` still waits. On an event loop, await it.
    """
    running("refuse_requests").link.need("requests")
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
    """Begins a `receive_batch`, and returns it for `any_of` or `reply` without waiting. On an event loop, await it as `ask`."""
    if type(most) is not int:
        raise TypeError(f"most is the number of events of a full batch, and not {most!r}")
    running("ask_batch").link.need("replies")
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
    """Lets a workflow wait for the events with a name, and returns at least one, in their order. It is one step.

    The batch is complete with `most` events (up to 1,000, or 1 MiB), when no event has come for `quiet`, or `longest` after its
    first event. These times count from the moments at which the events were sent. Further events wait for the next batch.
    The batch ends after `within` at the latest, and raises Expired if it has no event. If the type rejects some events, it raises
    RejectedEvents, which has the others.

    In plain code it blocks, as `receive` does. There a type checker needs the long form, `ask_batch(...).wait()`.
    """
    running("receive_batch")

    async def work() -> list[T]:
        return await (await ask_batch(name, event, most=most, quiet=quiet, longest=longest, within=within)).aresult()

    return tracked(f'receive_batch("{name}")', work()) if running_loop() else cast(Work[list[T]], block(work()))
