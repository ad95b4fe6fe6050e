"""A model of Pydantic AI whose calls are actions."""

from collections.abc import AsyncGenerator
from contextlib import asynccontextmanager
from typing import Any

from pydantic_ai import RunContext, RunUsage, exceptions
from pydantic_ai.messages import (
    ModelMessage,
    ModelMessagesTypeAdapter,
    ModelResponse,
    PartDeltaEvent,
    PartStartEvent,
    TextPart,
    TextPartDelta,
)
from pydantic_ai.models import (
    CompletedStreamedResponse,
    Model,
    ModelRequestParameters,
    StreamedResponse,
)
from pydantic_ai.models.wrapper import WrapperModel
from pydantic_ai.settings import ModelSettings

from .._wire.errors import Retry, members_of
from ._actions import NO_FINISH_REASON, AgentActions, Show
from ._pydantic_callbacks import USAGE

_TEMPORARY = (
    exceptions.ModelRateLimitError,
    exceptions.ModelUnavailableError,
    exceptions.ModelServerError,
    exceptions.ModelConnectionError,
    exceptions.ModelEmptyResponseError,
)


class DurableModel(WrapperModel):
    def __init__(self, wrapped: Model, actions: AgentActions, usage: RunUsage) -> None:
        super().__init__(wrapped)
        self._actions, self._usage = actions, usage

    async def request(
        self,
        messages: list[ModelMessage],
        model_settings: ModelSettings | None,
        model_request_parameters: ModelRequestParameters,
        streams: bool = False,
    ) -> ModelResponse:
        settings = model_settings or ModelSettings()
        parent = self._actions.parent  # a nested run keeps the retries of its client
        if not parent and "max_retries" not in self.wrapped.unsupported_settings:
            settings = settings | ModelSettings(max_retries=0)  # Pawl retries, and counts the attempts over restarts

        async def one_try(show: Show) -> Any:
            try:
                if streams or self._actions.streams:
                    response = await self._stream(messages, settings, model_request_parameters, show)
                else:
                    response = await self.wrapped.request(messages, settings, model_request_parameters)
            except Exception as e:
                for member in members_of(e):  # a FallbackModel raises a group
                    if not parent and _is_temporary(member):
                        raise Retry(member, getattr(member, "retry_after", None)) from e
                raise
            return ModelMessagesTypeAdapter.dump_python([response], mode="json")

        (response,) = ModelMessagesTypeAdapter.validate_python(await self._actions.call_model(one_try))
        assert isinstance(response, ModelResponse)
        if parent:
            parent.spend(self._usage, USAGE.dump_python(RunUsage(requests=1) + response.usage, mode="json"))
        return response

    @asynccontextmanager
    async def request_stream(
        self,
        messages: list[ModelMessage],
        model_settings: ModelSettings | None,
        model_request_parameters: ModelRequestParameters,
        run_context: RunContext[Any] | None = None,
    ) -> AsyncGenerator[StreamedResponse]:
        """Gives the framework an answer only once it is recorded, since a stream cannot retract a failed attempt."""
        response = await self.request(messages, model_settings, model_request_parameters, streams=True)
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
