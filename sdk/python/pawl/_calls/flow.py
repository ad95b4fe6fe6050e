"""Flows from top to bottom: actions and questions."""

import functools
from collections.abc import Callable, Iterable
from typing import Any, Generic, TypeVar, overload

from .._running.action import Action
from .._running.backoff import Backoff, merged
from .._running.context import context, running, within
from .._running.edition import Edition, Rules
from .._running.guard import context_of
from .._running.key_parameter import check_key_parameter
from .._running.limit import Limit, limit_members
from .._running.losers import note_answer
from .._running.method import UNDO, Answer, decode_answer
from .._running.misuse import misuse
from .._running.placeholder import placeholder
from .._running.readings import REJECTED, report_reading
from .._running.recorded import decode_result
from .._running.run import Run
from .._running.timers import has_timer
from .._running.try_input import TryInput
from .._running.waiting import Done, Work, block, running_loop, tracked
from .._values.data import Codec, at, codec, loose
from .._values.models import Adapter
from .._values.decoders import decoder_of
from .._values.shape import shape_of
from .._values.signature import encode_input, result_type
from .._wire.errors import PawlError, RejectedEvents
from .._wire.marks import restored
from .._wire.messages import Duration, Message, seconds, text
from .actor import Actor
from .calls import WorkflowRef, request
from .declaration import Declaration, Hint, declared_members_of_action
from .process import link
from .sending import sending
from .target import Undo, described, target_of, undo_members

T = TypeVar("T")
R = TypeVar("R")


def undone_id() -> str:
    """In a method that runs as an undo: returns the key of the action that it takes back. Otherwise ""."""
    run = context.get().run
    return str(run.message.get("key", "")) if run else ""


def action_key() -> str:
    """Returns the idempotency key of the running action. In an undo function it is the undo's own key, which a refund needs."""
    own = context.get().own
    if not own or own.facts.get("place") == "agent":
        raise misuse("not_in_method", "action_key works only in an action or an undo function. A tool has tool_key")
    return own.key


TRANSACTION: Any = object()
"""The option with which `transact` marks its action."""

Option = Undo | Limit | Backoff | Declaration | Hint | None


@overload
def act(
    actor: Actor, name: str, code: Callable[[str], R], /, *options: Option, undo: Undo | None = None, limit: Limit | None = None, returns: object = None
) -> R: ...
@overload
def act(name: str, code: Callable[[str], R], *options: Option, undo: Undo | None = None, limit: Limit | None = None, returns: object = None) -> R: ...
def act(name: Any, code: Any, *options: Any, undo: Undo | None = None, limit: Limit | None = None, returns: object = None) -> Any:
    """Does something outside of Pawl, and records the result: a later attempt of the method gets that result instead.

    If the process dies in between, the code runs again with the same key. In an async method act is awaited, and a plain
    function runs in a thread. A result that is not plain JSON needs a type: the annotation of the code, or `returns`.

    A Failure is a refusal: it says that nothing has happened, and is recorded and raised. After an error of the network
    or Retry, the code runs again. It also does after any other exception. Without a patient policy, the tenth of those parks the invocation.
    The options are an undo, a `backoff`, a `Declaration`, and up to four limits, for which each try waits.

    After a try that may have happened, a Failure keeps the undo and the key, and act raises an error of
    another class: see `outcome_unknown`, and `holds_for_key` of Failure. A result that does not fit its type parks the invocation.

    A cancel raises CancelledError in async code; plain code asks `cancelled()`. A value that the code still returns
    is recorded. Otherwise act raises a PawlError with the code `canceled`, as all later actions do.

    A step ends after its open actions. Once the method has returned or failed, no further try begins. After a failure,
    or if the task that awaits act is cancelled, the running try is stopped in the same way, and records no value.

    In edition 3 a try with an undo and a `timeout`, and without a `progress_timeout`, runs to its answer instead, so that
    the undo cannot overtake it. So does such a try that is `AT_MOST_ONCE`. Its value is recorded for the undo.

    The first argument, `self`, ties the action to the method that holds this actor, also on another thread or behind a
    shared queue. A workflow has none.
    """
    if not isinstance(name, Actor):
        _check_needs_no_actor()
        return _act(name, code, (), *options, undo=undo, limit=limit, returns=returns)
    actor, name = name, code  # the bound form has one more argument in front
    code, *rest = options or (None,)
    with within(context_of(actor, "act", context.get())):
        return _act(name, code, (), *rest, undo=undo, limit=limit, returns=returns)


@overload
def act_on(
    actor: Actor, name: str, code: Callable[[T, str], R], input: T, /, *options: Option, undo: Undo | None = None, limit: Limit | None = None, returns: object = None
) -> R: ...
@overload
def act_on(
    name: str, code: Callable[[T, str], R], input: T, /, *options: Option, undo: Undo | None = None, limit: Limit | None = None, returns: object = None
) -> R: ...
def act_on(*args: Any, undo: Undo | None = None, limit: Limit | None = None, returns: object = None) -> Any:
    """Is `act` with an input, which must be data: `act_on("charge", charge, order)` runs `charge(order, key)`.

    A workflow finds the record of the action by its name and its input, so a replay never gets the result for another
    input. If the input differs from the recorded one, the run is parked. In edition 3 each try gets its own copy of the input.
    """
    if args and isinstance(args[0], Actor):
        with within(context_of(args[0], "act_on", context.get())):
            return _act_on(args[1:], undo, limit, returns)
    _check_needs_no_actor()
    return _act_on(args, undo, limit, returns)


def _check_needs_no_actor() -> None:
    """A shared queue runs the job of one method in the context of another, which would then record the action."""
    run = context.get().run
    if Rules.MISUSE_IS_ERROR.holds() and run and not run.is_workflow and run.message["method"] != UNDO:
        advice = "write act(self, name, ...), and likewise for act_on and the methods of a Database"
        raise misuse("bad_method", f"an action of {run.name} must name its actor: {advice}")


def _act_on(args: tuple[Any, ...], undo: Undo | None, limit: Limit | None, returns: object) -> Any:
    if len(args) < 3 or not callable(args[1]):
        raise TypeError('act_on needs a name, a function and its input: write act_on("charge", charge, order)')
    return _act(args[0], args[1], args[2:3], *args[3:], undo=undo, limit=limit, returns=returns)


def _act(name: str, code: Callable[..., Any], input: tuple[object, ...], *options: Option, undo: Undo | None = None, limit: Limit | None = None, returns: object = None) -> Any:
    run, what = running("act"), f'the action "{text("the name of an action", name)}"'
    if not callable(code):
        raise TypeError(f"{what} needs a function: write act(self, name, lambda key: ...)")
    check_key_parameter(run, what, code, len(input))
    if returns is None:
        returns = result_type(code)
    begin: Message = {"op": "act", "name": name}
    each_try = None
    if input:
        run.link.need("replay")
        encode = functools.partial(encode_input, f"the input of {what}", code)
        begin["input"] = encode(input[0])
        described(begin, input[0])
        each_try = TryInput(what, input[0], encode, begin["input"])
    policy = _add_options(run, what, begin, options, undo, limit, returns) if options or undo is not None or limit is not None else Edition.policy
    if policy and policy.members:
        begin["backoff"] = policy.members
        if "patient" in policy.members or "key_life" in policy.members:
            run.link.need("patience")
    if run.loop and not run.is_workflow and has_timer(run.actor.__class__, run.message["method"]):
        begin["stay"] = True
    work = Action(run, begin, code, each_try, policy, at(f"the result of {what}", codec, returns)).perform()
    return tracked(what, work) if running_loop() else block(work)


def _add_options(run: Run, what: str, begin: Message, options: tuple[Option, ...], undo: Undo | None, limit: Limit | None, returns: object) -> Backoff | None:
    """Adds the members for the options of an action to its message, and returns its policy."""
    if any(o is TRANSACTION for o in options):
        begin["transaction"], options = True, tuple(o for o in options if o is not TRANSACTION)
    policies = [o for o in options if isinstance(o, Backoff)]
    limits = [limit_members(o) for o in (*(o for o in options if isinstance(o, Limit)), limit) if o is not None]
    undos = [o for o in (*options, undo) if o is not None and not isinstance(o, (Backoff, Limit, Declaration, Hint))]
    begin |= declared_members_of_action(run, what, [o for o in options if isinstance(o, (Declaration, Hint))])
    if len(policies) > 1 or len(undos) > 1:
        raise TypeError(f"{what} can have one undo(...) and one backoff(...)")
    begin |= undo_members(run, next(iter(undos), None), begin, returns)
    policy = merged(policies[0], Edition.policy) if policies else Edition.policy
    members: Message = {"under": limits and limits[0], "also": limits[1:]}
    begin |= {member: value for member, value in members.items() if value}
    if policy or len(limits) > 1 or any("cost" in m or "rate_each" in m for m in limits):
        run.link.need("retries")
    return policy


class Question(Done, Generic[T]):
    """An open question, whose answer is a T."""

    def __init__(self, id: Work[str] | None, answer: Codec, what: str = "ask") -> None:
        super().__init__(what, id)
        self._answer = answer

    @property
    def id(self) -> str:
        """Identifies the question for `answer`, in a link or for a webhook."""
        return self._id()

    def __bool__(self) -> bool:
        if run := context.get().run:
            advice = "test its answer, from receive, wait or aresult, or write `is not None`"
            run.complain("bad_method", f"{run.name} tests a question, which is true whatever its answer: {advice}")
        return True

    def wait(self) -> T:
        """Waits for the answer. A workflow waits on disk. A method holds its actor, so beyond seconds use `on_answer`."""
        return block(self.aresult(), "await question.aresult()")

    def aresult(self) -> Work[T]:
        """Is `wait` for async code."""
        run = running("wait")
        if run.is_workflow:
            return tracked("aresult", self._wait_in(run, parts_of("wait", run, [self])))
        return tracked("aresult", request({"op": "await", "inv": self.id}, self._answer))

    def close(self) -> Done:
        """In a workflow: ends a question that has lost an `any_of`. On an event loop, await it.

        The question takes no more answers, and a wait for it raises Expired. An answer that has come already waits for the
        next question with the name. It does nothing for a timer, or once the code has received the answer.
        """
        running("close").link.need("events")
        return Done("close", request({"op": "close", "inv": self.id}))

    def reply(self, value: object) -> Done:
        """In a workflow: replies, once, to the event that the code has received, or to each event of its batch.

        The sender of a `request` gets the value. On an event loop, await it.
        """
        running("reply").link.need("replies")
        return Done("reply", request({"op": "reply", "inv": self.id, "value": loose("the reply", value)}))

    async def _wait_in(self, run: Run, parts: list[int | str]) -> T:
        return answer_of(run, self, (await run.request({"op": "wait", "all": parts}))["answers"][0]).value


def answer_of(run: Run, question: Question[T], one: Message) -> Answer[T]:
    """Decodes an answer in the `done` of a wait."""
    kind, one = question._answer, restored(one)  # pyright: ignore[reportPrivateUsage]
    if isinstance(question, Delegated) and one.get("guess"):
        return Answer(placeholder(question.run, one, kind), name=one["name"])
    if isinstance(question, Delegated) and question.run.checks_replay and "error" not in one:
        return Answer(decode_result(question.run, kind, one.get("value")), name=one["name"])
    events = [restored(event) for event in one["answers"]] if "answers" in one else [one]
    answers = [decode_answer(kind, event) for event in events]
    if not isinstance(question, Delegated):
        readings = [(e.get("value"), REJECTED if a.error else a.value) for e, a in zip(events, answers)]
        report_reading(run, question.id, kind, readings)
        note_answer(run, question.id)
        if answers[0].error and "error" not in one and run.is_workflow and run.link.can("requests"):
            run.link.notify(run, {"op": "reject", "inv": question.id, "text": str(answers[0].error)})
    return _batch_of(events, answers, one["name"]) if "answers" in one else answers[0]


def _batch_of(events: list[Message], answers: list[Answer[Any]], name: str) -> Answer[Any]:
    accepted = [answer.value for answer in answers if not answer.error]
    if error := next((answer.error for answer in answers if answer.error), None):
        rejected = [event.get("value") for event, answer in zip(events, answers) if answer.error]
        return Answer[Any](error=RejectedEvents(str(error), accepted, rejected), name=name)
    return Answer[Any](accepted, name=name)


class Delegated(Question[T]):
    """The question that a delegate answers. The end of its run names it by its number."""

    def __init__(self, run: Run, number: int, answer: Codec) -> None:
        super().__init__(None, answer)
        self.run, self.number = run, number

    @property
    def id(self) -> str:
        if self.run.is_workflow:
            raise PawlError("bad_method", "a delegate has no id: wait for it with its wait or aresult, all_of or any_of")
        raise PawlError("bad_method", "a delegate starts when the method ends: wait for it with on_all, on_any or on_answer")


def parts_of(what: str, run: Run, questions: Iterable[object]) -> list[int | str]:
    """Returns the ids of questions and timers, and the numbers of delegates, as a wait lists them."""
    parts: list[int | str] = []
    for q in questions:
        if not isinstance(q, Question):
            makers = "ask, timer and delegate" if run.is_workflow else "ask and delegate"
            raise TypeError(f"{what} needs the results of {makers}, and has a {type(q).__name__}")
        if isinstance(q, Delegated) and q.run is not run:
            raise PawlError("tail_misuse", f"{what} has a delegate of another attempt")
        parts.append(q.number if isinstance(q, Delegated) else q.id)
    return parts


def wait_for(what: str, member: str, questions: Iterable[object], method: object) -> Any:
    """Ends the method with a wait for all or any of some questions and delegates."""
    run = running(what)
    run.link.need("offers")
    parts = parts_of(what, run, questions)
    return run.tail({"tail": target_of(method).named(), member: parts})


def ask(name: str, answer: type[T] | Adapter[T], subject: object = None, *, within: Duration | None = None, example: T | None = None) -> Question[T]:
    """Asks a person or another system for an answer of a type. The subject is shown with the question.

    An answer that does not fit the type, or that a validator of it rejects, is refused. The console offers the example as an answer.
    """
    running("ask")
    m, kind = ask_members(name, answer, subject, within, example)
    return Question(request(m), kind)


def ask_members(name: str, answer: Any, subject: object, within: Duration | None, example: object) -> tuple[Message, Codec]:
    """Returns the request that asks a question, and the codec of its answer."""
    kind: Codec = at("the answer", codec, answer)
    m: Message = {"op": "ask", "name": text("the name of a question", name)}
    if shape := shape_of(answer):
        m["shape"] = shape | {"decoder": decoder_of(answer)} if "$defs" in shape else shape  # a class may validate
    if subject is not None:
        m["input"] = loose("the subject", subject)
        described(m, subject)
    if within is not None:
        m["within"] = max(seconds(within), 1e-6)  # an older engine takes 0 for no limit
    if example is not None:
        m["value"] = at("the example", kind.encode, example)
    return m, kind


@overload
def on_answer(question: Question[T], method: Callable[[Answer[T]], Work[R]]) -> R: ...
@overload
def on_answer(question: Question[T], method: Callable[[Answer[T]], R]) -> R: ...
@overload
def on_answer(question: Question[T], method: Callable[[T], Work[R]]) -> R: ...
@overload
def on_answer(question: Question[T], method: Callable[[T], R]) -> R: ...
def on_answer(question: Question[T], method: object) -> Any:
    """Ends this method, and begins another with the answer. The actor is free meanwhile: `return on_answer(q, self.decided)`.

    A parameter of the type `Answer[T]` also gets the error, such as an expiry. One of the type T gets the value, and
    an error fails the step.
    """
    if isinstance(question, Delegated):
        return wait_for("on_answer", "any", [question], method)
    return running("on_answer").tail({"tail": target_of(method).named(), "inv": question.id})


@overload
def answer(id: str, value: object, /) -> Done: ...
@overload
def answer(actor: Actor | WorkflowRef[..., Any], name: str, value: object, /) -> Done: ...
def answer(of: str | Actor | WorkflowRef[..., Any], /, *rest: object) -> Done:
    """Answers a question: by its id, or by its actor and name. The first answer counts."""
    run, _, action, *_ = context.get()
    if run and not action:
        raise misuse("bad_method", "an answer counts at once, whatever becomes of the method: give it inside act")
    value = loose("the answer", rest[0 if isinstance(of, str) else 1])

    async def work() -> None:
        id = of
        if not isinstance(of, str):
            find = {"op": "find", "to": [of.__pawl_type__, of.id], "name": text("the name of a question", rest[0])}
            id = (await link().request(find, run))["value"]
        await link().request({"op": "answer", "inv": text("an id", id), "value": value}, run)

    return Done("answer", sending("answer", work()))
