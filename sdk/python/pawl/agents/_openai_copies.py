"""The durable copies of the application's agents, which the OpenAI Agents SDK runs in their place."""

import copy
import functools
import weakref
from collections.abc import Collection
from typing import Any, TypeVar

from agents import Agent, FunctionTool, Handoff, RunContextWrapper, Tool

from ._openai_callbacks import ORIGINAL, callback, guardrails, hooks, original_of, running, shared_in
from ._openai_model import durable_model
from ._openai_tools import durable_tool
from ._tool_names import ToolNames

R = TypeVar("R")


def _subclass(cls: type, **members: Any) -> Any:
    return type(cls.__name__, (cls,), {"__module__": cls.__module__, "__qualname__": cls.__qualname__, **members})


@functools.cache
def _equal_to_original(cls: Any) -> Any:
    def equals(agent: object, other: object) -> Any:
        return original_of(agent) is original_of(other) or cls.__eq__(original_of(agent), original_of(other))

    return _subclass(cls, __eq__=equals, __hash__=cls.__hash__)


@functools.cache
def _with_original_agent(cls: Any) -> Any:
    def to_state(result: Any) -> Any:
        """The state needs the copies, by which the run continues."""
        own, result.__class__ = result.__class__, cls
        try:
            return result.to_state()
        finally:
            result.__class__ = own

    return _subclass(cls, to_state=to_state, last_agent=property(lambda r: original_of(cls.last_agent.fget(r))))


def with_original_agent(result: R) -> R:
    """Lets `last_agent` of a result return the application's agent."""
    cls: Any = type(result)
    result.__class__ = _with_original_agent(cls)
    return result


class Copies:
    """The agents that run inside a step have copies of their own, since they have no plain tools."""

    def __init__(self, plain_tools: Collection[str], tool_names: ToolNames, nested: bool = False) -> None:
        self._plain_tools = plain_tools
        self._tool_names = tool_names  # of all copies
        self._copies: dict[int, Agent[Any]] = {}  # by the id of the original, which its copy keeps alive
        self.nested: Copies = self if nested else Copies((), ToolNames(), nested=True)

    def agent(self, agent: Agent[Any]) -> Agent[Any]:
        agent = original_of(agent)
        if known := self._copies.get(id(agent)):
            return known
        durable: Agent[Any] = copy.copy(agent)
        self._copies[id(agent)] = durable  # first, since handoffs may loop
        cls: Any = type(agent)
        durable.__class__ = _equal_to_original(cls)
        self._tool_names.add(may_grow=bool(agent.mcp_servers) or cls.get_mcp_tools is not Agent[Any].get_mcp_tools)

        async def get_mcp_tools(run_context: RunContextWrapper[Any]) -> list[Tool]:
            return [self._tool(tool) for tool in await cls.get_mcp_tools(durable, run_context)]

        vars(durable).update(
            {ORIGINAL: agent},
            model=durable_model(agent.model),
            tools=[self._tool(tool) for tool in agent.tools],
            handoffs=[self._handoff(h) if isinstance(h, Handoff) else self.agent(h) for h in agent.handoffs],
            get_mcp_tools=get_mcp_tools,
            instructions=callback(agent.instructions),
            tool_use_behavior=callback(agent.tool_use_behavior),
            hooks=hooks(agent.hooks),
            input_guardrails=guardrails(agent.input_guardrails),
            output_guardrails=guardrails(agent.output_guardrails),
        )
        return durable

    def _tool(self, tool: Tool) -> Tool:
        self._tool_names.add([tool.name])
        if tool.name in self._plain_tools:
            return tool
        durable = durable_tool(tool, self.nested is self)
        if isinstance(durable, FunctionTool) and isinstance(durable._agent_instance, Agent):
            durable._agent_instance = self.nested.agent(durable._agent_instance)  # a RunState finds the agent here
        return durable

    def _handoff(self, handoff: Handoff[Any, Any]) -> Handoff[Any, Any]:
        target, invoke = handoff._agent_ref and handoff._agent_ref(), handoff.on_invoke_handoff
        self._tool_names.add(may_grow=target is None)

        async def on_invoke_handoff(ctx: RunContextWrapper[Any], arguments: str) -> Agent[Any]:
            code, actions = functools.partial(invoke, ctx, arguments), running.get().actions
            if target is None:  # the application's function chooses the agent, which cannot be recorded
                return self.agent(await code())
            return self.agent(await actions.call_back(handoff.tool_name, None, invoke, code, shared_in(ctx), [target]))

        durable = copy.copy(handoff)
        durable.on_invoke_handoff = on_invoke_handoff
        if isinstance(target, Agent):
            durable._agent_ref = weakref.ref(self.agent(target))  # a RunState finds its agents by this reference
        return durable
