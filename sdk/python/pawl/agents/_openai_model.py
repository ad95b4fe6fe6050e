"""A model of the OpenAI Agents SDK whose calls are actions."""

import copy
from collections.abc import AsyncIterator, Awaitable, Callable
from typing import Any, Literal

import agents
import openai
from agents import Model, ModelProvider, ModelResponse, ModelSettings, TResponseInputItem
from agents.items import TResponseOutputItem, TResponseStreamEvent
from openai.types.responses import Response

from .._wire.errors import Retry
from ._actions import NO_FINISH_REASON, Show
from ._errors import Stopped
from ._openai_callbacks import running
from ._openai_records import (
    Record,
    ends_answer,
    recorded_answer,
    recorded_event,
    recorded_stream,
    restored_answer,
    restored_event,
)

# The codes and types of errors that another attempt cannot help, although they come with status 429 or inside a stream.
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

    def get_live_input_mode(self) -> Literal["steer", "queue", "defer"]:
        return self._model.get_live_input_mode()

    async def _cleanup_on_run_end(self, owner: object) -> None:
        await self._model._cleanup_on_run_end(owner)

    async def get_response(
        self, system_instructions: str | None, input: str | list[TResponseInputItem], *args: Any, **options: Any
    ) -> ModelResponse:
        async def request(show: Show) -> Any:
            if not running.get().actions.streams:
                return recorded_answer(await self._model.get_response(system_instructions, input, *args, **options))
            events = _requiring_finish_reason(self._model).stream_response(system_instructions, input, *args, **options)
            return await _collect(events, show)

        return restored_answer(await self._call(input, request))

    async def stream_response(
        self, system_instructions: str | None, input: str | list[TResponseInputItem], *args: Any, **options: Any
    ) -> AsyncIterator[TResponseStreamEvent]:
        """Gives the framework the events only once they are recorded, since a stream cannot retract a
        failed attempt.
        """

        async def request(show: Show) -> Any:
            kept: list[dict[str, Any]] = []
            events = _requiring_finish_reason(self._model).stream_response(system_instructions, input, *args, **options)
            answer = await _collect(_keeping(events, kept), show)
            return {"events": kept, "usage": answer["usage"]}

        for event in (await self._call(input, request))["events"]:
            yield restored_event(event)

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


async def _keeping(events: AsyncIterator[Any], kept: list[dict[str, Any]]) -> AsyncIterator[Any]:
    """Adds the events to a list. The deltas of one text are joined, which keeps the record small."""
    async for event in events:
        plain, place = recorded_event(event), ("type", "item_id", "output_index", "content_index", "summary_index")
        if kept and isinstance(plain.get("delta"), str) and all(kept[-1].get(n) == plain.get(n) for n in place):
            kept[-1]["delta"] += plain["delta"]
        else:
            kept.append(plain)
        yield event


async def _collect(events: AsyncIterator[Any], show: Show) -> Record:
    """Reads a stream to its end, so that the model closes its connection and its span in this task."""
    end = None
    items: list[TResponseOutputItem] = []
    failure = None
    try:
        async for event in events:
            if event.type == "response.output_text.delta":
                show(event.delta)
            elif event.type == "response.output_item.done":
                items.append(event.item)
            elif ends_answer(event):
                end = event
            elif event.type in ("error", "response.error", "response.failed"):
                failure = (event.response.error or event) if event.type == "response.failed" else event
    except agents.ModelBehaviorError as e:
        if failure and getattr(failure, "code", None) not in _LASTING:
            raise Retry(e) from e
        raise
    if end is None:
        raise Retry(NO_FINISH_REASON)
    return recorded_stream(end, items)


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
