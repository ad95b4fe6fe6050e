"""The model, by the chat-completions protocol: at OPENAI_BASE_URL, or else the scripted one in this process."""

import asyncio
import functools
import itertools
import os
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Literal

import openai
import pawl
import scripted
from openai.types.chat import ChatCompletionChunk, ChatCompletionMessageParam, ChatCompletionToolParam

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


@functools.cache
def client() -> openai.AsyncOpenAI:
    """Returns a client that does not retry: Pawl does, and counts the tries over restarts."""
    url = os.environ.get("OPENAI_BASE_URL") or scripted.start()
    return openai.AsyncOpenAI(base_url=url, api_key=os.environ.get("OPENAI_API_KEY", "none"), max_retries=0)


def estimate(messages: list[Message]) -> int:
    return sum(4 + len(m.text) // 4 for m in messages)


async def complete(
    history: list[Message], tools: list[ChatCompletionToolParam], show: Callable[[str], None], _key: str
) -> Message:
    """Streams the next message, and shows its text as it comes. After a cancel it returns the text so far."""
    reply, finished = Message("assistant"), False
    try:
        async with await client().chat.completions.create(
            model=os.environ.get("MODEL", "scripted"),
            messages=_as_sent(history),
            tools=tools,
            stream=True,
            stream_options={"include_usage": True},
        ) as chunks:
            async for chunk in chunks:
                show(_add(reply, chunk))
                finished = finished or any(choice.finish_reason for choice in chunk.choices)
    except asyncio.CancelledError:
        return Message("assistant", reply.text, tokens=estimate([*history, reply]), stopped=True)
    if not finished:
        raise pawl.Retry("the model has broken off")
    reply.tokens = reply.tokens or estimate([*history, reply])
    return reply


def _add(reply: Message, chunk: ChatCompletionChunk) -> str:
    """Adds a chunk to a message, and returns its text."""
    if chunk.usage:
        reply.tokens = chunk.usage.total_tokens
    if not chunk.choices:
        return ""
    delta = chunk.choices[0].delta
    for part in delta.tool_calls or []:
        reply.calls += [Call() for _ in range(len(reply.calls), part.index + 1)]
        call = reply.calls[part.index]
        call.id = part.id or call.id
        if part.function:
            call.name += part.function.name or ""
            call.arguments += part.function.arguments or ""
    reply.text += delta.content or ""
    return delta.content or ""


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
