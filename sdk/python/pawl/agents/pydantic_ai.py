"""Makes an agent of Pydantic AI durable: `await agent.run(prompt, capabilities=[Durable(self)])`."""

from collections.abc import AsyncGenerator, Collection, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass
from typing import Any

from pydantic import TypeAdapter, ValidationError
from pydantic_ai import AgentRunResult, DeferredToolRequests, RunContext, exceptions
from pydantic_ai.capabilities import AbstractCapability, CapabilityOrdering
from pydantic_ai.messages import (
    ModelMessage,
    ModelMessagesTypeAdapter,
    ModelResponse,
    PartDeltaEvent,
    PartStartEvent,
    TextPart,
    TextPartDelta,
    ToolReturn,
)
from pydantic_ai.models import (
    CompletedStreamedResponse,
    Model,
    ModelRequestContext,
    ModelRequestParameters,
    StreamedResponse,
)
from pydantic_ai.models.wrapper import WrapperModel
from pydantic_ai.settings import ModelSettings
from pydantic_ai.toolsets import AbstractToolset, ToolsetTool, WrapperToolset

from .._calls.actor import Actor
from .._running.backoff import Backoff
from .._running.limit import Limit
from .._running.log import Log
from .._wire.errors import PawlError, Retry, members_of
from ._actions import DEFAULT_POLICY, NO_FINISH_REASON, STOPPED_TOOL, AgentActions, Show, Stopped

__all__ = ["Durable"]

_TEMPORARY = (
    exceptions.ModelRateLimitError,
    exceptions.ModelUnavailableError,
    exceptions.ModelServerError,
    exceptions.ModelConnectionError,
    exceptions.ModelEmptyResponseError,
)
_TOOL_RETURN: TypeAdapter[ToolReturn[Any]] = TypeAdapter(ToolReturn)


class Durable(AbstractCapability[Any]):
    """A capability that runs each model call and each tool as an action of the actor's running method.

    Make it in the method. Two of them in one method need different names. In a workflow, leave out the actor.

    The model's text is streamed to the previews of the log `preview`. The tools named in `plain_tools` run as code of
    the method instead, so they can call actors and make their own actions. Each try of a model call waits for `limits`.
    After a cancel the run raises `Stopped`.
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
        super().__init__()
        self._actions = AgentActions(actor, name, preview, plain_tools, model_policy, tool_policy, limits)
        self._history: list[ModelMessage] = []  # at the last model call

    @classmethod
    def get_serialization_name(cls) -> None:
        """An agent's specification cannot name this capability, because it holds an actor."""

    def get_ordering(self) -> CapabilityOrdering:
        return CapabilityOrdering(position="innermost")

    def get_wrapper_model(self, model: Model) -> Model:
        return _DurableModel(model, self._actions)

    def get_wrapper_toolset(self, toolset: AbstractToolset[Any]) -> AbstractToolset[Any]:
        return _DurableToolset(toolset, self._actions)

    async def before_model_request(
        self, ctx: RunContext[Any], request_context: ModelRequestContext
    ) -> ModelRequestContext:
        self._history = list(ctx.messages)  # the context of on_run_error has only the messages before the run
        return request_context

    async def after_run(self, ctx: RunContext[Any], *, result: AgentRunResult[Any]) -> AgentRunResult[Any]:
        """Reports a stop of the last tools. A run that waits for an approval learns of the stop from its question."""
        if (stop := self._actions.stop) and not isinstance(result.output, DeferredToolRequests):
            stop.messages = result.all_messages()
            raise stop
        return result

    async def on_run_error(self, ctx: RunContext[Any], *, error: BaseException) -> AgentRunResult[Any]:
        if isinstance(error, Stopped):
            error.messages = list(self._history)
            if error.text:
                error.messages.append(ModelResponse([TextPart(error.text)], state="interrupted"))
        raise error


class _DurableModel(WrapperModel):
    def __init__(self, wrapped: Model, actions: AgentActions) -> None:
        super().__init__(wrapped)
        self._actions = actions

    async def request(
        self,
        messages: list[ModelMessage],
        model_settings: ModelSettings | None,
        model_request_parameters: ModelRequestParameters,
    ) -> ModelResponse:
        settings = model_settings or ModelSettings()
        if "max_retries" not in self.wrapped.unsupported_settings:
            settings = settings | ModelSettings(max_retries=0)  # Pawl retries, and counts the tries over restarts

        async def one_try(show: Show) -> Any:
            try:
                if self._actions.streams:
                    response = await self._stream(messages, settings, model_request_parameters, show)
                else:
                    response = await self.wrapped.request(messages, settings, model_request_parameters)
            except Exception as e:
                for member in members_of(e):  # a FallbackModel raises a group
                    if _is_temporary(member):
                        raise Retry(member, getattr(member, "retry_after", None)) from e
                raise
            return ModelMessagesTypeAdapter.dump_python([response], mode="json")

        (response,) = ModelMessagesTypeAdapter.validate_python(await self._actions.call_model(one_try))
        assert isinstance(response, ModelResponse)
        return response

    @asynccontextmanager
    async def request_stream(
        self,
        messages: list[ModelMessage],
        model_settings: ModelSettings | None,
        model_request_parameters: ModelRequestParameters,
        run_context: RunContext[Any] | None = None,
    ) -> AsyncGenerator[StreamedResponse, None]:
        """Gives the framework an answer only once it is recorded, since a stream cannot take back a failed try."""
        response = await self.request(messages, model_settings, model_request_parameters)
        yield CompletedStreamedResponse(response, model_request_parameters=model_request_parameters, replay_events=True)

    async def _stream(
        self, messages: list[ModelMessage], settings: ModelSettings, parameters: ModelRequestParameters, show: Show
    ) -> ModelResponse:
        async with self.wrapped.request_stream(messages, settings, parameters) as stream:
            async for event in stream:
                if isinstance(event, PartStartEvent) and isinstance(event.part, TextPart):
                    show(event.part.content)
                elif isinstance(event, PartDeltaEvent) and isinstance(event.delta, TextPartDelta):
                    show(event.delta.content_delta)
        response = stream.get()
        # Pydantic AI reports a chat completion that was cut off as complete. Only this attribute tells the difference.
        if response.state == "incomplete" or not getattr(stream, "_has_finish_reason", True):
            raise Retry(NO_FINISH_REASON)
        return response


def _is_temporary(error: BaseException) -> bool:
    """An error inside a stream is temporary unless the provider has given it a category that says otherwise."""
    lasting = (exceptions.ModelRequestRejectedError, exceptions.ModelQuotaExceededError)
    in_stream = isinstance(error, exceptions.ModelAPIError) and error.in_stream
    return isinstance(error, _TEMPORARY) or (in_stream and not isinstance(error, lasting))


@dataclass
class _DurableToolset(WrapperToolset[Any]):
    actions: AgentActions

    async def call_tool(
        self, name: str, tool_args: dict[str, Any], ctx: RunContext[Any], tool: ToolsetTool[Any]
    ) -> Any:
        if name in self.actions.plain_tools:
            try:
                return await self.wrapped.call_tool(name, tool_args, ctx, tool)
            except PawlError as e:
                if e.code != "canceled":
                    raise
                self.actions.stop = Stopped(str(e))
                return STOPPED_TOOL

        async def run() -> Any:
            try:
                result = await self.wrapped.call_tool(name, tool_args, ctx, tool)
            except ValidationError as e:  # the framework treats both alike, and only ModelRetry can be rebuilt
                raise exceptions.ModelRetry(str(e)) from e
            whole: ToolReturn[Any] = result if isinstance(result, ToolReturn) else ToolReturn(result)
            return {"whole": whole is result, "result": _TOOL_RETURN.dump_python(whole, mode="json", by_alias=True)}

        try:
            recorded = await self.actions.call_tool(name, ctx.tool_call_id or "", run)
        except Stopped:
            return STOPPED_TOOL  # the next model call raises Stopped, with a result for every tool call
        result = _TOOL_RETURN.validate_python(recorded["result"])
        return result if recorded["whole"] else result.return_value
