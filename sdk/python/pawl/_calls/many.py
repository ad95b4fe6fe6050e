"""Answers that come early, and waits for many."""

from collections.abc import Callable, Iterable
from typing import Any, TypeVar, cast, overload

from .._running.context import maybe_running, running
from .._running.method import Answer
from .._running.waiting import Done, Work
from .._values.data import loose
from .._wire.messages import Duration, Message, moment, text
from .actor import Actor
from .calls import After, WorkflowRef, deadline_members, request
from .declaration import Declaration, declared_members
from .flow import Delegated, Question, wait_for
from .process import link
from .sending import sending
from .target import Undo, target_of, undo_members

I = TypeVar("I")
T = TypeVar("T")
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
    """Sends an event, which Pawl stores until a question receives it. That suits a webhook, which may come early, or twice.

    The offers to one actor and name are used in order, each once, by the oldest question that a step waits for. Of
    those with one key the first counts. Offers and keys last 7 days, or while their run is open. In a method, an offer
    is sent with the outcome.

    An offer to a workflow lasts while the run is open. If the run ends without receiving it, operators get a report.
    `or_start=(email,)` starts the run with these arguments in the same commit, unless there is a run. With `unless_ended`,
    a client gets the error `not_found` if the run has ended, unless it has received an offer with this name and key.
    With `or_start` and `next_run`, the offer starts the next run if the present run has ended, or ends without receiving it.
    """
    m = offer_members(actor, name, value, key, or_start, next_run)
    if unless_ended:
        m["unless_ended"] = True
    run = maybe_running("offer")
    (run.link if run else link()).need(
        "replies" if next_run else "events" if unless_ended or or_start is not None else "offers"
    )
    if not run:
        return Done("offer", sending("offer", request(m)))
    run.effect(m | declared_members(run, declared))
    return Done()


def start_members(run: object, arguments: object) -> Message:
    """Returns the members of the start that an offer makes."""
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
    m: Message = {"op": "offer", "to": [actor.__pawl_type__, actor.id], "name": text("the name of an offer", name)}
    m["value"] = loose("the offer", value)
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
    """Makes a tell whose outcome answers the question that it returns. It needs no await.

    It starts after the success of this method, which must end with `on_all`, `on_any` or `on_answer` for all its
    delegates. An error of a delegate is its answer. Within is its deadline. A step has at most 10,000 delegates.

    The undo takes back a success for which the step no longer waits, as after `on_any`, or when the invocation ends
    with an error.

    In a workflow it starts at the next wait of any kind.
    """
    run, target = running("delegate"), target_of(method)
    run.link.need("offers")
    if undo is not None:
        run.link.need("delegate_undo")
    m = {"op": "delegate", "name": text("the name of a delegate", name), **target.members(input)}
    m |= moment(after) | deadline_members(within) | undo_members(run, undo, m, target.method.result_type)
    run.effect(m | declared_members(run, declared))
    run.delegates += 1
    return Delegated(run, run.delegates - 1, target.method.result)


@overload
def on_all(questions: Iterable[Question[T]], method: Callable[[list[Answer[T]]], Work[R]]) -> R: ...
@overload
def on_all(questions: Iterable[Question[T]], method: Callable[[list[Answer[T]]], R]) -> R: ...
@overload
def on_all(questions: Iterable[Question[T]], method: Callable[[list[T]], Work[R]]) -> R: ...
@overload
def on_all(questions: Iterable[Question[T]], method: Callable[[list[T]], R]) -> R: ...
def on_all(questions: Iterable[Question[T]], method: object) -> Any:
    """Ends this method, and begins another with all answers, in the given order: `return on_all(bills, self.billed)`.

    Meanwhile the actor is free, and the invocation is on disk. After a cancel, the method runs when the delegates
    have ended; those that had not finished have the error `canceled`.
    """
    return wait_for("on_all", "all", questions, method)


@overload
def on_any(questions: Iterable[Question[T]], method: Callable[[Answer[T]], Work[R]]) -> R: ...
@overload
def on_any(questions: Iterable[Question[T]], method: Callable[[Answer[T]], R]) -> R: ...
@overload
def on_any(questions: Iterable[Question[T]], method: Callable[[T], Work[R]]) -> R: ...
@overload
def on_any(questions: Iterable[Question[T]], method: Callable[[T], R]) -> R: ...
def on_any(questions: Iterable[Question[T]], method: object) -> Any:
    """Ends this method, and begins another with the first answer, which may be an error. Its name says whose it is.

    The other questions are withdrawn, and the other delegates are cancelled. A delegate that succeeds all the same is
    taken back by its undo, or else reported to operators.
    """
    return wait_for("on_any", "any", questions, method)
