"""A task that loses an `asyncio.wait` and then takes an event, on the real engine."""

import asyncio
import os
import subprocess
import tempfile
from collections.abc import Awaitable, Callable

import pawl
from program import Program


class Losers(Program):
    def reports(self, later: Callable[[asyncio.Task[str], asyncio.Event], Awaitable[object]]) -> int:
        """A note comes after the race, and the run goes on with `later`. Returns the number of its reports."""

        async def note(taken: asyncio.Event) -> str:
            text = await pawl.receive("note", str)
            taken.set()
            return text

        @pawl.workflow
        async def flow() -> None:
            loser = asyncio.create_task(note(taken := asyncio.Event()))
            limit = asyncio.create_task(pawl.sleep("first", "1ms"))
            await asyncio.wait([loser, limit], return_when=asyncio.FIRST_COMPLETED)
            await pawl.offer(flow.ref("a"), "note", "hello")
            await later(loser, taken)
            await pawl.sleep("last", "1ms")

        with tempfile.TemporaryDirectory() as data:
            pawl.connect(f"local:{data}?durability=process")
            try:
                pawl.serve(flow)
                pawl.start(flow.ref("a")).result()
                words = ["invocations", "ls", "--status", "parked", "-o", "jsonl", "--engine", data]
                parked = subprocess.check_output([os.environ["PAWL_BIN"], *words], text=True)
            finally:
                pawl.close()
        return sum("unused_event" in line for line in parked.splitlines())

    def test_an_event_that_a_loser_has_taken_is_reported(self) -> None:
        self.assertEqual(self.reports(lambda _, taken: taken.wait()), 1)

    def test_a_loser_that_is_awaited_has_used_its_event(self) -> None:
        self.assertEqual(self.reports(lambda loser, _: loser), 0)
        self.assertEqual(self.reports(lambda loser, _: asyncio.wait([loser])), 0)

    def test_a_loser_whose_result_is_read_has_used_its_event(self) -> None:
        async def later(loser: asyncio.Task[str], taken: asyncio.Event) -> str:
            await taken.wait()
            return loser.result()

        self.assertEqual(self.reports(later), 0)

    def test_a_canceled_loser_leaves_the_event(self) -> None:
        async def later(loser: asyncio.Task[str], _: asyncio.Event) -> str:
            loser.cancel()
            await asyncio.wait([loser])
            return await pawl.receive("note", str)

        self.assertEqual(self.reports(later), 0)
