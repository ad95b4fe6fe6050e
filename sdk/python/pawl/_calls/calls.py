from collections.abc import Callable, Mapping
from datetime import datetime
from typing import Any, Generic, Literal, NamedTuple, ParamSpec, TypeVar, get_args, overload

from .._running.callers import caller, may_await_result
from .._running.context import context, hooked, maybe_running, replay_here, running, with_labels
from .._running.placeholder import placeholder
from .._running.recorded import decode_result
from .._running.waiting import Done, Pending, Work, block, running_loop, tracked
from .._values.data import Codec, at, codec
from .._values.models import Adapter
from .._wire.errors import PawlError
from .._wire.messages import Duration, Message, moment, seconds, text
from .declaration import Declaration, declared_members
from .in_transaction import refuse_in_transaction
from .process import link
from .sending import sending
from .target import Target, Undo, target_of, undo_members

I = TypeVar("I")
R = TypeVar("R")
P = ParamSpec("P")


_READS = ("call", "select", "count", "read_log", "status", "operate")  # the engine refuses those that change something


async def request(m: Message, result: Codec | None = None, answer: Message | None = None) -> Any:
    """Makes a request, from a method or from outside, and returns its value. `answer` gets all fields of the answer."""
    run = maybe_running(m["op"], only_reads=m["op"] in _READS)
    if action := context.get().action:
        m = m | {"op": "read", "inner": m["op"], "action": action}
    reply = await (run.link if run else link()).request(m, run)
    if answer is not None:
        answer.update(reply)
    if run and reply.get("guess"):
        return placeholder(run, reply, result)
    return decode_result(None if action else run, result, reply.get("value")) if result else reply.get("value")


async def _call(target: Target, m: Message) -> Any:
    m["op"] = "call"
    if not hasattr(target.method.function, "__pawl_read_only__"):
        refuse_in_transaction("call")
    with hooked("call", target.to, target.name):
        return await request(m, target.method.result)


def _call_here(target: Target, m: Message, name: str = "") -> Any:
    """Makes a call that is awaited in async code. In plain code it blocks, unless its method is async."""
    if target.method.is_async or (running_loop() and may_await_result(caller())):
        return tracked(f"its call of {target.method.name}", _call(target, m))
    method = f"{target.to[0]}.ref(id)" + ("" if target.method.is_workflow else f".{target.name}")
    return block(_call(target, m), f"await pawl.once({name}, {method}, input)" if name else f"await {method}(input)")


class Remote(Target):
    """A method of a reference."""

    __slots__ = ()

    def __call__(self, *args: Any, **kwargs: Any) -> Any:
        return _call_here(self, self.members(args, kwargs))


class WorkflowRef(Remote, Generic[P, R]):
    """A reference to the run of a workflow with a given id, as `order.ref("17")` returns it.

    Call it to start the run, unless it exists, and to wait for its result. You can also pass it to `start`, `tell`,
    `delegate`, `schedule`, `undo` and `outbox` in place of a method, and to `offer`, `answer` and `cancel` in place of
    an actor.
    """

    __slots__ = ()

    @property
    def __pawl_type__(self) -> str:
        return self.to[0]

    @property
    def id(self) -> str:
        return self.to[1]

    def __call__(self, *args: P.args, **kwargs: P.kwargs) -> R:
        result: R = super().__call__(*args, **kwargs)
        return result

    def __repr__(self) -> str:
        return f"{self.to[0]}.ref({self.id!r})"


def deadline_members(within: Duration | None) -> Message:
    if within is None:
        return {}
    return {"within": max(seconds(within), 1e-6)}  # 0 is no deadline


async def stop(ids: list[str], reason: str, **members: str) -> None:
    await request({"op": "stop", "invs": ids, **members} | ({} if reason == "" else {"reason": text("a reason", reason)}))


def _once(name: str | None, target: Target, m: Message, undo: Undo | None, declared: Declaration | None) -> Message:
    run = running("once", ": elsewhere use start(method, input, key=...)")
    options = undo_members(run, undo, m, target.method.result_type) | declared_members(declared)
    if name is None:  # the engine names the call
        return options
    return {"name": text("the name of a call made once", name), **options}


@overload
def call(method: Callable[[], Work[R]], /, *, once: str | None = None, undo: Undo | None = None, within: Duration | None = None, declared: Declaration | None = None) -> Work[R]: ...
@overload
def call(method: Callable[[], R], /, *, once: str | None = None, undo: Undo | None = None, within: Duration | None = None, declared: Declaration | None = None) -> Work[R]: ...
@overload
def call(method: Callable[[I], Work[R]], input: I, /, *, once: str | None = None, undo: Undo | None = None, within: Duration | None = None, declared: Declaration | None = None) -> Work[R]: ...
@overload
def call(method: Callable[[I], R], input: I, /, *, once: str | None = None, undo: Undo | None = None, within: Duration | None = None, declared: Declaration | None = None) -> Work[R]: ...
def call(method: Any, /, *input: Any, once: str | None = None, undo: Undo | None = None, within: Duration | None = None, declared: Declaration | None = None) -> Any:
    """Calls a method or a workflow from async code, and returns its result: `await call(stock.reserve, 2)`.

    It does the same as `await stock.reserve(2)`, which a type checker accepts only if the method is async. It also
    takes options:

    - once: names the call, so that a retry of the calling method finds its record by that name. See `once`.
    - undo: the compensation to run if the calling invocation later fails. See `undo`.
    - within: a deadline, after which Pawl cancels the call.
    - declared: says whether the call may be repeated, by a retry of a method or a rewound run. See `Declaration`.
    """
    target = target_of(method)
    m = target.members(input)
    options = _once(once, target, m, undo, declared) if once is not None or undo or declared else {}
    return tracked(f"its call of {target.method.name}", _call(target, m | options | deadline_members(within)))


@overload
def once(name: str | None, method: Callable[[], R], /, *, undo: Undo | None = None, declared: Declaration | None = None) -> R: ...
@overload
def once(name: str | None, method: Callable[[I], R], input: I, /, undo: Undo | None = None, *, declared: Declaration | None = None) -> R: ...
def once(name: str | None, method: Any, input: Any = ..., /, undo: Undo | None = None, *, declared: Declaration | None = None) -> Any:
    """Calls a method, and gives that call a name: `once("reserve", stock.reserve, 2)`.

    Pawl records each call of a method or a workflow. A retry of a method finds the record of this one by `name`, and
    not by its actor, method and input. A named call is not made again even if it changed nothing that Pawl can see.

    With the name None it is an ordinary call, to which plain code can so give an undo or a declaration.
    """
    target = target_of(method)
    m = target.members(() if input is ... else (input,))
    return _call_here(target, m | _once(name, target, m, undo, declared), repr(name))


@overload
def tail(method: Callable[P, Work[R]], /, *args: P.args, **kwargs: P.kwargs) -> R: ...
@overload
def tail(method: Callable[P, R], /, *args: P.args, **kwargs: P.kwargs) -> R: ...
def tail(method: Any, /, *args: Any, **kwargs: Any) -> Any:
    """Ends this method and continues with another one, atomically (a tail call): `return tail(to.deposit, 5)`.

    No crash can separate the end of this method from the start of the next. You must return the value of `tail`;
    otherwise the method fails with the error `tail_misuse`.

    In a workflow, `return tail(billing, next_month)` continues as a new run with the same id. Use that in a long loop,
    to keep replays short.
    """
    run = running("tail")
    if getattr(method, "__pawl_class__", None) is type(run.actor):
        method = method.ref(run.actor.id)
    return run.tail({"tail": target_of(method).members(args, kwargs)})


@overload
def tell(method: Callable[P, object], /, *args: P.args, **kwargs: P.kwargs) -> None: ...
@overload
def tell(declared: Declaration, method: Callable[P, object], /, *args: P.args, **kwargs: P.kwargs) -> None: ...
def tell(method: Any, /, *args: Any, **kwargs: Any) -> None:
    """Asks for a method to run, without waiting for it: `tell(mailer.send, text)`.

    Pawl records the tell together with the success of the calling method, and then runs it exactly once. If the calling
    method fails, nothing is sent. In a workflow, the tell is a step and is sent at once. Outside of methods and
    workflows, use `start`.

    A workflow can put a `Declaration` first: `tell(KEEP_STEP, mailer.send, text)`.
    """
    run = running("tell", ": elsewhere use start(method, input)")
    options: Message = {}
    if isinstance(method, Declaration):
        options, method, args = declared_members(method), args[0], args[1:]
    run.effect({"op": "tell", **target_of(method).members(args, kwargs), **options})


def later(when: Duration | datetime, method: Callable[P, object], /, *args: P.args, **kwargs: P.kwargs) -> None:
    """Like `tell`, but runs the method after a delay or at a given time: `later("15m", self.expire)`.

    The timer is stored on disk, so it survives every restart. Outside of methods and workflows, use `start` with
    `after`.
    """
    if when is None:  # pyright: ignore[reportUnnecessaryComparison]
        raise TypeError("later needs a delay or a datetime, but received None")
    run = running("later", ": elsewhere use start(method, input, after=...)")
    run.effect({"op": "tell", **target_of(method).members(args, kwargs), **moment(when)})


class Status(NamedTuple):
    """The current status of an invocation, as `Invocation.status` returns it."""

    status: str
    """One of scheduled, queued, running, waiting, retrying, parked, failed, done and canceled."""
    why: str
    """Says what the invocation is waiting for, or with which error it ended."""
    actor: str
    """The actor of its current or last step, as `Type/id`."""
    method: str
    step: int
    attempts: int
    deadline: datetime | None
    answered: int = 0
    """While it waits for several events or children: how many of the `total` are complete."""
    total: int = 0


async def _status(id: str, **members: str) -> Status:
    m = await request({"op": "status", "inv": id, **members})
    deadline = codec(datetime).decode(m["deadline"]) if "deadline" in m else None
    progress = m.get("progress", {})
    return Status(m["status"], m.get("why", ""), f"{m['type']}/{m['actor']}", m["method"], m["step"], m["attempts"], deadline, progress.get("answered", 0), progress.get("total", 0))


class Invocation(Done, Generic[R]):
    """A handle for work that Pawl has recorded, as `start` and `attach` return it.

    Use it to wait for the result, to read the status, or to cancel the work. Any process can get a handle by passing
    `id` to `attach`.

    The handle from a client's `start` is bound to the run that this start created or found. If a later run reuses the
    workflow id, the handle raises the error `not_found`.
    """

    def __init__(self, id: Work[str] | Pending | str, result: Codec, what: str = "start") -> None:
        super().__init__(what, None if isinstance(id, str) else id)
        self._value, self._result = self._value or id, result
        self._start: Message | None = None  # the request with which a workflow has started the invocation
        self._answer: Message = {}  # to the start
        self._undecided = False  # a method has asked for a new run, and the id may still have the last run

    @property
    def id(self) -> str:
        """The id of the invocation. Pass it to `attach` to get a handle in another process."""
        return self._id()

    @property
    def began(self) -> bool:
        """True if your `start` created the run. False if a run with this id existed, so that your input was ignored.

        In a workflow, each read of `began` is a recorded step, and async code must use
        `await has_begun()`. Suppose a workflow's start finds a run that has ended or has a different input. That is
        often a mistake, so unless the workflow reads `began`, Pawl lists a `dropped_start` in `pawl problems`.

        It raises the error `bad_method` where the answer is not available, such as in a method of an actor.
        """
        self._require_answer()
        return bool(self._answer["began"]) if "began" in self._answer else block(self._began(), "await invocation.has_begun()")

    def has_begun(self) -> Work[bool]:
        """The async form of `began`: whether your `start` created the run."""
        self._require_answer()
        return tracked("has_begun", self._began())

    def _require_answer(self) -> None:
        """Raises unless the start has its answer, or the calling workflow can ask for that answer."""
        self._id()
        if "began" in self._answer:
            return
        if not (self._start and maybe_running("began")):
            raise PawlError(
                "bad_method",
                "it is unknown whether this start created a run: began works only after the start of a workflow, in "
                "a client or in a workflow",
            )

    async def _began(self) -> bool:
        if self._start:
            return bool(await request({"op": "began", "start": self._start["n"]}, codec(bool)))  # a placeholder may be None
        return bool(self._answer["began"])

    def _own_run(self) -> dict[str, str]:
        """Returns the fields that keep a request away from later runs with the same id."""
        return {"run_token": self._answer["run_token"]} if "run_token" in self._answer else {}

    def result(self) -> R:
        """Waits until the invocation ends, and returns its result or raises its error. In async code, use `aresult`."""
        return block(self.aresult(), "await invocation.aresult()")

    def aresult(self) -> Work[R]:
        """The async form of `result`: waits for the invocation's result."""
        if self._undecided:
            raise PawlError(
                "bad_method",
                "a method or a workflow cannot wait for a start with new_run, because the id may still belong to "
                "the previous run: delegate to a run with an id of its own, such as unique_id()",
            )
        m: Message = {"op": "attach", "inv": self.id, **self._own_run()}
        if self._start:
            m["start"] = self._start["n"]
        return tracked("aresult", request(m, self._result))

    def status(self) -> Status:
        """Returns the current status, without waiting for the invocation to end. In async code, use `astatus`."""
        return block(self.astatus(), "await invocation.astatus()")

    def astatus(self) -> Work[Status]:
        """The async form of `status`: returns the current status."""
        return tracked("astatus", _status(self.id, **self._own_run()))

    def cancel(self, reason: str = "") -> Done:
        """Asks the invocation to stop, together with the methods and workflows that it is calling.

        Their waits and actions raise the error `canceled`, which the code may catch. `cancel` does not wait for the
        invocation to end, and does nothing if it has already ended. Inside a method, the cancellation is recorded with
        the method's outcome. In async code, await it.
        """
        return Done("cancel", sending("cancel", stop([self.id], reason, **self._own_run())))


After = Duration | datetime | None
Priority = Literal["high", "normal", "low"]


def _labels_of(labels: Mapping[str, str] | None, priority: Priority | None) -> dict[str, str]:
    if priority is None:
        return dict(labels or {})
    if priority not in get_args(Priority):
        raise ValueError(f"the priority is {priority!r}: use one of {get_args(Priority)}")
    return {**(labels or {}), "priority": priority}


async def _request_with(labels: dict[str, str], m: Message, answer: Message) -> Any:
    """On an event loop the request leaves when it is awaited, so the labels must be set at that time."""
    with with_labels(labels):
        return await request(m, answer=answer)


@overload
def start(method: Callable[[], Work[R]], /, *, key: str | None = None, after: After = None, within: Duration | None = None, new_run: str | None = None, labels: Mapping[str, str] | None = None, priority: Priority | None = None) -> Invocation[R]: ...
@overload
def start(method: Callable[[], R], /, *, key: str | None = None, after: After = None, within: Duration | None = None, new_run: str | None = None, labels: Mapping[str, str] | None = None, priority: Priority | None = None) -> Invocation[R]: ...
@overload
def start(method: Callable[[I], Work[R]], input: I, /, *, key: str | None = None, after: After = None, within: Duration | None = None, new_run: str | None = None, labels: Mapping[str, str] | None = None, priority: Priority | None = None) -> Invocation[R]: ...
@overload
def start(method: Callable[[I], R], input: I, /, *, key: str | None = None, after: After = None, within: Duration | None = None, new_run: str | None = None, labels: Mapping[str, str] | None = None, priority: Priority | None = None) -> Invocation[R]: ...
def start(method: Any, /, *input: Any, key: str | None = None, after: After = None, within: Duration | None = None, new_run: str | None = None, labels: Mapping[str, str] | None = None, priority: Priority | None = None) -> Invocation[Any]:
    """Starts a workflow or a method in the background: `run = start(order.ref("17"), purchase)`.

    It returns an `Invocation` as soon as the request is recorded, so that no crash can lose it. In async code, await
    it. The id of a run is its idempotency key: if a run with that id exists, you get that run, and your input is
    ignored. `began` tells you which happened. If that run has a different input, `result` raises `key_reused`.

    In a method, a start is sent at once. A retry does not repeat it. It is an effect, so a method that then fails may
    be held.

    - key: an idempotency key, for methods only. Starts with the same key on the same actor are one invocation.
    - after: a delay or a time before which the invocation does not run.
    - within: a deadline, counted from the end of that delay. When it passes, Pawl cancels the invocation.
    - new_run: starts another run with the same id if the previous run has ended. Its value is an idempotency key for
      this start, so that repeating the start creates no further run. Outside of methods, the start first waits for a
      canceled run to end, and for the previous run's undos.
    - labels: labels such as `{"tenant": "acme"}`, in addition to those of the caller. They are passed on, as by
      `with_label`, and you can find a run by them.
    - priority: decides which work goes first where it waits for a limit. It sets the label `priority`.
    """
    target = target_of(method)
    if key is not None and target.method.is_workflow:
        raise TypeError(
            "start takes no key for a workflow, because the id of the run is its idempotency key: write "
            f"start({target.to[0]}.ref(key), input)"
        )
    m = {"op": "start", **target.members(input), **moment(after), **deadline_members(within)}
    if key is not None:
        m["key"] = text("a key", key)
    if new_run is not None:
        if not target.method.is_workflow:
            raise TypeError(
                "only the start of a workflow can have new_run: remove the option. To deduplicate the starts of a "
                "method, pass key="
            )
        m |= {"key": text("the key in new_run", new_run), "new_run": True}
    answer: Message = {}
    added = _labels_of(labels, priority)
    work = sending("start", _request_with(added, m, answer) if added else request(m, answer=answer), waits_for_code=new_run is not None)
    started: Invocation[Any] = Invocation(work, target.method.result)
    started._answer, started._undecided = answer, new_run is not None and maybe_running("start") is not None  # pyright: ignore[reportPrivateUsage]
    started._start = m if replay_here() else None  # pyright: ignore[reportPrivateUsage]
    return started


@overload
def attach(id: str, returns: type[R] | Adapter[R]) -> Invocation[R]: ...
@overload
def attach(id: WorkflowRef[..., Work[R]]) -> Invocation[R]: ...
@overload
def attach(id: WorkflowRef[..., R]) -> Invocation[R]: ...
def attach(id: str | WorkflowRef[..., Any], returns: Any = ...) -> Invocation[Any]:
    """Returns a handle for an existing run or invocation, without starting anything.

    For a workflow, write `attach(order.ref("17"))`, and await it in async code. If there is no such run, `result` and
    `status` raise the error `not_found`.

    For an invocation id, also pass the type of the result: `attach(id, str)`. With the type `object`, the result is
    plain JSON.
    """
    if isinstance(id, WorkflowRef):
        return Invocation(request({"op": "find", **id.named()}), id.method.result, "attach")
    if returns is ...:
        raise TypeError("attach needs the type of the result: write attach(id, str), or attach(id, object) for any JSON")
    return Invocation(text("an id", id), at("the result", codec, returns))
