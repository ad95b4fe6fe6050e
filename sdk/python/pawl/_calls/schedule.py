"""Schedules and topics. In a method, their changes are recorded with the outcome, and need no await."""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime
from typing import Any, Generic, Literal, TypeVar, overload

from .._running.context import maybe_running, running
from .._running.waiting import Done
from .._values.data import loose
from .._wire.duration import is_duration
from .._wire.messages import Duration, Message, moment, seconds, text
from .actor import Actor
from .calls import WorkflowRef, request
from .process import link
from .sending import sending
from .target import target_of

E = TypeVar("E")
I = TypeVar("I")


def _change(m: Message) -> Done:
    if run := maybe_running(m["op"]):
        run.effect(m)
        return Done()
    return Done(m["op"], sending(m["op"], request(m)))


def _need(ability: str) -> None:
    run = maybe_running("schedule")
    (run.link if run else link()).need(ability)


def _actor_or_self(what: str, actor: Actor | WorkflowRef[..., Any] | None) -> list[str]:
    of: Actor | WorkflowRef[..., Any] = running(f"{what} without an actor").actor if actor is None else actor
    return [of.__pawl_type__, of.id]


@dataclass(frozen=True)
class Months:
    """A period of calendar months, for `schedule`: `months(1, start=signed_up)`.

    The first firing is at `start`, or else after one period. All are on the day and at the time of day of that
    beginning in the schedule's zone, or on the last day of a shorter month.
    """

    n: int
    start: datetime | None = None

    def __post_init__(self) -> None:
        if type(self.n) is not int or not 0 < self.n <= 1200:
            raise TypeError(f"the number of months must be an int from 1 to 1200; it is {self.n!r}")


months = Months

When = str | Duration | datetime | Months
Misfire = Literal["once", "all", "none"]
Overlap = Literal["allow", "skip", "wait"]


@overload
def schedule(
    name: str, when: When, method: Callable[[], object], /, *, zone: str = "", misfire: Misfire = "once", overlap: Overlap = "allow",
    within: Duration | None = None,
) -> Done: ...
@overload
def schedule(
    name: str, when: When, method: Callable[[I], object], input: I, /, *, zone: str = "", misfire: Misfire = "once", overlap: Overlap = "allow",
    within: Duration | None = None,
) -> Done: ...
def schedule(
    name: str, when: When, method: object, /, *input: object, zone: str = "", misfire: Misfire = "once", overlap: Overlap = "allow",
    within: Duration | None = None,
) -> Done:
    """Runs a method at set times. It replaces the actor's schedule with the same name; to set a repeating one again changes nothing.

    When is a cron expression, in UTC unless a zone is named; a period, also of `months`; or one time. Misfire says how many of the
    firings run that were due while the engine was down.

    Overlap says what a firing of a workflow does while an earlier run of the schedule, or its undo, is open. A skipped firing is a run
    that ends as canceled. While one firing waits, further firings are skipped, except with misfire="all".

    Within is a deadline for each firing. It counts from the moment at which the firing is made, and includes the wait
    for an earlier run or a limit.
    """
    m = {"op": "schedule", "name": text("the name of a schedule", name), **target_of(method).members(input)}
    if zone:
        m["zone"] = str(zone)
    if misfire != "once":
        m["misfire"] = str(misfire)
    if overlap != "allow":
        _need("overlap")
        m["overlap"] = str(overlap)
    if within is not None:
        _need("schedules")
        m["each_within"] = seconds(within)
    if isinstance(when, Months):
        _need("retries")
        return _change(m | {"months": when.n} | moment(when.start))
    if isinstance(when, str) and not is_duration(when):
        return _change(m | {"cron": when})
    return _change(m | (moment(when) if isinstance(when, datetime) else {"every": seconds(when)}))


def unschedule(name: str, actor: Actor | WorkflowRef[..., Any] | None = None) -> Done:
    """Removes a schedule of an actor, by default of the running one."""
    return _change({"op": "unschedule", "name": text("the name of a schedule", name), "to": _actor_or_self("unschedule", actor)})


class Topic(Generic[E]):
    """Names a topic, which needs no creation: `orders = Topic[Order]("orders")`.

    Each subscribed actor receives every event exactly once, and all of them in the same order.
    """

    def __init__(self, name: str) -> None:
        self.name = text("the name of a topic", name)

    def publish(self, event: E) -> Done:
        return _change({"op": "publish", "topic": self.name, "input": loose("the event", event)})

    def subscribe(self, method: Callable[[E], object]) -> Done:
        return _change({"op": "subscribe", "topic": self.name, **target_of(method).named()})

    def unsubscribe(self, actor: Actor | None = None) -> Done:
        """Ends the subscription of an actor, by default of the running one."""
        return _change({"op": "unsubscribe", "topic": self.name, "to": _actor_or_self("unsubscribe", actor)})
