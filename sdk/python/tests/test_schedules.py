"""Lists and triggers of schedules, on the real engine. The snippets of the manual have a backfill."""

from datetime import timedelta

import pawl
from program import Program


class Schedules(Program):
    def test_a_workflow_lists_and_acts_in_an_action(self) -> None:
        @pawl.workflow
        def report() -> None:
            pass

        @pawl.workflow
        def office() -> str:
            [listed] = pawl.schedules(report.ref("7"))
            self.assertEqual((listed.every, listed.within), (timedelta(hours=1), timedelta(seconds=90)))
            self.assertRaisesRegex(pawl.PawlError, "in an action", pawl.trigger_schedule, "s", report.ref("7"))
            return pawl.act("fire", lambda _: pawl.trigger_schedule("s", report.ref("7"), key="k"))

        self.deploy(report, office)
        for tenant in range(1001):
            pawl.schedule("s", "1h", report.ref(str(tenant)), within="90s")
        self.assertEqual([s.id for s in pawl.schedules(report)], sorted(map(str, range(1001))))
        self.assertEqual(office.ref("1")(), pawl.trigger_schedule("s", report.ref("7"), key="k"))
        self.assertEqual(len(report.runs()), 1)
        self.assertRaisesRegex(TypeError, "belongs to a reference", pawl.pause_schedule, "s", report)
        self.assertRaisesRegex(pawl.PawlError, "has no reminder", pawl.pause_schedule, "t", report.ref("7"))
