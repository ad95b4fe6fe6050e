"""A fixed release resumes a chain of reminders, on the real engine."""

from datetime import UTC, datetime

import pawl
from program import Program


class ReminderChain(Program):
    def test_a_fixed_release_resumes_a_chain_that_an_exception_has_ended(self) -> None:
        effects, has_bug = self.effects, True

        class Meter(pawl.Actor):
            ticks: int = 0

            def tick(self) -> None:
                if has_bug:
                    effects.append("bug")
                    raise TypeError("a typo")
                self.ticks += 1
                if self.ticks < 3:
                    pawl.schedule("tick", datetime.now(UTC), Meter.ref("m").tick)

            def count(self) -> int:
                return self.ticks

        self.deploy(Meter, version="v1")
        pawl.schedule("tick", datetime.now(UTC), Meter.ref("m").tick)
        self.eventually(lambda: effects)
        self.assertEqual(Meter.ref("m").count(), 0)  # it runs after the failure is recorded

        has_bug = False
        self.deploy(Meter, version="v2")
        self.eventually(lambda: Meter.ref("m").count() == 3)
        self.assertEqual(effects, ["bug"])
