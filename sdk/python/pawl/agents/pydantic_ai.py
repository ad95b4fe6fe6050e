"""Makes an agent of Pydantic AI durable: `await agent.run(prompt, capabilities=[Durable(self)])`."""

import copy
import functools
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Any

from pydantic import TypeAdapter, ValidationError
from pydantic_ai import Agent, AgentRunResult, DeferredToolRequests, RunContext, RunUsage, exceptions
from pydantic_ai.capabilities import AbstractCapability, CapabilityOrdering
from pydantic_ai.capabilities.abstract import WrapRunHandler, leaf_capabilities
from pydantic_ai.messages import (
    ModelMessage,
    ModelResponse,
    TextPart,
    ToolReturn,
    UserPromptPart,
)
from pydantic_ai.models import (
    Model,
    ModelRequestContext,
)
from pydantic_ai.toolsets import AbstractToolset, ToolsetTool, WrapperToolset

from .._calls.actor import Actor
from .._running.backoff import Backoff
from .._running.context import context
from .._running.limit import Limit
from .._running.try_input import TryInput
from .._wire.errors import PawlError
from ._actions import DEFAULT_POLICY, STOPPED_TOOL, AgentActions, in_plain_code
from ._adapter import Adapter, enclosing_step
from ._errors import Stopped
from ._identity import Identity
from ._options import Preview
from ._pydantic_callbacks import Recording, record_functions, record_methods, shared_in
from ._pydantic_model import DurableModel
from ._steps import Step, setting
from ._versions import warn_if_untested

__all__ = ["Durable"]

warn_if_untested("pydantic-ai-slim")

_SIGNALS = exceptions.ModelRetry, exceptions.ToolFailed, exceptions.CallDeferred, exceptions.ApprovalRequired
_OWN_ERRORS = exceptions.AgentRunError, exceptions.UserError
_TOOL_RETURN: TypeAdapter[ToolReturn[Any]] = TypeAdapter(ToolReturn)


class Durable(Recording):
    """A capability with which an agent continues after a crash without repeating finished model calls and tools.

    Each model call, tool and callback becomes an action, whose result Pawl records. Create the capability inside the
    method, as `Durable(self)`, or inside the workflow, as `Durable()`. After a cancellation, the agent's run raises
    `Stopped`.

    - name: the prefix of the names of the agent's steps.
    - preview: `pawl.preview` in a workflow, or a `Log` in an actor. Clients that follow see the model's text stream.
    - plain_tools: the names of tools and callbacks that run as ordinary code of the method or workflow, and not as
      actions. They can call actors and make their own actions, but run again in each replay.
    - at_most_once: the names of tools that must not be retried (see `AT_MOST_ONCE`). After a crash or a lost response,
      such a tool parks the run until an operator records whether it took effect.
    - model_policy, tool_policy: the retry policies of model calls and of tools.
    - limits: the `Limit`s that each attempt of a model call waits for.
    """

    def __init__(
        self,
        actor: Actor | None = None,
        *,
        name: str = "agent",
        preview: Preview | None = None,
        plain_tools: Collection[str] = (),
        at_most_once: Collection[str] = (),
        model_policy: Backoff = DEFAULT_POLICY,
        tool_policy: Backoff = DEFAULT_POLICY,
        limits: Sequence[Limit] = (),
    ) -> None:
        super().__init__()
        record_functions()
        _adapt_nested_runs()
        self._adapter = Adapter(
            actor, name, preview, plain_tools, model_policy, tool_policy, limits, _SIGNALS, _OWN_ERRORS, at_most_once
        )
        self._parent: Step | None = None  # of a run that has received the capability because it is nested
        self._usage = RunUsage()
        self._history: list[ModelMessage] = []  # at the last model call

    @classmethod
    def get_serialization_name(cls) -> None:
        """An agent's specification cannot name this capability, because it holds an actor."""

    def get_ordering(self) -> CapabilityOrdering:
        return CapabilityOrdering(position="innermost")

    async def for_run(self, ctx: RunContext[Any]) -> Durable:
        own, prompt = copy.copy(self), _text_of(ctx.prompt)
        if self._parent:
            own._actions = AgentActions.inside(self._adapter, self._parent, prompt)
        else:
            own._actions = self._adapter.begin(prompt, _identity_of(ctx))
        own._usage = ctx.usage
        return own

    def _prepare_run_context(self, ctx: RunContext[Any]) -> None:
        for capability in ctx.capabilities.values():
            record_methods(capability)

    async def wrap_run(self, ctx: RunContext[Any], *, handler: WrapRunHandler) -> AgentRunResult[Any]:
        assert self._actions
        try:
            return await handler()
        finally:
            self._actions.end()

    def get_wrapper_model(self, model: Model) -> Model:
        return DurableModel(model, self._actions, self._usage) if self._actions else model

    def get_wrapper_toolset(self, toolset: AbstractToolset[Any]) -> AbstractToolset[Any]:
        return _DurableToolset(toolset, self._actions) if self._actions else toolset

    async def before_model_request(
        self, ctx: RunContext[Any], request_context: ModelRequestContext
    ) -> ModelRequestContext:
        self._history = list(ctx.messages)  # the context of on_run_error has only the messages before the run
        return request_context

    async def after_run(self, ctx: RunContext[Any], *, result: AgentRunResult[Any]) -> AgentRunResult[Any]:
        """Reports a stop of the last tools. A run that waits for an approval learns of the stop from that wait."""
        if self._actions and (stop := self._actions.stop) and not isinstance(result.output, DeferredToolRequests):
            stop.messages = result.all_messages()
            raise stop
        return result

    async def on_run_error(self, ctx: RunContext[Any], *, error: BaseException) -> AgentRunResult[Any]:
        if isinstance(error, Stopped):
            error.messages = list(self._history)
            if error.text:
                error.messages.append(ModelResponse([TextPart(error.text)], state="interrupted"))
        raise error


def _text_of(prompt: str | Sequence[object] | None) -> str:
    parts = [prompt] if isinstance(prompt, str) else prompt or ()
    return repr([part if isinstance(part, str) else getattr(part, "identifier", "") for part in parts])


def _identity_of(ctx: RunContext[Any]) -> Identity:
    """Leaves out the agent's name, which the framework may infer from its first caller."""
    agent: Any = ctx.agent
    recipes = [*agent._system_prompts, *(given.instruction for given in agent._instructions)]
    instructions = [recipe if isinstance(recipe, str) else getattr(recipe, "__name__", "") for recipe in recipes]
    parts = [
        instructions,
        ctx.model.model_name,
        sorted(agent._function_toolset.tools),
        getattr(agent.output_type, "__name__", ""),
    ]
    prompts = [part.content for message in ctx.messages for part in message.parts if isinstance(part, UserPromptPart)]
    texts = [_text_of(prompt) for prompt in [*prompts, ctx.prompt] if prompt]
    answers = [message for message in ctx.messages if isinstance(message, ModelResponse)]
    continues = not ctx.prompt and bool(answers and answers[-1].tool_calls)
    return Identity(parts, ctx.deps, repr(texts), "".join(texts[-1:]), continues)


def _is_durable(capabilities: Sequence[object]) -> bool:
    roots = (capability for capability in capabilities if isinstance(capability, AbstractCapability))
    return any(isinstance(leaf, Durable) for root in roots for leaf in leaf_capabilities(root))


@functools.cache
def _adapt_nested_runs() -> None:
    """Adds the capability to each run that begins inside a step. The framework has no hook for that."""
    agents: Any = Agent
    prepare = agents._prepare_run

    @functools.wraps(prepare)
    def prepare_run(agent: Agent[Any, Any], *args: Any, **options: Any) -> Any:
        given = options.get("capabilities") or ()
        if context.get().run and not _is_durable([agent.root_capability, *given]) and (step := enclosing_step()):
            nested = Durable()
            nested._parent = step
            options["capabilities"] = [*given, nested]
        return prepare(agent, *args, **options)

    agents._prepare_run = prepare_run


def _arguments_in(ctx: RunContext[Any]) -> object:
    """Returns the arguments of the running tool as the model has sent them. Their validated form may differ in each attempt."""
    calls = (call for message in reversed(ctx.messages) for call in getattr(message, "tool_calls", ()))
    return next((call.args for call in calls if call.tool_call_id == ctx.tool_call_id), ctx.tool_call_id)


@dataclass
class _DurableToolset(WrapperToolset[Any]):
    actions: AgentActions

    async def get_tools(self, ctx: RunContext[Any]) -> dict[str, ToolsetTool[Any]]:
        tools = await super().get_tools(ctx)
        if self.actions.adapter.at_most_once:
            agent: Any = ctx.agent
            own = agent._function_toolset  # `prepare` may hide its tools
            sources: list[AbstractToolset[Any]] = []
            self.wrapped.apply(sources.append)
            may_grow = any(source is not own for source in sources) or not tools.keys() <= own.tools.keys()
            self.actions.adapter.tool_names.add([*tools, *own.tools], may_grow=may_grow)
        return tools

    async def call_tool(
        self, name: str, tool_args: dict[str, Any], ctx: RunContext[Any], tool: ToolsetTool[Any]
    ) -> Any:
        if name in self.actions.plain_tools:
            try:
                with setting(in_plain_code, self.actions):
                    return await self.wrapped.call_tool(name, tool_args, ctx, tool)
            except PawlError as e:
                if e.code != "canceled":
                    raise
                self.actions.stop = Stopped(str(e))
                return STOPPED_TOOL

        each_try = TryInput(tool_args)

        async def run() -> Any:
            try:
                result = await self.wrapped.call_tool(name, each_try.take(), ctx, tool)
            except ValidationError as e:  # the framework treats both alike, and only ModelRetry can be rebuilt
                if name in self.actions.adapter.at_most_once:  # the invalid value may be the partner's receipt
                    raise
                raise exceptions.ModelRetry(str(e)) from e
            whole: ToolReturn[Any] = result if isinstance(result, ToolReturn) else ToolReturn(result)
            return {"whole": whole is result, "result": _TOOL_RETURN.dump_python(whole, mode="json", by_alias=True)}

        try:
            recorded = await self.actions.call_tool(
                name, ctx.tool_call_id or "", _arguments_in(ctx), Step(run, shared_in(ctx))
            )
        except Stopped:
            return STOPPED_TOOL  # the next model call raises Stopped, with a result for every tool call
        if self.actions.parent:
            self.actions.parent.spend(ctx.usage, {"tool_calls": 1})
        if recorded.__class__ is not dict or recorded.keys() != {"whole", "result"}:  # an operator has settled the call
            return recorded
        result = _TOOL_RETURN.validate_python(recorded["result"])
        return result if recorded["whole"] else result.return_value
