"""Makes steps of the callbacks of Pydantic AI.

A capability cannot wrap the callbacks of its agent, so this module wraps the functions through which the framework calls
them. The wrappers pass on all calls from runs that are not durable.
"""

import functools
import importlib
from collections.abc import Awaitable, Callable, Sequence
from typing import Any

from pydantic import TypeAdapter
from pydantic_ai import RunContext, RunUsage
from pydantic_ai.capabilities import AbstractCapability

from ._actions import AgentActions
from ._steps import Shared

USAGE = TypeAdapter(RunUsage)

# The others surround steps (wrap_*), read a stream, or choose the tools.
_HOOKS = {
    name for name in vars(AbstractCapability) if name.startswith(("before_", "after_")) or name.endswith("_error")
}
_HOOKS = {name for name in _HOOKS if name[0] != "_"} | {"process_history", "handle_deferred_tool_calls"}

# The context, the name of the callback, its function or object, and its other arguments.
_Call = tuple[RunContext[Any], str, object, Sequence[object]]


class Recording(AbstractCapability[Any]):
    """The capability by which a callback finds the actions of its run."""

    _actions: AgentActions | None = None


def shared_in(ctx: RunContext[Any]) -> Shared:
    objects = ctx.deps, ctx.metadata, ctx.pending_messages
    return Shared(objects, ctx.usage, lambda amount: ctx.usage.incr(USAGE.validate_python(amount)))


def _record(owner: object, attribute: str, describe: Callable[..., _Call | None]) -> None:
    original: Callable[..., Awaitable[Any]] = getattr(owner, attribute)

    @functools.wraps(original)
    async def recorded(*args: Any, **options: Any) -> Any:
        code = functools.partial(original, *args, **options)
        if call := describe(*args, **options):
            ctx, name, function, arguments = call
            for capability in ctx.capabilities.values():
                if isinstance(capability, Recording) and capability._actions and not ctx.partial_output:
                    call_id = getattr(options.get("call"), "tool_call_id", ctx.tool_call_id)
                    arguments = [*arguments, ctx.messages]
                    return await capability._actions.call_back(name, call_id, function, code, shared_in(ctx), arguments)
        return await code()

    setattr(owner, attribute, recorded)


def _of_function(ctx: RunContext[Any], function: object, *arguments: object) -> _Call | None:
    if (getattr(function, "__module__", None) or "").startswith("pydantic_ai."):
        return None
    return ctx, getattr(function, "__name__", type(function).__name__), function, arguments


def _of_hook(entry: Any, hook: str, ctx: RunContext[Any], /, *args: object, **options: object) -> _Call | None:
    return _of_function(ctx, entry.func, *args, *options.values()) if hook in _HOOKS else None


def _of_output(function_schema: Any, *, run_context: RunContext[Any], args: Any, **_: object) -> _Call | None:
    return _of_function(run_context, function_schema.function, *args.values())


def _of_method(hook: str, capability: object, /, ctx: RunContext[Any], *args: object, **options: object) -> _Call:
    return ctx, hook, capability, [*args, *options.values()]


@functools.cache
def record_functions() -> None:
    names = "capabilities.hooks", "capabilities.process_history", "_output", "_system_prompt"
    hooks, history, output, prompt = (importlib.import_module(f"pydantic_ai.{name}") for name in names)
    _record(hooks, "_call_entry", _of_hook)
    _record(history, "_run_history_processor", lambda processor, ctx, messages: _of_function(ctx, processor, messages))
    _record(output, "execute_output_function", _of_output)
    _record(output.OutputValidator, "validate", lambda v, result, ctx: _of_function(ctx, v.function, result))
    _record(prompt.SystemPromptRunner, "run", lambda runner, ctx: _of_function(ctx, runner.function))


def record_methods(capability: AbstractCapability[Any]) -> None:
    """Wraps the hooks of a capability that the application has written as a class."""
    for cls in type(capability).__mro__:
        hooks = _HOOKS.intersection(vars(cls))
        is_foreign = not cls.__module__.startswith("pydantic_ai.") and not issubclass(cls, Recording)
        if hooks and is_foreign and "_pawl_records" not in vars(cls):
            type.__setattr__(cls, "_pawl_records", True)
            for hook in hooks:
                _record(cls, hook, functools.partial(_of_method, hook))
