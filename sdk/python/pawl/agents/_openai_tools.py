"""Makes steps of the tools of the OpenAI Agents SDK."""

import asyncio
import copy
import functools
from collections.abc import Awaitable, Callable
from typing import Any

import agents
from agents import FunctionTool, Tool
from agents.agent_tool_state import get_agent_tool_state_scope, peek_agent_tool_run_result
from agents.tool import (
    _DEFAULT_FAILURE_HANDLED_ATTR,
    default_tool_timeout_error_message,
    maybe_invoke_function_tool_failure_error_function,
    set_function_tool_failure_error_function,
)
from pydantic_core import to_jsonable_python

from .._wire.errors import Retry
from ._actions import STOPPED_TOOL
from ._errors import Stopped
from ._openai_callbacks import callback, guardrails, running, shared_in
from ._steps import Step

_Invoke = Callable[[Any, str], Awaitable[Any]]

_OTHER_LOCAL_TOOLS = (
    agents.ApplyPatchTool,
    agents.ComputerTool,
    agents.CustomTool,
    agents.LocalShellTool,
    agents.ShellTool,
)
_TEXT = "pawl text"  # in the record of a result whose text for the model is not that of its JSON
_TIMED_OUT = {"pawl timeout": True}


class _Shown:
    """The JSON form of a result, which the model sees as the text of the result itself."""

    _text: str

    def __str__(self) -> str:
        return self._text


class _ShownList(_Shown, list[Any]):
    pass


class _ShownDict(_Shown, dict[str, Any]):
    def __getattr__(self, name: str) -> Any:
        if name not in self:
            raise AttributeError(f"the recorded result of the tool has no field {name}")
        return self[name]


def _recorded(result: object) -> Any:
    plain = to_jsonable_python(result, fallback=str, bytes_mode="base64", inf_nan_mode="null")
    parts = result if isinstance(result, (list, tuple)) else [result]
    is_text = not any(isinstance(part, (agents.ToolOutputImage, agents.ToolOutputFileContent)) for part in parts)
    differs = is_text and isinstance(plain, (dict, list)) and str(plain) != str(result)
    return {_TEXT: str(result), "json": plain} if differs else plain


def _restored(record: Any) -> Any:
    if not isinstance(record, dict) or _TEXT not in record:
        return record
    shown = _ShownDict(record["json"]) if isinstance(record["json"], dict) else _ShownList(record["json"])
    shown._text = record[_TEXT]
    return shown


def durable_tool(tool: Tool, nested: bool) -> Tool:
    """Returns a copy of a tool. A nested tool that cannot be a step is a part of the step around it."""
    if isinstance(tool, _OTHER_LOCAL_TOOLS) and getattr(tool, "executor", True) and not nested:  # unless it is hosted
        raise TypeError(
            f"the {type(tool).__name__} {tool.name!r} cannot be an action: make it a function tool, "
            "or name it in plain_tools if it may run again after a crash"
        )
    if not isinstance(tool, FunctionTool):
        return tool  # the provider runs it, as a part of the model call
    durable = copy.copy(tool)
    durable.tool_input_guardrails = guardrails(tool.tool_input_guardrails)
    durable.tool_output_guardrails = guardrails(tool.tool_output_guardrails)
    invoker: Any = durable.on_invoke_tool
    # The framework's own invoker turns every exception into a text for the model. The action must be inside it,
    # or an error of the network would be recorded as a result, and would not be tried again.
    if hasattr(invoker, "_invoke_tool_impl"):
        invoker._invoke_tool_impl = _as_step(tool, invoker._invoke_tool_impl)
    else:
        durable.on_invoke_tool = _as_step(tool, invoker)
    durable.timeout_seconds = None  # the timer runs inside the step, so that a replay needs none
    if tool.timeout_behavior == "raise_exception":
        set_function_tool_failure_error_function(durable, functools.partial(_failure_text, tool))
    return durable


def _waits_for_approval(ctx: Any) -> bool:
    """The framework keeps the paused run of an agent that serves as a tool in memory, so a replay must repeat that run."""
    call = getattr(ctx, "tool_call", None)
    return bool(call and peek_agent_tool_run_result(call, scope_id=get_agent_tool_state_scope(ctx)))


async def _within(seconds: float | None, work: Awaitable[Any]) -> Any:
    if seconds is None:
        return await work
    task = asyncio.ensure_future(work)
    try:
        return await asyncio.wait_for(task, seconds)
    except TimeoutError:
        return _TIMED_OUT if task.cancelled() else task.result()


def _as_step(tool: FunctionTool, invoke: _Invoke) -> _Invoke:
    @functools.wraps(invoke)  # the framework reads its attributes and its annotations
    async def invoke_durably(ctx: Any, arguments: str) -> Any:
        async def run() -> Any:
            result = await _within(tool.timeout_seconds, invoke(ctx, arguments))
            if result is _TIMED_OUT and step.at_most_once:  # the model would call the tool again
                raise Retry(f"the tool has timed out after {tool.timeout_seconds}s")
            return _recorded(result)

        step = Step(run, shared_in(ctx), again=lambda: _waits_for_approval(ctx))
        try:
            record = await running.get().actions.call_tool(tool.name, getattr(ctx, "tool_call_id", ""), arguments, step)
        except Stopped:
            if tool.output_json_schema:  # a text would not fit
                raise
            return STOPPED_TOOL  # the next model call raises Stopped, with a result for every tool call
        return await _timeout_text(tool, ctx) if record == _TIMED_OUT else _restored(record)

    return invoke_durably


async def _timeout_text(tool: FunctionTool, ctx: Any) -> Any:
    error = agents.ToolTimeoutError(tool_name=tool.name, timeout_seconds=tool.timeout_seconds or 0)
    if tool.timeout_behavior == "raise_exception":
        raise error
    if tool.timeout_error_function:
        return await callback(tool.timeout_error_function)(ctx, error)
    setattr(ctx, _DEFAULT_FAILURE_HANDLED_ATTR, True)  # the text need not fit the tool's schema
    return default_tool_timeout_error_message(tool_name=tool.name, timeout_seconds=error.timeout_seconds)


async def _failure_text(tool: FunctionTool, ctx: Any, error: Exception) -> Any:
    if isinstance(error, agents.ToolTimeoutError) and error.tool_name == tool.name:
        raise error
    return await maybe_invoke_function_tool_failure_error_function(function_tool=tool, context=ctx, error=error)
