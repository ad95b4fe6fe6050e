"""Offers that get a reply, and batches of events."""

from typing import Any, TypeVar, cast

from .._running.context import context, running
from .._running.misuse import misuse
from .._running.waiting import Work, block, running_loop, tracked
from .._values.codec import Mismatch
from .._values.data import at, codec
from .._values.models import Adapter
from .._wire.errors import PawlError
from .._wire.messages import Duration, Message, seconds
from .calls import WorkflowRef
from .calls import request as send
from .flow import Question, ask_members
from .many import offer_members
from .process import link

T = TypeVar("T")


def _request(
    run: WorkflowRef[..., Any],
    name: str,
    value: object,
    reply: type[T] | Adapter[T],
    key: str | None,
    or_start: tuple[object, ...] | None,
    next_run: bool,
    timeout: Duration | None,
) -> Work[T]:
    code = context.get()
    if code.run and not code.action:
        raise misuse("bad_method", "a request counts at once, whatever becomes of the method: make it inside act")
    kind = at("the reply", codec, reply)
    m = offer_members(run, name, value, key, or_start, next_run) | {"reply": True}
    if timeout is not None:
        m["within"] = seconds(timeout)
    link().need("replies")

    async def work() -> T:
        done = await link().request(m)
        try:
            decoded: T = at("the reply", kind.decode, done.get("value"))
        except Mismatch as e:
            raise PawlError("bad_payload", str(e)) from None
        return decoded

    return work()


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
) -> T:
    """Makes an `offer` to the run of a workflow, and returns the run's reply: `request(checkout.ref(id), "coupon", code, str)`.

    A request with a known key gets the first reply to that key, for 7 days. The error is `not_found` if the run has ended
    without receiving the request, `no_reply` if the run has received it and ended, and `parked` while the run waits for an
    operator. After the timeout it is `outcome_unknown`, and the request stays open. A method makes a request inside `act`.
    """
    return block(_request(run, name, value, reply, key, or_start, next_run, timeout), "await pawl.arequest(...)")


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
) -> Work[T]:
    """Is `request` for async code."""
    return tracked("arequest", _request(run, name, value, reply, key, or_start, next_run, timeout))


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
