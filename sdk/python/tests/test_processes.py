"""Actions that fork or exit."""

import asyncio
import os
import signal
import subprocess
import sys
import unittest
from collections.abc import Callable
from typing import Any

import pawl
from program import Program

POOL = """
import asyncio, multiprocessing, os, signal, sys, threading, time, pawl
def render(key):
    for _ in range(10):
        with multiprocessing.get_context("fork").Pool(2) as pool:
            pool.apply_async(time.sleep, [600])  # only SIGTERM ends this child
            total = sum(pool.map(abs, [-1, -2]))
    return total
@pawl.workflow
def report() -> int:
    return pawl.act("render", render)
def run():
    while signal.getsignal(signal.SIGTERM) is signal.SIG_DFL:
        time.sleep(0.01)
    print(report.ref("1")())
async def server():
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, print, "the server got the signal of a child")
    await asyncio.to_thread(run)
pawl.serve(report)
if sys.argv[1] == "wait":
    threading.Thread(target=lambda: (run(), os.kill(os.getpid(), signal.SIGTERM))).start()
    pawl.wait()
else:
    asyncio.run(server())
"""

HANDLER = """
import asyncio, signal, sys, pawl
signal.signal(signal.SIGTERM, lambda *_: sys.exit(7))
async def work(key):
    signal.raise_signal(signal.SIGTERM)
@pawl.workflow
async def report() -> None:
    await pawl.act("work", work, pawl.backoff(attempts=1))
async def main():
    pawl.serve(report)
    await report.ref("1")()
asyncio.run(main())
"""


@unittest.skipIf(sys.platform == "win32", "Windows has no fork and no such signals")
class Signals(Program):
    def run_program(self, *arguments: str) -> tuple[int, str]:
        line = [sys.executable, "-c", f"import pawl; pawl.connect({self.data!r})\n{arguments[0]}", *arguments[1:]]
        with subprocess.Popen(
            line, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True, start_new_session=True
        ) as program:
            try:
                said = program.communicate(timeout=60)[0]
            except subprocess.TimeoutExpired:
                os.killpg(program.pid, signal.SIGKILL)
                raise
        return program.returncode, said

    def test_a_pool_ends_under_wait(self) -> None:
        self.assertEqual(self.run_program(POOL, "wait"), (0, "3\n"))

    def test_a_pool_ends_under_the_handler_of_a_server(self) -> None:
        self.assertEqual(self.run_program(POOL, "server"), (0, "3\n"))

    def test_a_signal_handler_that_interrupts_an_action_ends_the_program(self) -> None:
        self.assertEqual(self.run_program(HANDLER)[0], 7)


class Exits(Program):
    def parse(self, key: str) -> str:
        self.effects.append(key)
        return "parsed" if len(self.effects) > 1 else sys.exit(2)

    async def aparse(self, key: str) -> str:
        return self.parse(key)

    async def parse_in_task(self, key: str) -> str:
        return await asyncio.create_task(self.aparse(key))

    def check(self, function: object) -> None:
        order = self.release("v1", function)
        pawl.start(order.ref("1"))
        self.assertEqual(self.settled(order).status, "done")
        self.assertEqual(self.effects, [self.effects[0]] * 2)
        self.logged("SystemExit(2)")

    def check_async(self, code: Callable[[str], Any]) -> None:
        async def order() -> Any:
            return await pawl.act("parse", code)

        self.check(order)

    def test_in_a_plain_workflow(self) -> None:
        self.check(lambda: pawl.act("parse", self.parse))

    def test_in_a_thread(self) -> None:
        self.check_async(self.parse)

    def test_on_the_loop(self) -> None:
        self.check_async(self.aparse)

    def test_in_a_task(self) -> None:
        self.check_async(self.parse_in_task)

    def test_outside_of_actions_other_runs_go_on(self) -> None:
        async def order() -> str:
            return self.parse("no key")

        self.check(order)
