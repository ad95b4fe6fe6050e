"""Runs the patterns of a framework for Python in each way that compare.py judges."""

import asyncio
import contextlib
import gc
import json
import os
import sys
import urllib.request
from dataclasses import dataclass, field

import pawl
from pawl.agents import tool_key
from pawl.testing import advance, explore

WAYS = ["workflow", "workflow, each step", "method, each step"]

FEW_ATTEMPTS = pawl.backoff(attempts=8, first="500ms")
PATTERNS = {}
effects, tried, attempts = [], set(), []


@dataclass
class Cart:
    items: list = field(default_factory=list)
    total: int = 0


def pattern(function):
    """The docstring is the row in the guide. The argument is None without Pawl, and otherwise those of an adapter."""
    PATTERNS[function.__doc__] = function
    return function


def effect(name):
    effects.append([name, tool_key() if pawl.current() else str(len(effects))])
    return f"{name} is done"


def plain_in_workflow(owner, *callbacks):
    """Returns the `plain_tools` for callbacks that use Pawl, which only a method notices by itself."""
    return () if owner else callbacks


async def own_action(owner, name):
    """Protects an effect as code of the method must."""
    if not pawl.current():
        return effect(name)
    return await pawl.act(*owner, name, lambda key: effects.append([name, key]) or f"{name} is done")


async def find(order: int) -> str:
    return effect("find")


async def refund(order: int) -> str:
    return effect("refund")


async def hang(order: int) -> str:
    effect("hang")
    await asyncio.Event().wait()


async def result_of(name, owner):
    attempts.append(name)
    try:
        return repr(await PATTERNS[name](owner))
    except Exception as e:  # noqa: BLE001 - it is compared
        return f"raised {type(e).__name__}: {e}"


@contextlib.contextmanager
def suspending(operation):
    """Fails every other try of an action before its code, so that the run goes to disk and replays.

    The step that records the class of a model's last error has that class only from memory, as the guide says.
    """
    if operation.kind == "action" and "each step" in operation.actor and not operation.name.endswith(" error"):
        if (step := (operation.actor, operation.name)) not in tried:
            tried.add(step)
            raise pawl.NotDone("a replay comes first", after="10m")
        tried.remove(step)
    yield


@pawl.workflow
async def flow(name: str) -> list[str]:
    result = await result_of(name, ())
    first = await pawl.act("first result", lambda _: result)
    await pawl.sleep("replay", "1h")
    return [first, result]


class Host(pawl.Actor, actions_only=True):
    notes: list[str] = []  # noqa: RUF012 - it is a field

    async def run(self, name: str) -> list[str]:
        result = await result_of(name, (self,))
        first = await pawl.act(self, "first result", lambda _: result)
        await pawl.act(self, "replay", rest_once)
        return [first, result]


def rest_once(key):
    if key not in tried:
        tried.add(key)
        raise pawl.Retry("a replay comes first", after="10m")


def observed(results):
    with urllib.request.urlopen(os.environ["OPENAI_BASE_URL"]) as answer:
        seen = {"results": results, "effects": effects[:], "requests": json.load(answer), "attempts": len(attempts)}
    del effects[:], attempts[:]
    return seen


def observe(names):
    """Returns what the patterns have done, by pattern and way. One engine runs them all."""
    seen = {name: {} for name in names}

    async def scenario():
        for name in names:
            print(name, file=sys.stderr)
            seen[name]["without Pawl"] = observed([await result_of(name, None)])
            for way in WAYS:
                target = flow.ref(f"{name} {way}") if "workflow" in way else Host.ref(f"{name} {way}").run
                started = await pawl.start(target, name)
                await advance("2d")
                seen[name][way] = observed(await started.aresult())

    try:
        explore([flow, Host], scenario, failures=0, rests=True)
    except AssertionError as e:
        observed([])
        seen[next((name for name in names if len(seen[name]) <= len(WAYS)), names[-1])]["error"] = str(e)
    return seen


def main(groups):
    gc.freeze()  # the frameworks have many objects
    gc.set_threshold(100_000)
    pawl.around(suspending)
    seen = dict.fromkeys(PATTERNS)
    for names in json.loads(groups):
        seen |= observe(names)
    print(json.dumps(seen))
