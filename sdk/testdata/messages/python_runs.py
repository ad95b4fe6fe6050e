"""Mistakes and failures in the runs of workflows."""

import asyncio
import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

import pawl
from python_situations import logged, situation


def charge(cents: int, key: str) -> None: ...


def result_of(name: str, function: Callable[[], Any]) -> Any:
    """Hosts a function as a workflow, and waits for its run."""
    pawl.serve(workflow := pawl.workflow(name=name)(function))
    return pawl.start(workflow.ref("1")).result()


def after_deployment(name: str, before: Callable[[], Any], after: Callable[[], Any]) -> Any:
    """Replaces the code of a run while the run waits for the event "packed"."""
    pawl.serve(old := pawl.workflow(name=name)(before))
    pawl.start(old.ref("1"))
    while old.runs()[0].at != ["packed"]:
        time.sleep(0.01)
    pawl.close()
    pawl.serve(new := pawl.workflow(name=name)(after))
    pawl.offer(new.ref("1"), "packed", True)
    return pawl.attach(new.ref("1")).result()


def buggy() -> None:
    pawl.act_on("charge", charge, 100)
    raise ValueError("sold out")


@situation("A workflow raises an exception that is not a Failure")
def _() -> None:
    result_of("checkout", buggy)


@situation("A workflow raises an exception that is not a Failure: the log")
def _() -> str:
    return logged("the workflow checkout/1")


@situation("An action uses up its attempts")
def _() -> None:
    def ship(parcel: str, key: str) -> None:
        raise RuntimeError("503")

    result_of("shipment", lambda: pawl.act_on("ship", ship, "p1", pawl.backoff(attempts=2, first="1ms")))


@situation("An action starts another action")
def _() -> None:
    result_of("nested", lambda: pawl.act("ship", lambda key: pawl.act_on("charge", charge, 100)))


@situation("An action's function has an optional parameter that may be meant for the idempotency key")
def _() -> None:
    def embed(text: str, request_id: str | None = None) -> None: ...

    result_of("index", lambda: pawl.act_on("embed", embed, "hello"))


@situation("A workflow forgets to await an action")
def _() -> None:
    async def forgetful() -> None:
        pawl.act_on("charge", charge, 100)
        await asyncio.sleep(0)

    result_of("forgetful", forgetful)


@situation("A workflow uses the result of ask as a condition")
def _() -> None:
    result_of("approval", lambda: "yes" if pawl.ask("approved", bool) else "no")


@situation("You check a workflow that reads the clock")
def _() -> str:
    @pawl.workflow
    def stamp() -> float:
        return time.time()

    return "\n".join(finding for finding in pawl.check(stamp) if "clock" in finding)


# The deployments come last, because they end the hosting of all other code.
@situation("You rename a step while a run is open")
def _() -> None:
    def with_step(name: str) -> Callable[[], None]:
        def code() -> None:
            pawl.act_on(name, charge, 100)
            pawl.receive("packed", bool)

        return code

    after_deployment("payment", with_step("charge"), with_step("collect"))


@situation("You rename a field of an action's result while a run is open")
def _() -> None:
    @dataclass
    class Before:
        cents: int = 0

    @dataclass
    class After:
        amount: int = 0

    def with_result(kind: type) -> Callable[[], None]:
        def code() -> None:
            pawl.act("quote", lambda key: kind(100), returns=kind)
            pawl.receive("packed", bool)

        return code

    after_deployment("quote", with_result(Before), with_result(After))
