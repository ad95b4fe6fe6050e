"""Makes steps of the hooks, guardrails and sessions of the OpenAI Agents SDK."""

import copy
import functools
import inspect
from collections.abc import Awaitable, Callable, Sequence
from contextvars import ContextVar
from typing import Any, NamedTuple

from agents import Agent, RunContextWrapper
from agents.usage import deserialize_usage
from pydantic_core import to_jsonable_python

from ._actions import AgentActions
from ._steps import Shared

ORIGINAL = "_pawl_original"  # the attribute of a durable copy


class Running(NamedTuple):
    """A run of the framework. All of its tasks inherit it."""

    actions: AgentActions
    runner: Any
    retries: bool  # Pawl tries the model again, and the client does not
    usage: object  # that the run shares with the run around it


running = ContextVar[Running]("pawl openai run")


def original_of(value: Any) -> Any:
    return vars(value).get(ORIGINAL, value) if isinstance(value, Agent) else value


def shared_in(ctx: object) -> Shared:
    if not isinstance(ctx, RunContextWrapper):
        return Shared([ctx])
    return Shared([ctx.context], ctx.usage, lambda amount: ctx.usage.add(deserialize_usage(amount)))


async def called(function: Callable[..., Any], /, *args: Any, **options: Any) -> Any:
    result = function(*args, **options)
    return await result if inspect.isawaitable(result) else result


def callback(function: Any, name: str = "") -> Any:
    """Returns a function that calls another as a step. Any other value, such as a text for instructions, stays."""
    if not callable(function):
        return function
    name = name or getattr(function, "__name__", type(function).__name__)

    @functools.wraps(function, updated=())
    async def recorded(*args: Any, **options: Any) -> Any:
        args, options = tuple(map(original_of, args)), {key: original_of(value) for key, value in options.items()}
        first, *rest = *args, *options.values()
        ctx = first if isinstance(first, RunContextWrapper) else getattr(first, "context", None)
        code = functools.partial(called, function, *args, **options)
        call_id = getattr(ctx, "tool_call_id", None)
        return await running.get().actions.call_back(name, call_id, function, code, shared_in(ctx), rest)

    return recorded


def guardrails(originals: Sequence[Any] | None) -> Any:
    copies = [copy.copy(guardrail) for guardrail in originals or ()]
    for guardrail in copies:
        guardrail.name = guardrail.get_name()
        guardrail.guardrail_function = callback(guardrail.guardrail_function, guardrail.name)
    return copies or originals


class _StandIn:
    """Has some methods of its own, and the class and the other attributes of an object."""

    def __init__(self, original: object, methods: dict[str, Any]) -> None:
        vars(self).update(methods, _original=original)

    def __getattribute__(self, name: str) -> Any:
        own = object.__getattribute__(self, "__dict__")
        return own if name == "__dict__" else own[name] if name in own else getattr(own["_original"], name)


def hooks(original: object) -> Any:
    methods = {name: getattr(original, name) for name in dir(original) if name.startswith("on_")}
    own = {name: callback(m, name) for name, m in methods.items() if getattr(m, "__module__", "") != "agents.lifecycle"}
    return _StandIn(original, own) if own else original


def session(original: Any, actions: AgentActions) -> Any:
    """Returns a session whose reads and writes are steps."""
    if str(getattr(original, "db_path", "")) == ":memory:" or hasattr(original, "run_compaction"):
        if actions.parent:
            return original
        raise TypeError(
            "a session in memory or with compaction would differ after a crash: "
            "use a session in a file or a database, or keep to_input_list() in the actor"
        )

    def recorded(name: str, method: Callable[..., Any]) -> Callable[..., Awaitable[Any]]:
        @functools.wraps(method)
        async def call(*args: Any, **options: Any) -> Any:
            async def code() -> Any:
                return to_jsonable_python(await called(method, *args, **options))

            return await actions.call_store(f"session {name}", code)

        return call

    @functools.wraps(original.add_items)
    async def add_items(items: list[Any], **options: Any) -> None:
        """A session takes no key, so a second attempt recognizes the first by the items at the end."""

        async def ends_with_items() -> bool:
            return bool(await called(original.get_items, len(items), **options) == items)

        async def add() -> None:
            if repeats_itself or not await ends_with_items():
                await called(original.add_items, items, **options)

        if items:
            repeats_itself = await actions.call_store("session end", ends_with_items)
            await actions.call_store("session add_items", add)

    methods = {name: recorded(name, getattr(original, name)) for name in ("get_items", "pop_item", "clear_session")}
    return _StandIn(original, methods | {"add_items": add_items})
