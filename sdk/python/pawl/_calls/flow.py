"""Actions, and waits for events."""

import functools
import inspect
from collections.abc import Callable, Iterable
from typing import Any, Generic, Protocol, TypeVar, overload

from .._running.action import Action
from .._running.arguments import split
from .._running.backoff import Backoff, merged
from .._running.context import context, running, within
from .._running.default_policy import Default
from .._running.guard import context_of
from .._running.key_parameter import by_name, caller_of, check_arguments
from .._running.limit import Limit, limit_members
from .._running.losers import note_answer
from .._running.method import UNDO, Answer, decode_answer
from .._running.misuse import misuse
from .._running.placeholder import placeholder
from .._running.readings import REJECTED, report_reading
from .._running.recorded import decode_result
from .._running.run import Run
from .._running.timers import has_timer
from .._running.waiting import Done, Work, block, running_loop, tracked
from .._values import stored_texts
from .._values.data import Codec, at, codec, loose
from .._values.models import Adapter
from .._values.decoders import decoder_of
from .._values.shape import shape_of
from .._values.signature import encode_input, result_type
from .._wire.errors import PawlError, RejectedEvents
from .._wire.marks import SEVERAL, restored
from .._wire.messages import Duration, Message, seconds, text
from .actor import Actor
from .calls import WorkflowRef, request
from .declaration import Declaration, Hint, declared_members_of_action
from .process import link
from .sending import sending
from .target import Target, Undo, described, undo_members

T = TypeVar("T")
R = TypeVar("R")


def undone_id() -> str:
    """In a method that runs as an undo: returns the idempotency key of the action being undone.

    Elsewhere it returns "".
    """
    run = context.get().run
    return str(run.message.get("key", "")) if run else ""


def action_key() -> str:
    """Returns the idempotency key of the running action, which is the same in every attempt of that action.

    An undo function needs it for its own request, such as a refund, because its parameter `key` is the key of the
    original step.
    """
    own = context.get().own
    if not own or own.facts.get("place") == "agent":
        raise misuse(
            "not_in_method",
            "action_key works only in an action or an undo function. In an agent's tool, use pawl.agents.tool_key",
        )
    own.has_read_key = True
    return own.key


TRANSACTION: Any = object()
"""The option with which `transact` marks its action."""

GivenOption = Undo | Limit | Backoff | Declaration | Hint
Option = GivenOption | None


class _TakesKeyByName[*Ts, R](Protocol):
    def __call__(self, *arguments: *Ts, key: str) -> R: ...


AtLeastSix = tuple[object, object, object, object, object, object, *tuple[object, ...]]
"""A type checker cannot follow arguments of any number if options come after them, so it checks up to five."""

type _Code[*Ts, R] = Callable[[*Ts], R] | _TakesKeyByName[*Ts, R]


@overload
def act(
    actor: Actor, name: str, code: Callable[[str], R] | Callable[[], R], /, *options: Option, undo: Undo | None = None, limit: Limit | None = None, returns: object = None
) -> R: ...
@overload
def act(name: str, code: Callable[[str], R] | Callable[[], R], *options: Option, undo: Undo | None = None, limit: Limit | None = None, returns: object = None) -> R: ...
def act(name: Any, code: Any, *options: Any, undo: Undo | None = None, limit: Limit | None = None, returns: object = None) -> Any:
    """Runs `code(key)` as an action: a call to the outside world whose result Pawl records.

    In a method, write `act(self, "charge", lambda key: bank.charge(cents, key))`. `self` ties the action to the actor's
    running method, even from another thread or a shared queue. In a workflow, leave out `self`, and prefer `act_on`. In
    async code, await it; a plain function then runs in a thread.

    If the method or workflow runs again after a crash, it gets the recorded result. But if the process dies before the
    result is recorded, `code` runs again with the same `key`. So pass `key` to your provider as the idempotency key.

    What happens next depends on how `code` ends:

    - It returns: Pawl records the value. If the value is not plain JSON, annotate the function's return type or pass
      `returns`. A value that does not match its type parks the invocation.
    - It raises a `Failure` (a declared error), which says that nothing happened: Pawl records the error, and `act`
      raises it.
    - It raises a programming error, such as a TypeError or a KeyError, and has not used its key: a retry could repeat
      its effect, so Pawl parks the invocation until the next release. A read, or a repeatable action, is retried.
    - It raises anything else: Pawl retries with the same key.

    Pawl does not trust a Failure that follows a lost response, because the earlier attempt may have taken effect. It
    keeps the undo and the key, and `act` raises an error that is not a Failure. See `outcome_unknown`, and
    `holds_for_key` in `Failure`.

    The options are an `undo`, a `backoff`, a `Declaration`, and up to four `Limit`s. Each attempt waits for the limits.

    If the invocation is canceled, async code gets a CancelledError, and plain code should poll `cancelled()`. A value
    that the code still returns is recorded. Otherwise `act` raises a PawlError with the code `canceled`, as do all
    later actions.

    A method's outcome is recorded only after its open actions end, and no further attempt starts once it has returned
    or failed. If the method fails, or you cancel the task that awaits `act`, Pawl stops the running attempt and records
    no value.

    The attempt of an action with an undo or `AT_MOST_ONCE` is not stopped early. It runs until it ends or times out, so
    that the undo cannot overtake it, and its value is recorded for the undo. Long work is stopped: it has a
    `progress_timeout`, or saves progress without a `timeout`.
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
    actor: Actor, name: str, code: Callable[[T, str], R] | Callable[[T], R], input: T, /, *options: Option, undo: Undo | None = None, limit: Limit | None = None, returns: object = None
) -> R: ...
@overload
def act_on(
    name: str, code: Callable[[T, str], R] | Callable[[T], R], input: T, /, *options: Option, undo: Undo | None = None, limit: Limit | None = None, returns: object = None
) -> R: ...
@overload
def act_on[A, B, R](actor: Actor, name: str, code: _Code[A, B, R], a: A, b: B, /, *options: GivenOption, undo: Undo | None = None, limit: Limit | None = None, returns: object = None) -> R: ...
@overload
def act_on[A, B, R](name: str, code: _Code[A, B, R], a: A, b: B, /, *options: GivenOption, undo: Undo | None = None, limit: Limit | None = None, returns: object = None) -> R: ...
@overload
def act_on[A, B, C, R](actor: Actor, name: str, code: _Code[A, B, C, R], a: A, b: B, c: C, /, *options: GivenOption, undo: Undo | None = None, limit: Limit | None = None, returns: object = None) -> R: ...
@overload
def act_on[A, B, C, R](name: str, code: _Code[A, B, C, R], a: A, b: B, c: C, /, *options: GivenOption, undo: Undo | None = None, limit: Limit | None = None, returns: object = None) -> R: ...
@overload
def act_on[A, B, C, D, R](actor: Actor, name: str, code: _Code[A, B, C, D, R], a: A, b: B, c: C, d: D, /, *options: GivenOption, undo: Undo | None = None, limit: Limit | None = None, returns: object = None) -> R: ...
@overload
def act_on[A, B, C, D, R](name: str, code: _Code[A, B, C, D, R], a: A, b: B, c: C, d: D, /, *options: GivenOption, undo: Undo | None = None, limit: Limit | None = None, returns: object = None) -> R: ...
@overload
def act_on[A, B, C, D, E, R](actor: Actor, name: str, code: _Code[A, B, C, D, E, R], a: A, b: B, c: C, d: D, e: E, /, *options: GivenOption, undo: Undo | None = None, limit: Limit | None = None, returns: object = None) -> R: ...
@overload
def act_on[A, B, C, D, E, R](name: str, code: _Code[A, B, C, D, E, R], a: A, b: B, c: C, d: D, e: E, /, *options: GivenOption, undo: Undo | None = None, limit: Limit | None = None, returns: object = None) -> R: ...
@overload
def act_on(actor: Actor, name: str, code: Callable[..., R], /, *six_or_more: *AtLeastSix, undo: Undo | None = None, limit: Limit | None = None, returns: object = None) -> R: ...
@overload
def act_on(name: str, code: Callable[..., R], /, *six_or_more: *AtLeastSix, undo: Undo | None = None, limit: Limit | None = None, returns: object = None) -> R: ...
def act_on(*args: Any, undo: Undo | None = None, limit: Limit | None = None, returns: object = None) -> Any:
    """Runs `code(*arguments, key)` as an action: a call to the outside world whose result Pawl records.

        receipt = await act_on("charge", charge, card, cents, undo(refund))

    A replay of the workflow gets the recorded result, and does not charge again. After a crash or an error, Pawl
    retries `code` with the same `key`, so pass `key` to your provider as the idempotency key. To stop the retries,
    raise a `Failure`. In a method of an actor, pass `self` first. `act` describes the options, errors and cancellation.

    With several arguments, the key goes only to a parameter named `key`, and a missing argument is an error. With one,
    it goes to the next parameter if that has no default or begins with `_`, or else to a parameter named `key` or
    `idempotency_key`. A function need not take it.

    The arguments must be serializable. A workflow matches the recorded action by its name and its arguments. If a
    replay passes different ones, Pawl parks the run instead of returning the wrong result. Each attempt of the action
    gets its own copy of them.
    """
    return act_on_with(args, undo, limit, returns)


def act_on_with(args: tuple[Any, ...], undo: Undo | None, limit: Limit | None, returns: object, transaction: Callable[..., Any] | None = None) -> Any:
    """Is `act_on`. A transaction gives the function that gets the arguments and the key, and runs the code with them."""
    if args and isinstance(args[0], Actor):
        with within(context_of(args[0], "act_on", context.get())):
            return _act_on(args[1:], undo, limit, returns, transaction)
    _check_needs_no_actor()
    return _act_on(args, undo, limit, returns, transaction)


def _check_needs_no_actor() -> None:
    """A shared queue runs the job of one method in the context of another, which would then record the action."""
    run = context.get().run
    if run and not run.is_workflow and run.message["method"] != UNDO:
        advice = "write act(self, name, ...), and likewise for act_on and the methods of a Database"
        raise misuse(
            "bad_method",
            f"an action of {run.name} must name its actor, so that Pawl records it for the right method: {advice}",
        )


def _act_on(args: tuple[Any, ...], undo: Undo | None, limit: Limit | None, returns: object, transaction: Callable[..., Any] | None) -> Any:
    if len(args) < 3 or not callable(args[1]):
        raise TypeError('act_on needs a name, a function and its input: write act_on("charge", charge, order)')
    name, code, arguments, options = args[0], args[1], args[2:], ()
    if len(arguments) > 1:
        arguments, options = split(running("act"), f'the action "{name}"', code, arguments, _is_option, 1 if transaction else 0)
    if not transaction:
        return _act(name, code, arguments, *options, undo=undo, limit=limit, returns=returns)
    if len(arguments) > 1:
        check_arguments(running("act"), f'the transaction "{name}"', code, 1 + len(arguments))
    return _act(name, transaction, arguments, *options, TRANSACTION, returns=returns, typed=functools.partial(code, None))


def _is_option(value: object) -> bool:
    """A function is no data, so it counts as an option: an undo that lacks its `undo(...)`."""
    is_function = inspect.isroutine(value) or isinstance(value, Target) or hasattr(type(value), "__pawl_class__")
    return is_function or isinstance(value, GivenOption)


def _act(name: str, code: Callable[..., Any], input: tuple[object, ...], *options: Option, undo: Undo | None = None, limit: Limit | None = None, returns: object = None, typed: Callable[..., Any] | None = None) -> Any:
    """With `typed`, which has the annotations of the arguments, `code` only passes them on, and takes the key by name."""
    run, what = running("act"), f'the action "{text("the name of an action", name)}"'
    if not callable(code):
        raise TypeError(f"{what} needs a function: write act(self, name, lambda key: ...)")
    caller = by_name if typed else caller_of(run, what, code, len(input))
    if returns is None:
        returns = result_type(code)
    begin: Message = {"op": "act", "name": name}
    if len(input) == 1:
        begin["input"] = encode_input(f"the input of {what}", typed or code, input[0], 0)
        described(begin, input[0])
    elif input:
        begin["input"] = [encode_input(f"argument {i + 1} of {what}", typed or code, v, i) for i, v in enumerate(input)]
        begin["marks"] = {"input": SEVERAL}
        described(begin, list(input))
    policy = _add_options(run, what, begin, options, undo, limit, returns) if options or undo is not None or limit is not None else Default.policy
    begin["backoff"] = policy.members
    if run.loop and not run.is_workflow and has_timer(run.actor.__class__, run.message["method"]):
        begin["stay"] = True
    work = Action(run, begin, code, caller, input, policy, at(f"the result of {what}", codec, returns)).perform()
    return tracked(what, work) if running_loop() else block(work)


def _add_options(run: Run, what: str, begin: Message, options: tuple[Option, ...], undo: Undo | None, limit: Limit | None, returns: object) -> Backoff:
    """Adds the fields for the options of an action to its message, and returns its policy."""
    if any(o is TRANSACTION for o in options):
        begin["transaction"], options = True, tuple(o for o in options if o is not TRANSACTION)
    policies = [o for o in options if isinstance(o, Backoff)]
    limits = [limit_members(o) for o in (*(o for o in options if isinstance(o, Limit)), limit) if o is not None]
    undos = [o for o in (*options, undo) if o is not None and not isinstance(o, (Backoff, Limit, Declaration, Hint))]
    begin |= declared_members_of_action(what, [o for o in options if isinstance(o, (Declaration, Hint))])
    if len(policies) > 1 or len(undos) > 1:
        raise TypeError(f"{what} can have one undo(...) and one backoff(...) at most: remove the second")
    begin |= undo_members(run, next(iter(undos), None), begin, returns)
    members: Message = {"under": limits and limits[0], "also": limits[1:]}
    begin |= {member: value for member, value in members.items() if value}
    return merged(policies[0], Default.policy) if policies else Default.policy


class Question(Done, Generic[T]):
    """An open wait for an event, a timer or a child workflow, as `ask`, `timer` and `delegate` return it.

    Get its value with `wait()`, or with `await aresult()` in async code. To wait for several at once, pass them to
    `any_of` or `all_of`. The object is not the value, so do not test it with `if`.
    """

    def __init__(self, id: Work[str] | None, answer: Codec, what: str = "ask") -> None:
        super().__init__(what, id)
        self._answer = answer

    @property
    def id(self) -> str:
        """The id to pass to `answer`. For example, put it into an approval link, or give it to a webhook."""
        return self._id()

    def __bool__(self) -> bool:
        if run := context.get().run:
            advice = "test its answer, from receive, wait or aresult, or write `is not None`"
            text = f"{run.name} uses a `Question` as a condition, but that object is always true: {advice}"
            run.complain("bad_method", text, cause=stored_texts.question_as_condition(run.name))
        return True

    def wait(self) -> T:
        """Waits for the value and returns it, or raises the error, such as Expired. In async code, use `aresult`.

        A workflow waits on disk. A method blocks its actor meanwhile, so write a workflow for more than a few seconds.
        """
        return block(self.aresult(), "await question.aresult()")

    def aresult(self) -> Work[T]:
        """The async form of `wait`: waits for the value and returns it."""
        run = running("wait")
        if run.is_workflow:
            return tracked("aresult", self._wait_in(run, parts_of("wait", run, [self])))
        return tracked("aresult", request({"op": "await", "inv": self.id}, self._answer))

    def close(self) -> Done:
        """In a workflow: stops waiting for this event, typically after another wait won an `any_of`.

        It then accepts no more events, and waiting for it raises Expired. An event that has already arrived is kept for
        the next wait with the same name. `close` does nothing for a timer, or if your code has already received the
        event. In async code, await it.
        """
        running("close")
        return Done("close", request({"op": "close", "inv": self.id}))

    def reply(self, value: object) -> Done:
        """In a workflow: sends `value` to the caller of `request` whose event this wait received.

        You can reply once. For a batch, every event gets the same reply. In async code, await it.
        """
        running("reply")
        return Done("reply", request({"op": "reply", "inv": self.id, "value": loose("the reply", value)}))

    async def _wait_in(self, run: Run, parts: list[int | str]) -> T:
        return answer_of(run, self, (await run.request({"op": "wait", "all": parts}))["answers"][0]).value


def answer_of(run: Run, question: Question[T], one: Message) -> Answer[T]:
    """Decodes an answer in the `done` of a wait."""
    kind, one = question._answer, restored(one)  # pyright: ignore[reportPrivateUsage]
    if isinstance(question, Delegated) and one.get("guess"):
        return Answer(placeholder(question.run, one, kind), name=one["name"])
    if isinstance(question, Delegated) and question.run.replays and "error" not in one:
        return Answer(decode_result(question.run, kind, one.get("value")), name=one["name"])
    events = [restored(event) for event in one["answers"]] if "answers" in one else [one]
    answers = [decode_answer(kind, event) for event in events]
    if not isinstance(question, Delegated):
        readings = [(e.get("value"), REJECTED if a.error else a.value) for e, a in zip(events, answers)]
        report_reading(run, question.id, kind, readings)
        note_answer(run, question.id)
        if answers[0].error and "error" not in one and run.is_workflow:
            run.link.notify(run, {"op": "reject", "inv": question.id, "text": str(answers[0].error)})
    return _batch_of(events, answers, one["name"]) if "answers" in one else answers[0]


def _batch_of(events: list[Message], answers: list[Answer[Any]], name: str) -> Answer[Any]:
    accepted = [answer.value for answer in answers if not answer.error]
    if error := next((answer.error for answer in answers if answer.error), None):
        rejected = [event.get("value") for event, answer in zip(events, answers) if answer.error]
        return Answer[Any](error=RejectedEvents(str(error), accepted, rejected), name=name)
    return Answer[Any](accepted, name=name)


class Delegated(Question[T]):
    """The wait for a child. A wait names it by its number."""

    def __init__(self, run: Run, number: int, answer: Codec) -> None:
        super().__init__(None, answer)
        self.run, self.number = run, number

    @property
    def id(self) -> str:
        raise PawlError("bad_method", "the result of delegate has no id: wait for it with its wait or aresult, all_of or any_of")


def parts_of(what: str, run: Run, questions: Iterable[object]) -> list[int | str]:
    """Returns the ids of questions and timers, and the numbers of delegates, as a wait lists them."""
    parts: list[int | str] = []
    for q in questions:
        if not isinstance(q, Question):
            raise TypeError(f"{what} needs the results of ask, timer and delegate, but received a {type(q).__name__}")
        if isinstance(q, Delegated) and q.run is not run:
            raise PawlError(
                "tail_misuse",
                f"{what} received a child that another attempt of the workflow created: call delegate "
                "again, and do not keep its result between attempts",
            )
        parts.append(q.number if isinstance(q, Delegated) else q.id)
    return parts


def ask(name: str, answer: type[T] | Adapter[T], subject: object = None, *, within: Duration | None = None, example: T | None = None) -> Question[T]:
    """Starts waiting for an event (signal) with this name and type, and returns a `Question` without blocking.

    Use it instead of `receive` if you need the id, for example for an approval link, or want to pass the wait to
    `any_of`. A person or another system then sends the event with `answer` or `offer`. In async code, await it.

    - answer: the type of the event. `answer` rejects a value that does not decode as this type or fails its validators.
    - subject: data that operators see with the wait, such as the order to approve.
    - within: after this long, waiting raises Expired.
    - example: a sample value, which the web console suggests.
    """
    running("ask")
    m, kind = ask_members(name, answer, subject, within, example)
    return Question(request(m), kind)


def ask_members(name: str, answer: Any, subject: object, within: Duration | None, example: object) -> tuple[Message, Codec]:
    """Returns the request that starts a wait for an event, and the codec of that event."""
    kind: Codec = at("the answer", codec, answer)
    m: Message = {"op": "ask", "name": text("the name of an event", name)}
    if shape := shape_of(answer):
        m["shape"] = shape | {"decoder": decoder_of(answer)} if "$defs" in shape else shape  # a class may validate
    if subject is not None:
        m["input"] = loose("the subject", subject)
        described(m, subject)
    if within is not None:
        m["within"] = max(seconds(within), 1e-6)  # 0 is no limit
    if example is not None:
        m["value"] = at("the example", kind.encode, example)
    return m, kind


@overload
def answer(id: str, value: object, /) -> Done: ...
@overload
def answer(actor: Actor | WorkflowRef[..., Any], name: str, value: object, /) -> Done: ...
def answer(of: str | Actor | WorkflowRef[..., Any], /, *rest: object) -> Done:
    """Sends an event to a run or an actor that is already waiting for it.

    Write `answer(order.ref(id), "approved", True)`, or `answer(question_id, True)`. Only the first answer counts. If
    nothing is waiting yet, it raises an error; to have Pawl buffer an early event, use `offer`.

    In a method or a workflow, call it inside an action. In async code, await it.
    """
    run, _, action, *_ = context.get()
    if run and not action:
        raise misuse(
            "bad_method",
            "answer cannot be used directly in a method or a workflow, because it takes effect at once, even if "
            "that code then fails or is retried: call it inside act",
        )
    value = loose("the answer", rest[0 if isinstance(of, str) else 1])

    async def work() -> None:
        id = of
        if not isinstance(of, str):
            find = {"op": "find", "to": [of.__pawl_type__, of.id], "name": text("the name of an event", rest[0])}
            id = (await link().request(find, run))["value"]
        await link().request({"op": "answer", "inv": text("an id", id), "value": value}, run)

    return Done("answer", sending("answer", work()))
