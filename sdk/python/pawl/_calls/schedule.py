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
from .sending import sending
from .target import target_of

E = TypeVar("E")
I = TypeVar("I")


def _change(m: Message) -> Done:
    if run := maybe_running(m["op"]):
        run.effect(m)
        return Done()
    return Done(m["op"], sending(m["op"], request(m)))


def _actor_or_self(what: str, actor: Actor | WorkflowRef[..., Any] | None) -> list[str]:
    of: Actor | WorkflowRef[..., Any] = running(f"{what} without an actor").actor if actor is None else actor
    return [of.__pawl_type__, of.id]


@dataclass(frozen=True)
class Months:
    """A period of calendar months, for `schedule`: `months(1, start=signed_up)`.

    The schedule first fires at `start`, or after one period if you give none. It then always fires on the same day of
    the month and at the same time of day, in the schedule's time zone. If a month is too short, it fires on the last
    day.
    """

    n: int
    start: datetime | None = None

    def __post_init__(self) -> None:
        if type(self.n) is not int or not 0 < self.n <= 1200:
            raise TypeError(f"the number of months must be an int from 1 to 1200; it is {self.n!r}")


months = Months

When = str | Duration | datetime | Months
Misfire = Literal["once", "all", "none"]
Overlap = Literal["in_order", "allow", "skip", "wait"]


@overload
def schedule(
    name: str, when: When, method: Callable[[], object], /, *, zone: str = "", misfire: Misfire = "once", overlap: Overlap = "in_order",
    within: Duration | None = None,
) -> Done: ...
@overload
def schedule(
    name: str, when: When, method: Callable[[I], object], input: I, /, *, zone: str = "", misfire: Misfire = "once", overlap: Overlap = "in_order",
    within: Duration | None = None,
) -> Done: ...
def schedule(
    name: str, when: When, method: object, /, *input: object, zone: str = "", misfire: Misfire = "once", overlap: Overlap = "in_order",
    within: Duration | None = None,
) -> Done:
    """Runs a workflow or a method at set times: `schedule("nightly", "0 3 * * *", report.ref("sales"))`.

    The schedule is stored, so it survives restarts. It replaces any schedule with the same name on the same actor or
    workflow id. Setting the same repeating schedule again changes nothing, so you can call this at every startup. In
    async code outside of methods, await it.

    - when: a cron expression, a period (a duration or `months`), or a single datetime.
    - zone: the time zone of a cron expression or of `months`. Default: UTC.
    - misfire: how many of the firings run that were missed while the engine was down: "once", "all" or "none".
    - overlap: what a workflow's firing does while an earlier run of the schedule, or its undo, is still open. With
      "in_order" it waits while that run executes or retries, but not while the run is parked or waits for an event or a
      timer. "allow" starts it at once. "skip" records it as a canceled run. "wait" lets it wait for the end of that run,
      and skips further firings meanwhile, unless `misfire` is "all".
    - within: a deadline for each firing. It counts from the moment of the firing, so it includes any wait for an
      earlier run or a limit.
    """
    m = {"op": "schedule", "name": text("the name of a schedule", name), **target_of(method).members(input)}
    if zone:
        m["zone"] = str(zone)
    if misfire != "once":
        m["misfire"] = str(misfire)
    if overlap != "in_order":
        m["overlap"] = str(overlap)
    if within is not None:
        m["each_within"] = seconds(within)
    if isinstance(when, Months):
        return _change(m | {"months": when.n} | moment(when.start))
    if isinstance(when, str) and not is_duration(when):
        return _change(m | {"cron": when})
    return _change(m | (moment(when) if isinstance(when, datetime) else {"every": seconds(when)}))


def unschedule(name: str, actor: Actor | WorkflowRef[..., Any] | None = None) -> Done:
    """Removes the schedule with this name from an actor or a workflow id.

    In a method, the default is the current actor.
    """
    return _change({"op": "unschedule", "name": text("the name of a schedule", name), "to": _actor_or_self("unschedule", actor)})


class Topic(Generic[E]):
    """A publish/subscribe channel for actors: `orders = Topic[Order]("orders")`. You do not have to create it.

    Each subscribed actor receives every event exactly once, and all subscribers see the same order. Inside a method,
    publishing and subscribing are recorded with the method's outcome, and need no await. In other async code, await
    them.
    """

    def __init__(self, name: str) -> None:
        self.name = text("the name of a topic", name)

    def publish(self, event: E) -> Done:
        """Sends an event to every actor that is subscribed to the topic."""
        return _change({"op": "publish", "topic": self.name, "input": loose("the event", event)})

    def subscribe(self, method: Callable[[E], object]) -> Done:
        """Subscribes an actor: Pawl calls this method, such as `self.on_order`, with each event."""
        return _change({"op": "subscribe", "topic": self.name, **target_of(method).named()})

    def unsubscribe(self, actor: Actor | None = None) -> Done:
        """Ends an actor's subscription. In a method, the default is the current actor."""
        return _change({"op": "unsubscribe", "topic": self.name, "to": _actor_or_self("unsubscribe", actor)})
