"""A model of the OpenAI Agents SDK whose calls are actions."""

import copy
from collections.abc import AsyncIterator, Awaitable, Callable
from typing import Any

import agents
import openai
from agents import Model, ModelProvider, ModelResponse, ModelSettings, TResponseInputItem
from agents.items import TResponseOutputItem, TResponseStreamEvent
from agents.usage import Usage, _mark_request_completed_without_usage, deserialize_usage, serialize_usage
from openai._models import construct_type
from openai.types.responses import Response

from .._wire.errors import Retry
from ._actions import NO_FINISH_REASON, Show
from ._errors import Stopped
from ._openai_callbacks import running

# The codes and types of errors that another try cannot help, although they come with status 429 or inside a stream.
_LASTING = {"insufficient_quota", "context_length_exceeded", "invalid_prompt", "invalid_request_error"}


class DurableProvider(ModelProvider):
    def __init__(self, provider: ModelProvider) -> None:
        self._provider = provider

    def get_model(self, model_name: str | None) -> Model:
        return DurableModel(self._provider.get_model(model_name))


def durable_model(model: str | Model | None) -> str | Model | None:
    """A name stays, since the framework derives default settings from it. DurableProvider resolves it."""
    return DurableModel(model) if isinstance(model, Model) and not isinstance(model, DurableModel) else model


class DurableModel(Model):
    def __init__(self, model: Model) -> None:
        self._model = model

    def get_default_model_settings(self) -> ModelSettings | None:
        return self._model.get_default_model_settings()

    def _get_request_settings(self, settings: ModelSettings, **request: Any) -> ModelSettings:
        return self._model._get_request_settings(settings, **request)

    async def _cleanup_on_run_end(self, owner: object) -> None:
        await self._model._cleanup_on_run_end(owner)

    async def get_response(
        self, system_instructions: str | None, input: str | list[TResponseInputItem], *args: Any, **options: Any
    ) -> ModelResponse:
        async def request(show: Show) -> Any:
            if not running.get().actions.streams:
                return _recorded(await self._model.get_response(system_instructions, input, *args, **options))
            events = _requiring_finish_reason(self._model).stream_response(system_instructions, input, *args, **options)
            return _recorded(await _collect(events, show))

        return _restored(await self._call(input, request))

    async def stream_response(
        self, system_instructions: str | None, input: str | list[TResponseInputItem], *args: Any, **options: Any
    ) -> AsyncIterator[TResponseStreamEvent]:
        """Gives the framework the events only once they are recorded, since a stream cannot take back a failed try."""

        async def request(show: Show) -> Any:
            kept: list[dict[str, Any]] = []
            events = _requiring_finish_reason(self._model).stream_response(system_instructions, input, *args, **options)
            response = await _collect(_keeping(events, kept), show)
            return {"events": kept, "usage": serialize_usage(response.usage)}

        for event in (await self._call(input, request))["events"]:
            restored: Any = construct_type(type_=TResponseStreamEvent, value=event)
            if restored.type == "response.completed" and not restored.response.usage:
                _mark_request_completed_without_usage(restored.response)
            yield restored

    async def _call(self, input: str | list[TResponseInputItem], request: Callable[[Show], Awaitable[Any]]) -> Any:
        run = running.get()

        async def one_try(show: Show) -> Any:
            try:
                return await request(show)
            except Exception as e:
                if run.retries and (retry := self._retry_for(e)):
                    raise retry from e
                raise

        try:
            answer = await run.actions.call_model(one_try)
        except Stopped as stop:
            stop.messages = list(agents.ItemHelpers.input_to_new_input_list(input))
            if stop.text:
                stop.messages.append({"role": "assistant", "content": stop.text})
            raise
        if run.actions.parent and run.usage:
            run.actions.parent.spend(run.usage, answer["usage"])
        return answer

    def _retry_for(self, error: Exception) -> Retry | None:
        if isinstance(error, openai.APIError) and (error.code or error.type) in _LASTING:
            return None
        advice = self._model.get_retry_advice(agents.ModelRetryAdviceRequest(error, 1, running.get().actions.streams))
        if advice and advice.suggested:
            return Retry(error, advice.retry_after)
        return Retry(error) if type(error) is openai.APIError else None  # the client's class for an error in a stream


def _json_of(item: Any) -> Any:
    return item.model_dump(mode="json", by_alias=True, exclude_unset=True, warnings=False)


async def _keeping(events: AsyncIterator[Any], kept: list[dict[str, Any]]) -> AsyncIterator[Any]:
    """Adds the events to a list. The deltas of one text are joined, which keeps the record small."""
    async for event in events:
        plain, place = _json_of(event), ("type", "item_id", "output_index", "content_index", "summary_index")
        if kept and isinstance(plain.get("delta"), str) and all(kept[-1].get(n) == plain.get(n) for n in place):
            kept[-1]["delta"] += plain["delta"]
        else:
            kept.append(plain)
        yield event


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
    output = [_json_of(item) for item in response.output]
    return vars(response) | {"output": output, "usage": serialize_usage(response.usage)}


def _restored(recorded: dict[str, Any]) -> ModelResponse:
    """Builds the items as the client does, without validation: servers send members and values that it does not know."""
    response = ModelResponse([], Usage(), None)
    output = Response.model_construct(output=recorded["output"]).output
    vars(response).update(recorded, output=output, usage=deserialize_usage(recorded["usage"]))
    return response
