"""Makes an agent of the OpenAI Agents SDK durable: `await DurableRunner(self).run(agent, prompt)`."""

import copy
import dataclasses
import functools
import weakref
from collections.abc import Awaitable, Callable, Collection, Sequence
from typing import Any

import agents
from agents import Agent, FunctionTool, Handoff, Model, RunConfig, RunResult, RunState, Tool, TResponseInputItem
from pydantic_core import to_jsonable_python

from .._calls.actor import Actor
from .._running.backoff import Backoff
from .._running.limit import Limit
from .._running.log import Log
from ._actions import DEFAULT_POLICY, STOPPED_TOOL, AgentActions, Stopped
from ._openai_model import DurableModel, DurableProvider

__all__ = ["DurableRunner"]

_NO_RETRIES = agents.ModelSettings(retry=agents.ModelRetrySettings(max_retries=0))  # also none in the client
_OTHER_LOCAL_TOOLS = (
    agents.ApplyPatchTool,
    agents.ComputerTool,
    agents.CustomTool,
    agents.LocalShellTool,
    agents.ShellTool,
)


class DurableRunner:
    """Stands in for `Runner`, and runs each model call and each tool as an action of the actor's running method.

    Make it in the method. Two of them in one method need different names. In a workflow, leave out the actor.

    The model's text is streamed to the previews of the log `preview`. The tools named in `plain_tools` run as code of
    the method instead, so they can call actors and make their own actions. Each try of a model call waits for `limits`.

    The application's agents are not changed: the run uses copies of them, and `last_agent` of its result is one.
    """

    def __init__(
        self,
        actor: Actor | None = None,
        *,
        name: str = "agent",
        preview: Log[Any] | None = None,
        plain_tools: Collection[str] = (),
        model_policy: Backoff = DEFAULT_POLICY,
        tool_policy: Backoff = DEFAULT_POLICY,
        limits: Sequence[Limit] = (),
    ) -> None:
        self._actions = AgentActions(actor, name, preview, plain_tools, model_policy, tool_policy, limits)
        self._copies: dict[int, tuple[Agent[Any], Agent[Any]]] = {}  # by id: an agent, kept alive, and its copy

    async def run(
        self,
        agent: Agent[Any],
        input: str | list[TResponseInputItem] | RunState[Any],
        *,
        run_config: RunConfig | dict[str, Any] | None = None,
        **options: Any,
    ) -> RunResult:
        """Is `Runner.run`, with the same options. After a cancel it raises `Stopped`."""
        if isinstance(input, RunState) and not self._is_copy(input._current_agent):
            raise TypeError("the tools of this RunState would not be durable: load it with this runner's load_state")
        if options.get("session") is not None:
            raise TypeError("a session would get its items again after a crash: keep to_input_list() in the actor")
        config = run_config if isinstance(run_config, RunConfig) else RunConfig(**run_config or {})
        durable_config = dataclasses.replace(
            config,
            model=self._model(config.model),
            model_provider=DurableProvider(config.model_provider, self._actions),
            model_settings=config.model_settings.resolve(_NO_RETRIES) if config.model_settings else _NO_RETRIES,
        )
        try:
            result = await agents.Runner.run(self._agent(agent), input, run_config=durable_config, **options)
        except agents.AgentsException as e:  # the framework wraps the exceptions of tools
            if stop := self._actions.stop:
                if e.run_data:
                    stop.messages = agents.ItemHelpers.input_to_new_input_list(e.run_data.input)
                    stop.messages += [item.to_input_item() for item in e.run_data.new_items]
                raise stop from e
            raise self._actions.fault or e
        finally:
            if run_config is None:
                await config.model_provider.aclose()
        if self._actions.fault:
            raise self._actions.fault
        if (stop := self._actions.stop) and not result.interruptions:  # else the question reports the cancel
            stop.messages = result.to_input_list()
            raise stop
        return result

    async def load_state(self, agent: Agent[Any], state: str, **options: Any) -> RunState[Any]:
        """Is `RunState.from_string`, for a run that this runner continues after an approval."""
        return await RunState.from_string(self._agent(agent), state, **options)

    def _is_copy(self, agent: object) -> bool:
        return id(agent) in self._copies and self._copies[id(agent)][1] is agent

    def _model(self, model: str | Model | None) -> str | Model | None:
        """A name stays, since the framework derives default settings from it. DurableProvider resolves it."""
        return DurableModel(model, self._actions) if isinstance(model, Model) else model

    def _agent(self, agent: Agent[Any]) -> Agent[Any]:
        if known := self._copies.get(id(agent)):
            return known[1]
        durable = copy.copy(agent)
        self._copies[id(agent)], self._copies[id(durable)] = (agent, durable), (durable, durable)  # handoffs may loop

        async def get_mcp_tools(run_context: agents.RunContextWrapper[Any]) -> list[Tool]:
            return [self._tool(tool) for tool in await type(agent).get_mcp_tools(durable, run_context)]

        vars(durable).update(
            model=self._model(agent.model),
            tools=[self._tool(tool) for tool in agent.tools],
            handoffs=[self._handoff(h) if isinstance(h, Handoff) else self._agent(h) for h in agent.handoffs],
            get_mcp_tools=get_mcp_tools,
        )
        return durable

    def _handoff(self, handoff: Handoff[Any, Any]) -> Handoff[Any, Any]:
        async def on_invoke_handoff(ctx: agents.RunContextWrapper[Any], arguments: str) -> Agent[Any]:
            return self._agent(await handoff.on_invoke_handoff(ctx, arguments))

        durable = copy.copy(handoff)
        durable.on_invoke_handoff = on_invoke_handoff
        if isinstance(target := handoff._agent_ref and handoff._agent_ref(), Agent):
            durable._agent_ref = weakref.ref(self._agent(target))  # a RunState finds its agents by this reference
        return durable

    def _tool(self, tool: Tool) -> Tool:
        if tool.name in self._actions.plain_tools:
            return tool
        if isinstance(tool, _OTHER_LOCAL_TOOLS) and getattr(tool, "executor", True):  # a hosted shell has none
            raise TypeError(
                f"the {type(tool).__name__} {tool.name!r} cannot be an action: make it a function tool, "
                "or name it in plain_tools if it may run again after a crash"
            )
        if not isinstance(tool, FunctionTool):
            return tool  # the provider runs it, as a part of the model call
        durable = copy.copy(tool)
        invoker: Any = durable.on_invoke_tool
        # The framework's own invoker turns every exception into a text for the model. The action must be inside it,
        # or an error of the network would be recorded as a result, and would not be tried again.
        if hasattr(invoker, "_invoke_tool_impl"):
            invoker._invoke_tool_impl = self._as_action(tool, invoker._invoke_tool_impl)
        else:
            durable.on_invoke_tool = self._as_action(tool, invoker)
        return durable

    def _as_action(
        self, tool: FunctionTool, invoke: Callable[[Any, str], Awaitable[Any]]
    ) -> Callable[[Any, str], Awaitable[Any]]:
        @functools.wraps(invoke)  # the framework reads its attributes and its annotations
        async def invoke_durably(ctx: Any, arguments: str) -> Any:
            async def run() -> Any:
                result = await invoke(ctx, arguments)
                return to_jsonable_python(result, fallback=str, bytes_mode="base64", inf_nan_mode="null")

            try:
                return await self._actions.call_tool(tool.name, getattr(ctx, "tool_call_id", ""), run)
            except Stopped:
                if tool.output_json_schema:  # a text would not fit
                    raise
                return STOPPED_TOOL  # the next model call raises Stopped, with a result for every tool call

        return invoke_durably
