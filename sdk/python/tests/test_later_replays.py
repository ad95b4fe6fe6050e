"""Replays under a later release: results that do not fit their types, and time-outs that have expired."""

import asyncio
import contextlib
import os
import queue
import subprocess
import tempfile
import time
import unittest
from dataclasses import dataclass, field
from typing import Any
from unittest import mock

import pawl
from test_replay import Receipt

PATIENCE = 120


@dataclass
class Tax:
    percent: int = 0


@dataclass
class Priced:
    cents: int
    currency: str = "EUR"
    tax: Tax = field(default_factory=Tax)


@dataclass
class Renamed:
    cents: int
    unit: str = "USD"


class Replayed(unittest.TestCase):
    def setUp(self) -> None:
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        self.data = stack.enter_context(tempfile.TemporaryDirectory())
        stack.enter_context(mock.patch.dict(os.environ, PAWL_SUSPEND_AFTER="0"))
        stack.callback(pawl.close)
        pawl.connect(f"local:{self.data}?durability=process")

    def suspended(self, code: Any) -> Any:
        """Returns a function that wakes a run behind the code, and returns that run, which then goes to disk twice more."""
        suspensions = queue.Queue[None]()

        @pawl.workflow
        async def flow() -> str:
            result = await code()
            try:
                await pawl.receive("go", bool)
            except asyncio.CancelledError:
                suspensions.put(None)
                raise
            for _ in range(2):
                await pawl.sleep("nap", 0.05)
            return repr(result)

        pawl.serve(flow)
        run = pawl.start(flow.ref("a"))
        suspensions.get(timeout=PATIENCE)

        def wake() -> Any:
            pawl.offer(flow.ref("a"), "go", True)
            return run

        return wake


class Waivers(Replayed):
    def rolled_back(self, result: object, read_as: type) -> Any:
        returns = [type(result)]
        wake = self.suspended(lambda: pawl.act("quote", lambda key: result, returns=returns[-1]))
        returns.append(read_as)
        return wake()

    def accept(self, run: Any) -> None:
        resume = ["invocations", "resume", run.id, "--accept", "recorded", "--engine", self.data]
        subprocess.run([os.environ["PAWL_BIN"], *resume], check=True, capture_output=True)

    def test_a_member_that_is_empty_or_has_its_default_makes_no_difference(self) -> None:
        self.assertEqual(self.rolled_back(Priced(500), Receipt).result(), "Receipt(cents=500)")

    def test_a_renamed_member_parks_the_run_although_it_has_its_default(self) -> None:
        with self.assertRaisesRegex(pawl.PawlError, "currency is recorded"):
            self.rolled_back(Priced(500), Renamed).result()

    def test_an_operator_accepts_a_lost_member_for_good(self) -> None:
        run = self.rolled_back(Priced(500, "USD"), Receipt)
        with self.assertRaisesRegex(pawl.PawlError, "currency is recorded.*--accept recorded"):
            run.result()
        self.accept(run)
        self.assertEqual(run.result(), "Receipt(cents=500)")

    def test_an_operator_accepts_a_result_of_another_type(self) -> None:
        run = self.rolled_back("500", int)
        with self.assertRaisesRegex(pawl.PawlError, "fix the type"):
            run.result()
        self.accept(run)
        self.assertEqual(run.result(), "'500'")


class Timeouts(Replayed):
    def test_an_expired_time_out_delays_no_later_wake(self) -> None:
        seconds = [0.1]

        async def code() -> str:
            try:
                return await asyncio.wait_for(pawl.receive("paid", str), seconds[-1])
            except TimeoutError:
                return "late"

        wake = self.suspended(code)
        seconds.append(PATIENCE / 2)
        began = time.monotonic()
        self.assertEqual(wake().result(), "'late'")
        self.assertLess(time.monotonic() - began, seconds[-1])

    def test_a_replay_lets_only_the_inner_time_out_expire(self) -> None:
        seconds = [0.1]

        async def twice() -> list[str]:
            late = []
            for name in "paid", "signed":
                try:
                    await asyncio.wait_for(pawl.receive(name, str), seconds[-1])
                except TimeoutError:
                    late.append(await pawl.act_on("remind", lambda name, key: name, name))
            return late

        wake = self.suspended(lambda: asyncio.wait_for(twice(), 10 * PATIENCE))
        seconds.append(PATIENCE / 4)
        self.assertEqual(wake().result(), "['paid', 'signed']")
