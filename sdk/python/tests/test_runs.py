"""Labels, lists of runs and steps on the real engine, which PAWL_BIN names."""

import asyncio
import tempfile
import time
import unittest

import pawl
from pawl.testing import advance, explore


@pawl.workflow
def order(customer: str) -> str:
    pawl.set_label("customer", customer)
    pawl.act_on("charge", lambda cents, key: cents + 1, 5)
    pawl.receive("packed", int)
    return pawl.act("ship", lambda key: "parcel")


@pawl.workflow
async def audit() -> list[str]:
    return [run.id for run in await order.aruns(status="done")]


@pawl.workflow
def look(id: str) -> str:
    return pawl.act("look", lambda key: f"{order.runs(id=id)[0].labels} {order.steps(id)[0].name}")


@pawl.workflow
async def look_on_loop(id: str) -> str:
    async def read(key: str) -> str:
        return f"{(await order.aruns(id=id))[0].labels} {(await order.asteps(id))[0].name}"

    return await pawl.act("look", read)


class Runs(unittest.TestCase):
    def setUp(self) -> None:
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        pawl.connect(f"local:{directory.name}")
        self.addCleanup(pawl.close)
        pawl.serve(order, audit, look, look_on_loop)

    def test_a_progress_page(self) -> None:
        first = pawl.start(order.ref("1"), "ann")
        pawl.start(order.ref("2"), "bo")
        while len(order.runs(at="packed")) < 2:
            time.sleep(0.01)
        [run] = order.runs(labels={"customer": "ann"})
        self.assertEqual((run.id, run.labels, run.at, run.ended), ("1", {"customer": "ann"}, ["packed"], None))
        self.assertEqual([run.labels for run in order.runs(id="2")], [{"customer": "bo"}])
        self.assertEqual(order.runs(id="never"), [])
        self.assertEqual(pawl.start(look.ref("a"), "1").result(), "{'customer': 'ann'} charge")
        self.assertEqual(pawl.start(look_on_loop.ref("a"), "1").result(), "{'customer': 'ann'} charge")
        charge, packed = order.steps("1")
        self.assertEqual((charge.name, charge.input, charge.value, charge.tries), ("charge", 5, 6, 1))
        self.assertEqual((packed.kind, packed.status, packed.began), ("question", "waiting", charge.ended))

        pawl.offer(order.ref("1"), "packed", 2)
        first.result()
        self.assertEqual([s.value for s in asyncio.run(order.asteps("1"))], [6, 2, "parcel"])
        self.assertEqual(pawl.start(audit.ref("a")).result(), ["1"])

    def test_a_redo(self) -> None:
        run = pawl.start(order.ref("1"), "ann")
        while not order.runs(status="waiting"):
            time.sleep(0.01)
        self.assertRaisesRegex(pawl.PawlError, "no such step", order.redo, "1", "ship")
        plan = order.plan_redo("1", "charge")
        self.assertEqual([(s.name, s.fate) for s in plan.steps], [("charge", "asks"), ("packed", "again")])
        plan = order.plan_redo("1", "charge", repeat=["charge"])
        self.assertEqual(plan.steps[0].fate, "repeat")
        self.assertEqual(order.redo("1", "charge", plan), plan)
        pawl.offer(order.ref("1"), "packed", 2)
        self.assertEqual(run.result(), "parcel")
        self.assertEqual([s.name for s in order.steps("1")], ["charge#2", "packed", "ship"])

    def test_mistakes(self) -> None:
        self.assertRaisesRegex(pawl.PawlError, "no run order/never", order.steps, "never")
        self.assertRaisesRegex(pawl.PawlError, "is none of", order.runs, status="open")
        self.assertRaisesRegex(pawl.PawlError, "only in a workflow", pawl.set_label, "a", "b")


class Explored(unittest.TestCase):
    def test_an_action_reads_a_run(self) -> None:
        def scenario() -> None:
            pawl.start(order.ref("1"), "ann")
            advance("1m")
            self.assertEqual(pawl.start(look.ref("a"), "1").result(), "{'customer': 'ann'} charge")

        self.assertTrue(explore([order, look], scenario, failures=1).complete)
