"""Offers, delegates and waits for many, on the real engine."""

import unittest
from datetime import datetime, timedelta, timezone

import pawl
from pawl.testing import advance, explore

NOON = datetime(2026, 5, 1, 12, tzinfo=timezone(timedelta(hours=2)))


class Customer(pawl.Actor):
    bills: int = 0

    def bill(self) -> int:
        self.bills += 1
        return pawl.on_answer(pawl.ask("paid", int, within=3600), self.paid)

    def paid(self, amount: pawl.Answer[int]) -> int:
        return amount.value

    def count(self) -> int:
        return self.bills

    def echo(self, value: object) -> object:
        return value

    def noon(self) -> datetime:
        return NOON


class Run(pawl.Actor):
    def begin(self, ids: list[str]) -> str:
        return pawl.on_all([pawl.delegate(id, Customer.ref(id).bill) for id in ids], self.billed)

    def billed(self, bills: list[pawl.Answer[int]]) -> str:
        return " ".join(f"{b.name}={b.error.code if b.error else b.value}" for b in bills)

    async def race(self) -> str:
        return pawl.on_any([pawl.delegate("eve", Customer.ref("eve").bill), await pawl.ask("waived", int)], self.won)

    def won(self, first: pawl.Answer[int]) -> str:
        return first.name

    def mixed(self) -> str:
        return pawl.on_all([pawl.delegate(str(v), Customer.ref("a").echo, v) for v in (1, "one")], self.billed)

    def times(self) -> str:
        return pawl.on_all([pawl.delegate("noon", Customer.ref("a").noon)], self.timed)

    def timed(self, times: list[pawl.Answer[datetime]]) -> str:
        return times[0].value.isoformat()

    def misuse(self, how: str) -> None:
        one = pawl.delegate("one", Customer.ref("a").count)
        if how == "wait":
            one.wait()
        if how == "single":
            return pawl.on_all([one], self.won)


run = Run.ref("may")


class ManyTest(unittest.TestCase):
    def test_early_twice_and_never(self):
        def scenario():
            for _ in range(2):
                pawl.offer(Customer.ref("ann"), "paid", 30, key="evt")
            self.assertEqual(run.begin(["ann", "eve"]), "ann=30 eve=expired")
            self.assertEqual(run.begin(["ann"]), "ann=expired")
            self.assertEqual(Customer.ref("ann").count(), 2)

        self.assertTrue(explore([Customer, Run], scenario, failures=1).complete)

    def test_progress_and_cancel(self):
        def scenario():
            pawl.offer(Customer.ref("ann"), "paid", 30)
            invoices = pawl.start(run.begin, ["ann", "eve"])
            advance(60)
            status = invoices.status()
            self.assertEqual((status.answered, status.total, status.why), (1, 2, "waits: 1 of 2 answered"))
            pawl.cancel(run)
            self.assertEqual(invoices.result(), "ann=30 eve=canceled")

        explore([Customer, Run], scenario, failures=1)

    def test_first_answer_and_values(self):
        def scenario():
            pawl.offer(run, "waived", 0)
            self.assertEqual(pawl.start(run.race).result(), "waived")
            self.assertEqual(run.mixed(), "1=1 one=bad_payload")
            self.assertEqual(run.times(), NOON.isoformat())

        explore([Customer, Run], scenario, failures=0)

    def test_mistakes(self):
        def scenario():
            for how, text in ("drop", "without waiting"), ("wait", "on_all"), ("single", "must take a list"):
                with self.assertRaisesRegex(pawl.PawlError, text):
                    run.misuse(how)
            with self.assertRaisesRegex(pawl.PawlError, "only in a method"):
                pawl.delegate("one", run.mixed)

        explore([Customer, Run], scenario, failures=0)
