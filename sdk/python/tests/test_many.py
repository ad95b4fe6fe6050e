"""Offers, delegates and waits for many, on the real engine."""

import unittest
from datetime import datetime, timedelta, timezone

import pawl
from pawl.testing import advance, explore

NOON = datetime(2026, 5, 1, 12, tzinfo=timezone(timedelta(hours=2)))


class Customer(pawl.Actor):
    def bill(self) -> int:
        return pawl.receive("paid", int, within=3600)

    def noon(self) -> datetime:
        return NOON

    def spread(self) -> None:
        pawl.delegate("one", Customer.ref("a").noon)


@pawl.workflow
def invoices(ids: list[str]) -> str:
    bills = pawl.all_of([pawl.delegate(id, Customer.ref(id).bill) for id in ids])
    return " ".join(f"{b.name}={b.error.code if b.error else b.value}" for b in bills)


@pawl.workflow
async def race() -> list[str]:
    first = await pawl.any_of([pawl.delegate("eve", Customer.ref("eve").bill), await pawl.ask("waived", int)])
    return [first.name, (await pawl.delegate("noon", Customer.ref("a").noon).aresult()).isoformat()]


classes = [Customer, invoices, race]


class ManyTest(unittest.TestCase):
    def test_early_twice_and_never(self):
        def scenario():
            for _ in range(2):
                pawl.offer(Customer.ref("ann"), "paid", 30, key="evt")
            self.assertEqual(invoices.ref("may")(["ann", "eve"]), "ann=30 eve=expired")
            self.assertEqual(invoices.ref("june")(["ann"]), "ann=expired")

        self.assertTrue(explore(classes, scenario, failures=1).complete)

    def test_progress_and_cancel(self):
        def scenario():
            pawl.offer(Customer.ref("ann"), "paid", 30)
            run = pawl.start(invoices.ref("may"), ["ann", "eve"])
            advance(60)
            self.assertEqual((run.status().answered, run.status().total), (1, 2))
            run.cancel("enough")
            self.assertRaisesRegex(pawl.PawlError, "enough", run.result)

        explore(classes, scenario, failures=1)

    def test_first_answer_and_values(self):
        def scenario():
            pawl.offer(race.ref("1"), "waived", 0)
            self.assertEqual(pawl.start(race.ref("1")).result(), ["waived", NOON.isoformat()])

        explore(classes, scenario, failures=0)

    def test_only_a_workflow_has_children(self):
        def scenario():
            self.assertRaisesRegex(pawl.PawlError, "only in a workflow.*use a call", Customer.ref("a").spread)
            self.assertRaisesRegex(pawl.PawlError, "only in a workflow", pawl.delegate, "one", Customer.ref("a").noon)

        explore(classes, scenario, failures=0)
