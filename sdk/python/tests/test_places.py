"""Limits on open runs, and schedules that do not overlap, on the real engine."""

from datetime import UTC, datetime

import pawl
from program import Program


class Places(Program):
    def case(self, limit: pawl.Limit | None = None) -> pawl.Workflow[[], None]:
        @pawl.workflow(limit_runs=limit)
        def case() -> None:
            pawl.act_on("open", self.do, f"open {pawl.workflow_id()}")
            pawl.receive("verdict", bool)
            pawl.act_on("close", self.do, f"close {pawl.workflow_id()}")

        self.deploy(case)
        return case

    def test_a_run_waits_for_the_place_of_its_tenant_over_a_restart(self) -> None:
        case = self.case(pawl.Limit("cases", share="tenant", each=1))
        with pawl.with_label("tenant", "acme"):
            pawl.start(case.ref("a1"))
            self.eventually(lambda: case.runs(at="verdict"))
            pawl.start(case.ref("a2"))
            withdrawn = pawl.start(case.ref("a3"))
        pawl.offer(case.ref("a2"), "verdict", True)
        pawl.cancel_run(case.ref("a3"), "withdrawn")
        self.assertRaisesRegex(pawl.PawlError, "withdrawn", withdrawn.result)
        self.deploy(case)
        with pawl.with_label("tenant", "zeta"):
            pawl.start(case.ref("z1"))
        self.eventually(lambda: "open z1" in self.effects)
        pawl.offer(case.ref("a1"), "verdict", True)
        self.eventually(lambda: "close a2" in self.effects)
        self.assertEqual(self.effects, ["open a1", "open z1", "close a1", "open a2", "close a2"])

    def test_one_firing_waits_and_the_others_are_skipped(self) -> None:
        case = self.case()
        pawl.schedule("often", "20ms", case.ref("s"), overlap="wait")
        self.assertIn("skipped:", self.settled(case, "canceled").why)
        pawl.unschedule("often", case.ref("s"))
        [first] = self.eventually(lambda: case.runs(at="verdict"))
        pawl.offer(case.ref(first.id), "verdict", True)
        self.eventually(lambda: len(self.effects) >= 3)
        self.assertEqual([effect.split()[0] for effect in self.effects], ["open", "close", "open"])

    def test_a_backfill_waits_for_a_run_at_work_and_refuses_to_repeat(self) -> None:
        @pawl.workflow(keep="1ms")
        def report() -> None:
            for step in ("open", "close"):
                pawl.act_on(step, self.do, f"{step} {pawl.workflow_id()[8:18]}")

        self.deploy(report)
        acme, start, until = report.ref("s"), datetime(2020, 1, 1, tzinfo=UTC), datetime(2021, 1, 1, tzinfo=UTC)
        pawl.schedule("years", "0 0 1,2 1 *", acme)
        pawl.backfill_schedule("years", acme, start, until)
        self.eventually(lambda: len(self.effects) == 4)
        self.assertEqual(self.effects, ["open 2020-01-01", "close 2020-01-01", "open 2020-01-02", "close 2020-01-02"])
        with self.assertRaisesRegex(pawl.PawlError, "may have run before"):  # once a run is no longer kept
            self.eventually(lambda: pawl.backfill_schedule("years", acme, start, until).started)
        self.assertTrue(pawl.backfill_schedule("years", acme, start, until, repeat=True).started)

    def test_mistakes(self) -> None:
        self.assertRaisesRegex(TypeError, "is not a Limit", pawl.workflow, limit_runs=3)
        run = self.case().ref("s")
        self.assertRaisesRegex(pawl.PawlError, "allow, skip, wait", pawl.schedule, "often", "1h", run, overlap="no")
        self.assertRaisesRegex(pawl.PawlError, "cannot have a rate", self.case, pawl.Limit("cases", rate=1))
