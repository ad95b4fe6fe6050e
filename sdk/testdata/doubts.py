"""The payments of TestADoubtIsNotForgotten; doubts.mjs and Doubts.java have the same."""

import os
import urllib.request
from collections.abc import Awaitable, Callable

import pawl

_direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
_seen: set[str] = set()


class Declined(pawl.Failure):
    pass


def post(path: str, key: str) -> None:
    _direct.open(urllib.request.Request(f"{os.environ['LEDGER']}/{path}", b"", {"Idempotency-Key": key})).close()


def charge(path: str, key: str) -> str:
    if key in _seen:
        raise Declined("insufficient funds")
    _seen.add(key)
    post(path, key)
    if path.endswith("visa"):
        raise pawl.Retry("status 503")
    return "amex"


@pawl.undo_function
def refund(path: str) -> None:
    post(path.replace("visa", "refund"), pawl.action_key())


async def pay(name: str, act: Callable[..., Awaitable[str]]) -> str:
    try:
        return await act("first", charge, f"{name}/visa", *([pawl.undo(refund)] if name.endswith("undo") else []))
    except Exception as e:
        if name.endswith("tested") and not pawl.outcome_unknown(e):
            raise
    return await act("second", charge, f"{name}/amex")


@pawl.workflow
async def order(name: str) -> str:
    return await pay(name, pawl.act_on)


class Till(pawl.Actor):
    card: str = ""

    async def pay(self) -> str:
        self.card = await pay(self.id, lambda *arguments: pawl.act_on(self, *arguments))
        return self.card


pawl.serve(order, refund, Till)
print("hosting", flush=True)
pawl.wait()
