from collections.abc import Callable
from datetime import datetime
from typing import Any, Generic, NamedTuple, ParamSpec, TypeVar, overload

from .._running.context import hooked, maybe_running, replay_here, running
from .._running.edition import Rules
from .._running.placeholder import placeholder
from .._running.recorded import decode_result
from .._running.waiting import Done, Pending, Work, block, tracked
from .._values.data import Codec, at, codec
from .._values.models import Adapter
from .._wire.errors import PawlError
from .._wire.messages import Duration, Message, moment, seconds, text
from .declaration import Declaration, declared_members
from .in_transaction import warn_in_transaction
from .process import link
from .sending import sending
from .target import Target, Undo, target_of, undo_members

I = TypeVar("I")
R = TypeVar("R")
P = ParamSpec("P")


async def request(m: Message, result: Codec | None = None, answer: Message | None = None) -> Any:
    """Makes a request, from a method or from outside, and returns its value. `answer` gets all members of the answer."""
    run = maybe_running(m["op"])
    reply = await (run.link if run else link()).request(m, run)
    if answer is not None:
        answer.update(reply)
    if run and reply.get("guess"):
        return placeholder(run, reply, result)
    return decode_result(run, result, reply.get("value")) if result else reply.get("value")


async def _call(target: Target, m: Message) -> Any:
    m["op"] = "call"
    if not hasattr(target.method.function, "__pawl_read_only__"):
        warn_in_transaction("call")
    with hooked("call", target.to, target.name):
        return await request(m, target.method.result)


def _as_declared(target: Target, m: Message, options: str = "") -> Any:
    """Makes a call that blocks if its method is plain, and that is awaited if it is async."""
    if target.method.is_async:
        return tracked(f"its call of {target.method.name}", _call(target, m))
    method = "" if target.method.is_workflow else f".{target.name}"
    return block(_call(target, m), f"await pawl.call({target.to[0]}.ref(id){method}, input{options})")


class Remote(Target):
    """A method of a reference."""

    __slots__ = ()

    def __call__(self, *args: Any, **kwargs: Any) -> Any:
        return _as_declared(self, self.members(args, kwargs))


class WorkflowRef(Remote, Generic[P, R]):
    """The run of a workflow with one id.

    It stands for a method in `start`, `tell`, `delegate`, `schedule`, `undo` and `outbox`, and for an actor in `offer`,
    `answer` and `cancel`. Calling it starts the run, unless there is one, and waits for the result.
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
    link().need("cancel")
    return {"within": max(seconds(within), 1e-6)}  # 0 is no deadline


async def stop(ids: list[str], reason: str, **members: str) -> None:
    await request({"op": "stop", "invs": ids, **members} | ({} if reason == "" else {"reason": text("a reason", reason)}))


def _once(name: str | None, target: Target, m: Message, undo: Undo | None, declared: Declaration | None) -> Message:
    run = running("once", ": elsewhere use start(method, input, key=...)")
    options = undo_members(run, undo, m, target.method.result_type) | declared_members(run, declared)
    if name is None and run.is_workflow:  # the engine names the call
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
    """Calls any method from an event loop, also a plain one: `await call(stock.reserve, 2)`."""
    target = target_of(method)
    m = target.members(input)
    options = _once(once, target, m, undo, declared) if once is not None or undo or declared else {}
    return tracked(f"its call of {target.method.name}", _call(target, m | options | deadline_members(within)))


@overload
def once(name: str, method: Callable[[], R], /, *, undo: Undo | None = None, declared: Declaration | None = None) -> R: ...
@overload
def once(name: str, method: Callable[[I], R], input: I, /, undo: Undo | None = None, *, declared: Declaration | None = None) -> R: ...
def once(name: str, method: Any, input: Any = ..., /, undo: Undo | None = None, *, declared: Declaration | None = None) -> Any:
    """Makes a call once over all attempts of this method. A later attempt finds it by its name."""
    target = target_of(method)
    m = target.members(() if input is ... else (input,))
    return _as_declared(target, m | _once(name, target, m, undo, declared), f", once={name!r}")


@overload
def tail(method: Callable[P, Work[R]], /, *args: P.args, **kwargs: P.kwargs) -> R: ...
@overload
def tail(method: Callable[P, R], /, *args: P.args, **kwargs: P.kwargs) -> R: ...
def tail(method: Any, /, *args: Any, **kwargs: Any) -> Any:
    """Ends this method and begins another, in one step that no failure can split: `return tail(to.deposit, 5)`.

    A workflow continues as a new run with the same id: `return tail(billing, next_month)`.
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
    """Runs a method exactly once if this one succeeds, without waiting for it.

    A workflow puts a declaration first: `tell(KEEP_STEP, mailer.send, text)`.
    """
    run = running("tell", ": elsewhere use start(method, input)")
    options: Message = {}
    if isinstance(method, Declaration):
        options, method, args = declared_members(run, method), args[0], args[1:]
    run.effect({"op": "tell", **target_of(method).members(args, kwargs), **options})


def later(when: Duration | datetime, method: Callable[P, object], /, *args: P.args, **kwargs: P.kwargs) -> None:
    """A tell after a delay, or at a time. It survives every restart: `later(timedelta(minutes=15), self.expire)`."""
    if when is None:  # pyright: ignore[reportUnnecessaryComparison]
        raise TypeError("later needs a delay or a datetime, and has None")
    run = running("later", ": elsewhere use start(method, input, after=...)")
    run.effect({"op": "tell", **target_of(method).members(args, kwargs), **moment(when)})


class Status(NamedTuple):
    """An invocation as it is now."""

    status: str
    """One of scheduled, queued, running, waiting, retrying, parked, failed, done and canceled."""
    why: str
    """Explains why it has not ended, or with which error it has."""
    actor: str
    """The actor of its current or last step, as `Type/id`."""
    method: str
    step: int
    attempts: int
    deadline: datetime | None
    answered: int = 0
    """While it waits for many: how many of the total have their answer."""
    total: int = 0


async def _status(id: str, **members: str) -> Status:
    m = await request({"op": "status", "inv": id, **members})
    deadline = codec(datetime).decode(m["deadline"]) if "deadline" in m else None
    progress = m.get("progress", {})
    return Status(m["status"], m.get("why", ""), f"{m['type']}/{m['actor']}", m["method"], m["step"], m["attempts"], deadline, progress.get("answered", 0), progress.get("total", 0))


class Invocation(Done, Generic[R]):
    """An invocation that is recorded. Any process can wait for it by its id.

    The result of a client's `start` belongs to the run that the start has begun or found, and raises the error `not_found` once
    a later run has the id.
    """

    def __init__(self, id: Work[str] | Pending | str, result: Codec, what: str = "start") -> None:
        super().__init__(what, None if isinstance(id, str) else id)
        self._value, self._result = self._value or id, result
        self._start: Message | None = None  # the request with which a workflow has started the invocation
        self._answer: Message = {}  # to the start
        self._undecided = False  # a method has asked for a new run, and the id may still have the last run

    @property
    def id(self) -> str:
        return self._id()

    @property
    def began(self) -> bool:
        """Whether the start of a workflow has begun a run. If not, it has found the run of another start, and has dropped its input.

        In a workflow of edition 3 each reading is a step, and async code awaits `has_begun()` instead. If such a workflow does not
        ask, and its start finds an ended run or a run with another input, operators get a report with the code `dropped_start`.

        It raises the error `bad_method` if the answer is unknown, as in a method.
        """
        self._require_answer()
        return bool(self._answer["began"]) if "began" in self._answer else block(self._began(), "await invocation.has_begun()")

    def has_begun(self) -> Work[bool]:
        """Is `began` for async code."""
        self._require_answer()
        return tracked("has_begun", self._began())

    def _require_answer(self) -> None:
        """Raises unless the start has its answer, or the calling workflow can ask for that answer."""
        self._id()
        if "began" in self._answer:
            return
        run = maybe_running("began") if self._start else None
        if not run or not Rules.START_REPLIES.holds(run.message.get("edition")):
            raise PawlError("bad_method", "it is unknown whether a run has begun: a client learns that about its start of a workflow from an engine newer than 0.7, and so does a workflow of edition 3")
        run.link.need("own_runs")

    async def _began(self) -> bool:
        if self._start:
            return bool(await request({"op": "began", "start": self._start["n"]}, codec(bool)))  # a placeholder may be None
        return bool(self._answer["began"])

    def _own_run(self) -> dict[str, str]:
        """Returns the members that keep a request away from later runs with the same id."""
        return {"run_token": self._answer["run_token"]} if "run_token" in self._answer else {}

    def result(self) -> R:
        """Waits for the outcome."""
        return block(self.aresult(), "await invocation.aresult()")

    def aresult(self) -> Work[R]:
        if self._undecided:
            raise PawlError("bad_method", "a method or a workflow cannot wait for a start with new_run: delegate to a run with an id of its own")
        m: Message = {"op": "attach", "inv": self.id, **self._own_run()}
        if self._start:
            m["start"] = self._start["n"]
        return tracked("aresult", request(m, self._result))

    def status(self) -> Status:
        """Describes the invocation, without waiting for its end."""
        return block(self.astatus(), "await invocation.astatus()")

    def astatus(self) -> Work[Status]:
        link().need("cancel")
        return tracked("astatus", _status(self.id, **self._own_run()))

    def cancel(self, reason: str = "") -> Done:
        """Ends the waits and actions of the invocation and of its callees, with the error `canceled`, which they may catch.

        It does not wait for the end, and does nothing after it. In a method it is recorded with the outcome.
        """
        link().need("cancel")
        return Done("cancel", sending("cancel", stop([self.id], reason, **self._own_run())))


After = Duration | datetime | None


@overload
def start(method: Callable[[], Work[R]], /, *, key: str | None = None, after: After = None, within: Duration | None = None, new_run: str | None = None) -> Invocation[R]: ...
@overload
def start(method: Callable[[], R], /, *, key: str | None = None, after: After = None, within: Duration | None = None, new_run: str | None = None) -> Invocation[R]: ...
@overload
def start(method: Callable[[I], Work[R]], input: I, /, *, key: str | None = None, after: After = None, within: Duration | None = None, new_run: str | None = None) -> Invocation[R]: ...
@overload
def start(method: Callable[[I], R], input: I, /, *, key: str | None = None, after: After = None, within: Duration | None = None, new_run: str | None = None) -> Invocation[R]: ...
def start(method: Any, /, *input: Any, key: str | None = None, after: After = None, within: Duration | None = None, new_run: str | None = None) -> Invocation[Any]:
    """Starts an invocation of its own, and returns when no failure can lose it.

    Starts with the same key, for the same actor, are one invocation. After is a delay or a time. Within is a
    deadline, counted from the end of that delay, at which the invocation is cancelled. The key of a workflow's run is
    its id: `start(trial.ref("ann"), email)`.

    `new_run` begins a new run if the last run with this id has ended. Its value is a key that names the start, so that a
    repetition begins no further run. Outside of methods the start waits for a canceled run, and for the last run's undos.
    """
    target = target_of(method)
    if key is not None and target.method.is_workflow:
        raise TypeError(f"the id of a workflow's run is its key: write start({target.to[0]}.ref(key), input)")
    m = {"op": "start", **target.members(input), **moment(after), **deadline_members(within)}
    if key is not None:
        m["key"] = text("a key", key)
    if new_run is not None:
        if not target.method.is_workflow:
            raise TypeError("only the start of a workflow can have new_run")
        link().need("new_run")
        m |= {"key": text("the key in new_run", new_run), "new_run": True}
    answer: Message = {}
    work = sending("start", request(m, answer=answer), waits_for_code=new_run is not None)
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
    """Refers to an invocation by its id. With `object` as the type, the result is plain JSON.

    `attach(trial.ref("ann"))` refers to the run of a workflow without starting it, and is awaited on an event loop. If
    there is no such run, its result and its status raise the error `not_found`.
    """
    if isinstance(id, WorkflowRef):
        return Invocation(request({"op": "find", **id.named()}), id.method.result, "attach")
    if returns is ...:
        raise TypeError("attach needs the type of the result: write attach(id, str), or attach(id, object) for any JSON")
    return Invocation(text("an id", id), at("the result", codec, returns))
