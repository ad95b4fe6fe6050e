"""Measures the rehearsal of open runs with ten recorded steps. Usage: rehearsal.py [RUNS]"""

import asyncio
import contextlib
import os
import subprocess
import sys
import tempfile
import threading
import time

import pawl

AT_ONCE = 200
paid = threading.Semaphore(0)


async def pay(order: dict[str, int], key: str) -> str:
    return key


@pawl.workflow
async def order(number: int) -> None:
    for step in range(10):
        await pawl.act_on(f"step{step}", pay, {"order": number, "cents": 100 * step})
    try:
        await pawl.sleep("returns", "30d")
    except asyncio.CancelledError:  # the run goes to disk
        paid.release()
        raise


def fill(runs: int) -> None:
    pawl.serve(order)
    for first in range(0, runs, AT_ONCE):
        numbers = range(first, min(first + AT_ONCE, runs))
        for number in numbers:
            pawl.start(order.ref(str(number)), number)
        for _ in numbers:
            paid.acquire()


def measure(runs: int) -> None:
    """The times include the start of the engine."""
    began, before = time.monotonic(), os.times()
    found = pawl.rehearse(order)
    took = time.monotonic() - began
    pawl.close()
    with contextlib.suppress(ChildProcessError):
        os.wait()  # the engine's CPU time counts when its process has ended
    user, system, engine_user, engine_system, _ = (now - then for now, then in zip(os.times(), before, strict=True))
    assert [(v.forecast, v.count) for v in found.verdicts] == [("goes_on", runs)], found.summary
    print(
        f"{found.summary}: {took:.1f} s; CPU: {user + system:.1f} s in Python, {engine_user + engine_system:.1f} s in the engine"
    )


def main(runs: str = "10000", phase: str = "") -> None:
    if phase:
        return {"fill": fill, "measure": measure}[phase](int(runs))
    with tempfile.TemporaryDirectory() as data:
        env = os.environ | {"PAWL_ENGINE": f"local:{data}?durability=process", "PAWL_SUSPEND_AFTER": "0"}
        for name in "fill", "measure":
            subprocess.run([sys.executable, __file__, runs, name], env=env, check=True)
    return None


if __name__ == "__main__":
    main(*sys.argv[1:])
