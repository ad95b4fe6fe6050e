"""The waits of a workflow, during which its run may go to disk."""

from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime
from typing import Any, Generic, TypeVar, cast, overload

from .._running.context import maybe_running, running
from .._running.method import Answer
from .._running.misuse import misuse
from .._running.run import Run
from .._running.waiting import Done, Work, block, running_loop, tracked
from .._values.data import codec
from .._values.models import Adapter
from .._wire.errors import PawlException
from .._wire.messages import Duration, Message, moment, text
from .calls import request
from .flow import Question, answer_of, ask_members, parts_of

T = TypeVar("T")


def in_workflow(what: str, instead: str) -> Run:
    run = maybe_running(what)
    if run is None or not run.is_workflow:
        advice = f", because {run.name} would block its actor meanwhile: use {instead}, or" if run else ":"
        text = f"{what} works only in a workflow{advice} declare a function with @pawl.workflow"
        raise misuse("bad_method" if run else "not_in_method", text)
    return run


def _sleep_request(what: str, name: str, when: Duration | datetime) -> Message:
    in_workflow(what, "later(delay, self.method)")
    return {"op": "sleep", "name": text("the name of a sleep", name), **moment(when)}


def sleep(name: str, when: Duration | datetime) -> Any:
    """In a workflow: waits for a duration or until a time, and survives restarts: `await sleep("trial", "3d")`.

    Use it instead of `time.sleep` and `asyncio.sleep`, which start over in each replay. The duration counts from the
    first time that the run reached this line. `name` identifies the step, and operators see it. A plain workflow needs
    no await. If the run is canceled, `sleep` raises a PawlError with the code `canceled`.
    """
    begin = _sleep_request("sleep", name, when)

    async def work() -> None:
        id = await request(begin)
        await running("sleep").request({"op": "wait", "all": [id]})

    return tracked(f'the sleep "{name}"', work()) if running_loop() else block(work())


def timer(name: str, when: Duration | datetime) -> Question[None]:
    """In a workflow: starts a durable timer without waiting for it, so that you can pass it to `any_of` or `all_of`.

    In async code, await `timer` to get the `Question`. To simply wait, use `sleep`.
    """
    return Question(request(_sleep_request("timer", name, when)), codec(type(None)), "timer")


def receive(name: str, answer: type[T] | Adapter[T], *, within: Duration | None = None) -> Work[T]:
    """Waits for the event (signal) with this name, and returns its value: `await receive("paid", bool, within="3d")`.

    `answer` is the type of the event. Clients send the event with `offer`, even before the run reaches this line. If no
    event comes `within` the given time, it raises Expired.

    In a plain workflow it blocks. A type checker cannot see that, so write `ask(name, T).wait()` there.
    """
    running("receive")

    async def work() -> T:
        m, kind = ask_members(name, answer, None, within, None)
        question: Question[T] = Question(request(m | {"waits": True}), kind)
        return await (await question).aresult()

    return tracked(f'receive("{name}")', work()) if running_loop() else cast(Work[T], block(work()))


class Answers(Done, Sequence[Answer[T]]):
    """The result of `all_of`: a sequence with one `Answer` for each wait, in the order in which you passed them."""

    def __init__(self, work: Work[list[Answer[T]]]) -> None:
        super().__init__("all_of", work)

    def _list(self) -> list[Answer[T]]:
        answers: list[Answer[T]] = self._awaited("all_of")
        return answers

    @overload
    def __getitem__(self, index: int) -> Answer[T]: ...
    @overload
    def __getitem__(self, index: slice) -> Sequence[Answer[T]]: ...
    def __getitem__(self, index: int | slice) -> Answer[T] | Sequence[Answer[T]]:
        return self._list()[index]

    def __len__(self) -> int:
        return len(self._list())

    def __iter__(self) -> Iterator[Answer[T]]:
        return iter(self._list())


class First(Done, Generic[T]):
    """The result of `any_of`: which wait finished first, and its value or error."""

    def __init__(self, work: Work[tuple[Question[T], Answer[T]]]) -> None:
        super().__init__("any_of", work)

    @property
    def question(self) -> Question[T]:
        """The wait for an event, the timer or the child that finished first: `if first.question is paid`."""
        question: Question[T] = self._awaited("any_of")[0]
        return question

    @property
    def name(self) -> str:
        """The name of the wait that finished first."""
        return self._answer().name

    @property
    def value(self) -> T:
        """The value of the wait that finished first.

        If that wait ended with an error, reading `value` raises the error.
        """
        return self._answer().value

    @property
    def error(self) -> PawlException | None:
        """The error of the wait that finished first, or None."""
        return self._answer().error

    def _answer(self) -> Answer[T]:
        answer: Answer[T] = self._awaited("any_of")[1]
        return answer


@overload
def all_of(questions: Iterable[Question[T]]) -> Answers[T]: ...
@overload
def all_of(questions: Iterable[Question[Any]]) -> Answers[Any]: ...
def all_of(questions: Iterable[Question[Any]]) -> Answers[Any]:
    """In a workflow: waits until all these events, timers and children are done, and returns an `Answer` for each.

    Pass results of `ask`, `timer` and `delegate`. A failed child does not raise here: its `Answer` holds the error. If
    the run is canceled, `all_of` raises the error `canceled` once the children have ended. In async code, await it.
    """
    run, listed = in_workflow("all_of", "the wait of each Question"), list(questions)
    m = {"op": "wait", "all": parts_of("all_of", run, listed)}

    async def work() -> list[Answer[Any]]:
        answers = (await run.request(m))["answers"] if listed else ()
        return [answer_of(run, q, one) for q, one in zip(listed, answers)]

    return Answers(work())


@overload
def any_of(questions: Iterable[Question[T]]) -> First[T]: ...
@overload
def any_of(questions: Iterable[Question[Any]]) -> First[Any]: ...
def any_of(questions: Iterable[Question[Any]]) -> First[Any]:
    """In a workflow: waits for the first of these events, timers and children, and returns it as a `First`.

    Pass results of `ask`, `timer` and `delegate`. The first outcome may be an error. Pawl records which one won, so
    every replay agrees. In async code, await it.

    Pawl cancels the other children, and waits until they have ended. The other waits for events and the
    other timers stay open, so you can wait for them again, or `close` them.
    """
    run, listed = in_workflow("any_of", "ask(...).wait() with a timeout"), list(questions)
    if not listed:
        raise misuse(
            "bad_method",
            "any_of received an empty list, so its wait would never end: pass at least one result of ask, timer or "
            "delegate",
        )
    m = {"op": "wait", "any": parts_of("any_of", run, listed)}

    async def work() -> tuple[Question[Any], Answer[Any]]:
        done = await run.request(m)
        first = listed[int(done["first"])]
        return first, answer_of(run, first, done["answers"][0])

    return First(work())
