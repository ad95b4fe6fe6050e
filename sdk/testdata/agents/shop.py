"""What the workers in Python share."""

import asyncio
import os
from contextvars import ContextVar
from dataclasses import dataclass
from datetime import date

import httpx2
import pawl
from pawl.agents import tool_key

QUICK = pawl.Backoff(attempts=4, first="10ms")
IMPATIENT = pawl.Backoff(attempts=1, timeout="200ms")
TLS = httpx2.create_ssl_context()  # loading it for each request would take most of the tests' time
_chat = ContextVar[pawl.Actor]("chat")  # whose method runs the agent


class Counter(pawl.Actor):
    total: int = 0

    async def add(self) -> int:
        self.total += 1
        return self.total


async def count(order: int) -> str:
    """A plain tool, which uses Pawl itself."""
    return f"counted {await pawl.once('count', Counter.ref('all').add)}"


@dataclass
class Order:
    order: int


@dataclass
class Weight:
    grams: int
    volume: float
    at: date


def weigh(order: int) -> Weight:
    """Runs in a thread, which must have the key too. Its result is not plain JSON."""
    assert tool_key()
    return Weight(2**70, float("nan"), date(1970, 1, 1))


async def wait(order: int) -> str:
    """A plain tool with an action of its own."""
    return await pawl.act(_chat.get(), "wait", lambda key: post("wait", key))


async def think_it_over(order: int) -> str:
    """A plain tool of a workflow, whose run goes to disk in it."""
    await pawl.sleep("think", "2.5s")
    return "yes"


async def run_late(run, unanswered):
    """Begins a run after another has ended, while a third is under way."""
    waiting = asyncio.ensure_future(run(unanswered))
    try:
        await run("One?")
        await run("Two?")
    finally:
        waiting.cancel()


async def is_approved():
    """After a stop, the agent still runs, so that each of its calls gets a result."""
    try:
        return await (await pawl.ask("approval", bool)).aresult()
    except pawl.PawlError:
        return False


def options(chat):
    """Returns the options of an adapter, and gives the plain tools their actor."""
    _chat.set(chat)
    return {
        "preview": None if "whole" in chat.id else chat.events,
        "plain_tools": ["count", "wait"],
        "model_policy": IMPATIENT if "impatient" in chat.id else QUICK,
        "tool_policy": QUICK,
        "limits": [pawl.Limit("model", at_once=1)],
    }


async def request(tool):
    return await post(tool, tool_key())


async def post(tool, key):
    async with httpx2.AsyncClient(timeout=None, verify=TLS) as client:
        response = await client.post(os.environ["SHOP"], json={"tool": tool, "key": key})
    return response.json()


def serve(*hosted):
    pawl.serve(*hosted, Counter)
    print("ready", flush=True)
    pawl.wait()
