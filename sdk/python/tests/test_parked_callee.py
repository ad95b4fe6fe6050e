"""A run stops and goes on with its parked callee."""

import pawl
from program import Program


class ParkedCallee(Program):
    def test_through_a_method(self) -> None:
        test, is_up = self, False

        def ship(what: str, key: str) -> None:
            if not is_up:
                raise RuntimeError("503")
            self.do(what, key)

        class Warehouse(pawl.Actor):
            def ship(self) -> None:
                pawl.act_on(self, "postage", test.do, "postage")
                pawl.act_on(self, "ship", ship, "ship", pawl.backoff(attempts=1))

        class Desk(pawl.Actor):
            def send(self) -> None:
                pawl.once("ship", Warehouse.ref("w").ship)

            def refund(self) -> None:
                test.effects.append("refund")

        @pawl.workflow
        def order() -> None:
            pawl.act_on("charge", self.do, "charge", pawl.undo(Desk.ref("d").refund))
            Desk.ref("d").send()

        self.deploy(order, Desk, Warehouse)
        pawl.start(order.ref("a"))
        self.assertEqual(self.settled(order).status, "parked")
        is_up = True
        self.assertEqual(order.redo("a").steps[0].below[0].fate, "goes_on")
        self.settled(order, "done")
        self.assertEqual(self.effects, ["charge", "postage", "ship"])
