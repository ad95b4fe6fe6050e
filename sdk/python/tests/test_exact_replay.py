"""Careless releases under open runs, with the habits of asyncio. Each case is judged by the effects that the outside has seen."""

import asyncio
from dataclasses import dataclass

import pawl
from pawl import act_on, receive
from program import Program


@dataclass
class Bill:
    cents: int


@dataclass
class BillInCurrency:
    cents: int
    currency: str = "USD"


class Board(pawl.Actor):
    def show(self, status: str) -> None:
        pass


class ExactReplays(Program):
    async def post(self):
        for page in range(40):  # so many that the engine sends results ahead
            await act_on("page", self.do, page)
        await receive("go", bool)

    def lead(self, new):
        """Lets `post` wait for `go`, and other code continue the run. Returns its status, and the effects of that code."""

        async def old():
            await self.post()

        order = self.release("v1", old, Board)
        pawl.start(order.ref("1"))
        self.eventually(lambda: order.runs(at="go"))
        self.effects.clear()
        order = self.release("v2", new, Board)
        pawl.offer(order.ref("1"), "go", True)
        return self.settled(order).status, self.effects

    def test_a_new_branch_goes_on_beside_the_recorded_one(self):
        async def audit():
            await pawl.sleep("pause", "1ms")
            await act_on("audit", self.do, "audit")

        async def order():
            await asyncio.gather(audit(), self.post())

        self.assertEqual(self.lead(order), ("done", ["audit"]))

    def test_a_new_step_amid_the_recorded_ones_differs(self):
        async def order():
            for page in range(40):
                await act_on("page", self.do, page)
                if page == 20:
                    await pawl.sleep("pause", "1ms")
            await receive("go", bool)

        self.assertEqual(self.lead(order), ("parked", []))

    def test_a_new_tell_differs(self):
        async def order():
            await pawl.tell(Board.ref("1").show, "queued")
            await self.post()

        self.assertEqual(self.lead(order), ("parked", []))

    def test_a_new_loser_of_a_race_differs(self):
        async def audit():
            await act_on("audit", self.do, "audit")

        async def order():
            loser = asyncio.create_task(audit())
            for page in range(40):
                await act_on("page", self.do, page)
                loser.cancel()
            await receive("go", bool)

        self.assertEqual(self.lead(order), ("parked", []))

    def test_an_older_release_erases_no_member(self):
        def charges(bill):
            def order():
                act_on("charge", self.do, bill)
                receive("first", bool)
                receive("second", bool)

            return order

        yen = BillInCurrency(5, "JPY")
        order = self.release("v3", charges(yen))
        pawl.start(order.ref("1"))
        self.eventually(lambda: order.runs(at="first"))
        order = self.release("v2", charges(Bill(5)))
        pawl.offer(order.ref("1"), "first", True)
        self.eventually(lambda: order.runs(at="second"))
        order = self.release("v3", charges(yen))
        pawl.offer(order.ref("1"), "second", True)
        self.assertEqual((self.settled(order).status, self.effects), ("done", [yen]))
