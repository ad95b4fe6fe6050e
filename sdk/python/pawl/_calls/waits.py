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
from .._wire.errors import Failure
from .._wire.messages import Duration, Message, moment, text
from .calls import request
from .flow import Question, answer_of, ask_members, parts_of

T = TypeVar("T")


def _in_workflow(what: str, instead: str) -> Run:
    run = maybe_running(what)
    if run is None or not run.is_workflow:
        advice = f", since {run.name} would hold its actor meanwhile: use {instead}, or" if run else ":"
        text = f"{what} works only in a workflow{advice} declare a function with @pawl.workflow"
        raise misuse("bad_method" if run else "not_in_method", text)
    return run


def _sleep_request(what: str, name: str, when: Duration | datetime) -> Message:
    _in_workflow(what, "later(delay, self.method)")
    return {"op": "sleep", "name": text("the name of a sleep", name), **moment(when)}


def sleep(name: str, when: Duration | datetime) -> Any:
    """Lets a workflow wait for a duration, or until a time: `await sleep("trial", "3d")`. A plain workflow needs no await.

    The duration counts from the first time that the run came here. Operators see the name. After a cancel, sleep raises
    a PawlError with the code `canceled`.
    """
    begin = _sleep_request("sleep", name, when)

    async def work() -> None:
        id = await request(begin)
        await running("sleep").request({"op": "wait", "all": [id]})

    return tracked(f'the sleep "{name}"', work()) if running_loop() else block(work())


def timer(name: str, when: Duration | datetime) -> Question[None]:
    """Begins a `sleep`, and returns it for `any_of` or `all_of` without waiting. On an event loop, await it as `ask`."""
    return Question(request(_sleep_request("timer", name, when)), codec(type(None)), "timer")


def receive(name: str, answer: type[T] | Adapter[T], *, within: Duration | None = None) -> Work[T]:
    """Asks a question and waits for its answer, such as an `offer` with this name. After `within` it raises Expired.

    In plain code it blocks, and returns the answer. There a type checker needs the long form, `ask(name, T).wait()`.
    """
    running("receive")

    async def work() -> T:
        m, kind = ask_members(name, answer, None, within, None)
        question: Question[T] = Question(request(m | {"waits": True}), kind)
        return await (await question).aresult()

    return tracked(f'receive("{name}")', work()) if running_loop() else cast(Work[T], block(work()))


class Answers(Done, Sequence[Answer[T]]):
    """The result of `all_of`: an Answer for each question, in their order."""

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
    """The result of `any_of`: the answer that came first, with its question."""

    def __init__(self, work: Work[tuple[Question[T], Answer[T]]]) -> None:
        super().__init__("any_of", work)

    @property
    def question(self) -> Question[T]:
        """The question, timer or delegate that was first: `if first.question is paid`."""
        question: Question[T] = self._awaited("any_of")[0]
        return question

    @property
    def name(self) -> str:
        """The name of that question."""
        return self._answer().name

    @property
    def value(self) -> T:
        """Returns the answer, or raises the error."""
        return self._answer().value

    @property
    def error(self) -> Failure | None:
        return self._answer().error

    def _answer(self) -> Answer[T]:
        answer: Answer[T] = self._awaited("any_of")[1]
        return answer


@overload
def all_of(questions: Iterable[Question[T]]) -> Answers[T]: ...
@overload
def all_of(questions: Iterable[Question[Any]]) -> Answers[Any]: ...
def all_of(questions: Iterable[Question[Any]]) -> Answers[Any]:
    """Lets a workflow wait until all the questions, timers and delegates have their answers, each a value or an error.

    After a cancel it raises the error `canceled`, when the delegates have ended.
    """
    run, listed = _in_workflow("all_of", "on_all"), list(questions)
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
    """Lets a workflow wait for the first answer, which may be an error. Which one was first is recorded.

    The other delegates are cancelled, and in edition 3 the wait lasts until they have ended.
    The other questions and timers stay open, and can be waited for again.
    """
    run, listed = _in_workflow("any_of", "on_any"), list(questions)
    if not listed:
        raise misuse("bad_method", "any_of has no question, so its wait would never end")
    m = {"op": "wait", "any": parts_of("any_of", run, listed)}

    async def work() -> tuple[Question[Any], Answer[Any]]:
        done = await run.request(m)
        first = listed[int(done["first"])]
        return first, answer_of(run, first, done["answers"][0])

    return First(work())
