"""The model, by the chat-completions protocol: at OPENAI_BASE_URL, or else the scripted one in this process."""

import asyncio
import functools
import itertools
import os
import uuid
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Literal

import openai
import pawl
import scripted
from openai.types.chat import ChatCompletionMessageParam, ChatCompletionToolParam
from openai.types.chat.chat_completion_chunk import ChoiceDeltaToolCall

TEMPORARY = (openai.RateLimitError, openai.InternalServerError, openai.APIConnectionError)


@dataclass
class Call:
    id: str = ""
    name: str = ""
    arguments: str = ""


@dataclass
class Message:
    role: Literal["user", "assistant", "tool", "note"]  # a note is not shown to the model
    text: str = ""
    calls: list[Call] = field(default_factory=list)  # that an assistant makes
    call: str = ""  # that a tool answers
    tokens: int = 0
    stopped: bool = False
    cut_off: bool = False  # by the model's limit on tokens, or by a filter
    rejected: bool = False  # on a note: the model has rejected this turn, so later requests leave it out


class Rejected(pawl.Failure):
    """The model rejects a turn even without the history before it, for example because the prompt is too long."""


@functools.cache
def client() -> openai.AsyncOpenAI:
    """Returns a client that does not retry: Pawl does, and counts the attempts across restarts."""
    url = os.environ.get("OPENAI_BASE_URL") or scripted.start()
    return openai.AsyncOpenAI(base_url=url, api_key=os.environ.get("OPENAI_API_KEY", "none"), max_retries=0)


def estimate(messages: list[Message]) -> int:
    return sum(4 + len(m.text) // 4 for m in messages)


def without_rejected_turns(history: list[Message]) -> list[Message]:
    kept: list[Message] = []
    turn_start = 0
    for m in history:
        if m.role == "user":
            turn_start = len(kept)
        kept.append(m)
        if m.rejected:
            del kept[turn_start:]
    return kept


async def complete(
    history: list[Message], tools: list[ChatCompletionToolParam], show: Callable[[str], None], _key: str
) -> Message:
    """Streams the next message, and shows its text as it comes. If canceled, it returns the text so far.

    Servers have no common code for a request that exceeds the context. So after any rejection, the request is
    repeated without the older half of its turns.
    """
    while True:
        try:
            return await _stream(history, tools, show)
        except openai.APIError as e:
            if getattr(e, "status_code", None) not in (400, 413) and e.code != "context_length_exceeded":
                if type(e) is openai.APIError:  # the client's class for an error inside the stream
                    raise pawl.Retry(e) from e
                if isinstance(e, TEMPORARY):
                    raise
                raise pawl.Failure(e.message) from e  # such as a wrong key, which no retry can fix
            later_turns = [n for n, m in enumerate(history) if m.role == "user" and n > 0]
            if not later_turns:
                raise Rejected(f"the model has rejected this turn: {e.message}") from e
            history = history[later_turns[len(later_turns) // 2] :]


async def _stream(history: list[Message], tools: list[ChatCompletionToolParam], show: Callable[[str], None]) -> Message:
    reply, finish_reason = Message("assistant"), None
    open_calls: dict[int | None, Call] = {}
    try:
        async with await client().chat.completions.create(
            model=os.environ.get("MODEL", "scripted"),
            messages=_as_sent(history),
            tools=tools,
            stream=True,
            stream_options={"include_usage": True},
        ) as chunks:
            async for chunk in chunks:
                reply.tokens = chunk.usage.total_tokens if chunk.usage else reply.tokens
                for choice in chunk.choices or ():
                    finish_reason = choice.finish_reason or finish_reason
                    if delta := choice.delta:
                        text = delta.content or delta.refusal or ""
                        reply.text += text
                        show(text)
                        for part in delta.tool_calls or ():
                            _add_to_calls(reply.calls, open_calls, part)
    except asyncio.CancelledError:
        return Message("assistant", reply.text, tokens=estimate([*history, reply]), stopped=True)
    if not finish_reason:
        raise pawl.Retry("the model has broken off")
    if finish_reason in ("length", "content_filter"):
        reply.calls, reply.cut_off = [], True  # their arguments may be incomplete
    reply.tokens = reply.tokens or estimate([*history, reply])
    return reply


def _add_to_calls(calls: list[Call], open_calls: dict[int | None, Call], part: ChoiceDeltaToolCall) -> None:
    """Adds a piece of a tool call. `open_calls` has the latest call for each index.

    Some servers send no index, or the same index for all calls. There a new id, or else a name, begins the next call.
    """
    name, arguments = (part.function.name, part.function.arguments) if part.function else (None, None)
    call = open_calls.get(part.index)
    if call is None or (part.id != call.id if part.id else name and call.name):
        call = Call(part.id or f"call_{uuid.uuid4().hex}")
        calls.append(call)
    open_calls[part.index] = open_calls[None] = call
    call.name = name or call.name
    call.arguments += arguments or ""


def _as_sent(history: list[Message]) -> list[ChatCompletionMessageParam]:
    sent: list[ChatCompletionMessageParam] = [{"role": "system", "content": "You help the customers of a shop."}]
    for m in itertools.dropwhile(lambda m: m.role == "tool", history):  # their calls are before the history
        if m.role == "user":
            sent.append({"role": "user", "content": m.text})
        elif m.role == "tool":
            sent.append({"role": "tool", "content": m.text, "tool_call_id": m.call})
        elif m.calls:
            sent.append({"role": "assistant", "content": m.text, "tool_calls": [
                {"id": c.id, "type": "function", "function": {"name": c.name, "arguments": c.arguments}} for c in m.calls
            ]})  # fmt: skip
        elif m.role == "assistant" and m.text:
            sent.append({"role": "assistant", "content": m.text})
    return sent
