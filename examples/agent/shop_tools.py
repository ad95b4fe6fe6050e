"""The tools of the agent. They stand for the systems of a shop, which keep their own books in shop.sqlite3."""

import asyncio
import json
import sqlite3
from contextlib import closing

import pawl
from model import Call
from openai.types.chat import ChatCompletionToolParam

DANGEROUS = {"refund"}
OFFERED: list[ChatCompletionToolParam] = [
    {
        "type": "function",
        "function": {
            "name": name,
            "description": description,
            "parameters": {"type": "object", "properties": {"order": {"type": "integer"}}, "required": ["order"]},
        },
    }
    for name, description in {
        "find_order": "Returns the item and the price of an order.",
        "track_parcel": "Returns where the parcel of an order is.",
        "refund": "Pays the price of an order back.",
    }.items()
]


async def run(call: Call, key: str) -> str:
    """Runs a tool. After a crash it may run again, with the same key, and the shop then refunds nothing twice."""
    order = _order_of(call)
    with closing(sqlite3.connect("shop.sqlite3")) as books, books:
        books.execute("CREATE TABLE IF NOT EXISTS requests (key PRIMARY KEY, call, tool, order_id)")
        books.execute("INSERT OR IGNORE INTO requests VALUES (?, ?, ?, ?)", (key, call.id, call.name, order))
    await asyncio.sleep(1)  # the answer is on its way: a bad moment for a crash
    return {
        "find_order": f"order {order}: a teapot, $24.00",
        "track_parcel": f"parcel {order}: damaged in transit",
        "refund": f"order {order}: $24.00 refunded",
    }[call.name]


def _order_of(call: Call) -> int:
    """The model's mistake is a declared error, which the model then sees. Pawl would retry any other exception."""
    if call.name not in (tool["function"]["name"] for tool in OFFERED):
        raise pawl.Failure(f"there is no tool {call.name}")
    try:
        return int(json.loads(call.arguments)["order"])
    except (ValueError, TypeError, KeyError) as e:
        raise pawl.Failure(f"the arguments have no number of an order: {e}") from e
