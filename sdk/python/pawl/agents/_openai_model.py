"""A model of the OpenAI Agents SDK whose calls are actions."""

import copy
from collections.abc import AsyncIterator
from typing import Any

import agents
import openai
from agents import Model, ModelProvider, ModelResponse, ModelSettings, TResponseInputItem
from agents.items import TResponseOutputItem, TResponseStreamEvent
from agents.usage import Usage, deserialize_usage, serialize_usage
from openai.types.responses import Response

from .._running.context import context
from .._wire.errors import Retry
from ._actions import NO_FINISH_REASON, AgentActions, Show, Stopped

# The codes and types of errors that another try cannot help, although they come with status 429 or inside a stream.
_LASTING = {"insufficient_quota", "context_length_exceeded", "invalid_prompt", "invalid_request_error"}


class DurableProvider(ModelProvider):
    def __init__(self, provider: ModelProvider, actions: AgentActions) -> None:
        self._provider, self._actions = provider, actions

    def get_model(self, model_name: str | None) -> Model:
        return DurableModel(self._provider.get_model(model_name), self._actions)


class DurableModel(Model):
    def __init__(self, model: Model, actions: AgentActions) -> None:
        self._model, self._actions = model, actions

    def get_default_model_settings(self) -> ModelSettings | None:
        return self._model.get_default_model_settings()

    def _get_request_settings(self, settings: ModelSettings, **request: Any) -> ModelSettings:
        return self._model._get_request_settings(settings, **request)

    async def _cleanup_on_run_end(self, owner: object) -> None:
        await self._model._cleanup_on_run_end(owner)

    async def get_response(
        self, system_instructions: str | None, input: str | list[TResponseInputItem], *args: Any, **options: Any
    ) -> ModelResponse:
        async def request(show: Show | None) -> ModelResponse:
            try:
                if show is None:
                    return await self._model.get_response(system_instructions, input, *args, **options)
                model = _requiring_finish_reason(self._model)
                return await _collect(model.stream_response(system_instructions, input, *args, **options), show)
            except Exception as e:
                if retry := self._retry_for(e):
                    raise retry from e
                raise

        async def one_try(show: Show) -> Any:
            return _recorded(await request(show if self._actions.streams else None))

        if context.get().action:  # an agent that serves as a tool inherits this model, and is a part of that action
            return await request(None)
        try:
            return _restored(await self._actions.call_model(one_try))
        except Stopped as stop:
            stop.messages = list(agents.ItemHelpers.input_to_new_input_list(input))
            if stop.text:
                stop.messages.append({"role": "assistant", "content": stop.text})
            raise

    def stream_response(self, *args: Any, **options: Any) -> AsyncIterator[TResponseStreamEvent]:
        """Only an agent that serves as a tool can stream, and that is a part of the tool's action."""
        return _requiring_finish_reason(self._model).stream_response(*args, **options)

    def _retry_for(self, error: Exception) -> Retry | None:
        if isinstance(error, openai.APIError) and (error.code or error.type) in _LASTING:
            return None
        advice = self._model.get_retry_advice(agents.ModelRetryAdviceRequest(error, 1, self._actions.streams))
        if advice and advice.suggested:
            return Retry(error, advice.retry_after)
        return Retry(error) if type(error) is openai.APIError else None  # the client's class for an error in a stream


async def _collect(events: AsyncIterator[Any], show: Show) -> ModelResponse:
    """Reads a stream to its end, so that the model closes its connection and its span in this task."""
    response: Response | None = None
    items: list[TResponseOutputItem] = []
    failure = None
    try:
        async for event in events:
            if event.type == "response.output_text.delta":
                show(event.delta)
            elif event.type == "response.output_item.done":
                items.append(event.item)
            elif event.type == "response.completed":
                response = event.response
            elif event.type in ("error", "response.error", "response.failed"):
                failure = (event.response.error or event) if event.type == "response.failed" else event
    except agents.ModelBehaviorError as e:
        if failure and getattr(failure, "code", None) not in _LASTING:
            raise Retry(e) from e
        raise
    if response is None:
        raise Retry(NO_FINISH_REASON)
    usage = deserialize_usage({**(response.usage.model_dump() if response.usage else {}), "requests": 1})
    return ModelResponse(response.output or items, usage, response.id, getattr(response, "_request_id", None))


def _requiring_finish_reason(model: Model) -> Model:
    """The framework reports a chat completion that was cut off as complete, unless the server is OpenAI's own."""
    if not isinstance(model, agents.OpenAIChatCompletionsModel):
        return model

    async def fetch_response(*args: Any, **options: Any) -> tuple[Response, _FinishedChunks]:
        response, chunks = await model._fetch_response(*args, **options)
        return response, _FinishedChunks(chunks)

    checking = copy.copy(model)
    vars(checking)["_fetch_response"] = fetch_response
    return checking


class _FinishedChunks:
    """Stands in for the client's stream of chunks, and raises Retry if it ends without a finish reason."""

    def __init__(self, chunks: Any) -> None:
        self._chunks = chunks

    def __getattr__(self, name: str) -> Any:
        return getattr(self._chunks, name)

    async def __aiter__(self) -> AsyncIterator[Any]:
        finished = False
        async for chunk in self._chunks:
            finished = finished or any(choice.finish_reason for choice in chunk.choices or ())
            yield chunk
        if not finished:
            raise Retry(NO_FINISH_REASON)


def _recorded(response: ModelResponse) -> dict[str, Any]:
    output = [
        item.model_dump(mode="json", by_alias=True, exclude_unset=True, warnings=False) for item in response.output
    ]
    return vars(response) | {"output": output, "usage": serialize_usage(response.usage)}


def _restored(recorded: dict[str, Any]) -> ModelResponse:
    """Builds the items as the client does, without validation: servers send members and values that it does not know."""
    response = ModelResponse([], Usage(), None)
    output = Response.model_construct(output=recorded["output"]).output
    vars(response).update(recorded, output=output, usage=deserialize_usage(recorded["usage"]))
    return response
