"""A run's record stores the cause of a mistake that an operator accepted, so a clearer message must keep that cause."""

from unittest import mock

import pawl
from pawl._running.waivers import Waivers
from program import Program


class StoredCauses(Program):
    def test_an_accepted_condition_stays_accepted(self):
        stored = (
            "the workflow order tests a question, which is true whatever its answer: "
            "test its answer, from receive, wait or aresult, or write `is not None`"
        )
        order = self.release("v1", lambda: "yes" if pawl.ask("approved", bool) else "no")
        with mock.patch.object(Waivers, "has", lambda _, cause: cause == stored):
            self.assertEqual(pawl.start(order.ref("1")).result(), "yes")
