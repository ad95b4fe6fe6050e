"""Starts: their answers, their ids, their handles and their inputs."""

import asyncio
from dataclasses import dataclass
from typing import Any

import pawl
from pawl.testing import advance, explore
from program import Program


@dataclass
class Fee:
    cents: int = 0


@dataclass
class FeeWithCurrency:
    cents: int = 0
    currency: str = "USD"


@dataclass
class RenamedFee:
    amount: int = 0


class OwnRuns(Program):
    def setUp(self) -> None:
        super().setUp()

        @pawl.workflow
        def parcel(hours: int) -> int:
            if hours:
                pawl.sleep("on the road", f"{hours}h")
            return hours

        self.parcel = parcel

    def test_a_workflow_asks_whether_its_start_has_begun(self) -> None:
        @pawl.workflow
        def plain(key: str | None) -> bool:
            return pawl.start(self.parcel.ref("p"), 1, new_run=key).began

        @pawl.workflow
        async def awaiting(key: str | None) -> bool:
            started = await pawl.start(self.parcel.ref("p"), 1, new_run=key)
            return await started.has_begun()

        for order in plain, awaiting:

            def scenario(order: Any = order) -> None:
                self.assertIs(pawl.start(order.ref("a"), None).result(), True)
                self.assertIs(pawl.start(order.ref("b"), "early").result(), False)
                advance("2h")
                self.assertIs(pawl.start(order.ref("c"), None).result(), False)
                self.assertIs(pawl.start(order.ref("d"), "late").result(), True)

            explore([order, self.parcel], scenario, failures=0)

    def test_the_property_names_the_awaitable(self) -> None:
        @pawl.workflow
        async def order() -> bool:
            return (await pawl.start(self.parcel.ref("p"), 0)).began

        with self.assertRaisesRegex(Exception, r"await invocation.has_begun\(\)"):
            explore([order, self.parcel], lambda: order.ref("a")(), failures=0)

    def test_a_replay_that_runs_ahead_has_the_answers(self) -> None:
        @pawl.workflow
        async def order() -> list[bool]:
            answers = []
            for _ in range(2):
                await pawl.act_on("pack", self.do, "pack")
                started = await pawl.start(self.parcel.ref("p"), 1)
                answers.append((await asyncio.gather(started.has_begun(), pawl.act_on("mail", self.do, "mail")))[0])
            await pawl.receive("go", bool)
            return answers

        self.deploy(order, self.parcel)
        run = pawl.start(order.ref("a"))
        self.assertTrue(asyncio.run(run.has_begun()))
        self.eventually(lambda: order.runs(at="go"))
        self.deploy(order, self.parcel)
        pawl.offer(order.ref("a"), "go", True)
        self.assertEqual((run.result(), len(self.effects)), ([True, False], 4))

    def test_a_dry_pass_has_only_recorded_answers_and_starts_nothing(self) -> None:
        answers = set()

        def ship(id: str) -> None:
            answers.add((id, pawl.start(self.parcel.ref(id), 0).began))

        def before() -> None:
            ship("old")
            pawl.act_on("pack", self.do, "pack")
            pawl.receive("go", bool)

        def after() -> None:
            ship("old")
            ship("new")

        order = self.release("v1", before, self.parcel)
        pawl.start(order.ref("a"))
        self.eventually(lambda: order.runs(at="go"))
        order = self.release("v2", after, self.parcel)
        pawl.offer(order.ref("a"), "go", True)
        self.assertEqual((self.settled(order).status, answers), ("parked", {("old", True)}))
        self.assertEqual((self.effects, [run.id for run in self.parcel.runs()]), (["pack"], ["old"]))

    def order_twice(self, id_of_parcel: Any) -> None:
        @pawl.workflow
        def order() -> None:
            pawl.start(self.parcel.ref(id_of_parcel()), 0)

        def scenario() -> None:
            for key in "first", "second":
                advance("1m")
                pawl.start(order.ref("a"), new_run=key).result()
            self.effects[:] = sorted(run.id for run in self.parcel.runs())

        explore([order, self.parcel], scenario, failures=1)

    def test_each_run_has_a_unique_id(self) -> None:
        self.order_twice(pawl.unique_id)
        self.assertEqual(self.effects, ["a", "a@2"])
        self.assertRaisesRegex(pawl.PawlError, "only in a workflow", pawl.unique_id)

    def test_a_dropped_start_fails_a_test_that_ends_at_once(self) -> None:
        with self.assertRaisesRegex(Exception, "dropped_start") as raised:
            self.order_twice(pawl.workflow_id)
        self.assertNotIn("@start", str(raised.exception))

    def test_a_handle_belongs_to_its_own_run(self) -> None:
        def scenario() -> None:
            parcel = self.parcel.ref("p")
            handles = [pawl.start(parcel, 1, new_run="first"), pawl.start(parcel, 1)]
            other = pawl.start(parcel, 2)
            self.assertRaisesRegex(pawl.PawlError, "started with another input", other.result)
            self.assertEqual((other.began, other.id), (False, handles[0].id))
            self.assertEqual([handle.result() for handle in handles], [1, 1])
            later = pawl.start(parcel, 3, new_run="later")
            for handle in *handles, other, pawl.start(parcel, 1, new_run="first"):
                for use in handle.result, handle.status, handle.cancel:
                    self.assertRaisesRegex(pawl.PawlError, "a later run", use)
            with self.assertRaises(pawl.PawlError) as raised:
                pawl.start(parcel, 4, new_run="later")
            self.assertEqual((raised.exception.code, later.result()), ("key_reused", 3))

        explore([self.parcel], scenario, failures=0)

    def test_a_method_or_a_workflow_gets_no_result_for_another_input(self) -> None:
        @pawl.workflow
        def label(text: str) -> str:
            return text

        def printed(text: str) -> str:
            try:
                return pawl.start(label.ref("l"), text).result()
            except pawl.PawlError as e:
                return e.code

        @pawl.workflow
        def order(text: str) -> str:
            return printed(text)

        class Clerk(pawl.Actor):
            def serve(self, text: str) -> str:
                return printed(text)

        self.deploy(label, order, Clerk)
        for text, want in ("a", "a"), ("b", "key_reused"):
            self.assertEqual(Clerk.ref("c").serve(text), want)
            self.assertEqual(pawl.start(order.ref(text), text).result(), want)

    def test_a_wait_outlasts_the_bug_of_the_started_run(self) -> None:
        has_bug = True

        @pawl.workflow
        def label() -> str:
            assert not has_bug
            return "printed"

        @pawl.workflow
        def order() -> str:
            return pawl.start(label.ref("l")).result()

        self.deploy(order, label, version="v1")
        run = pawl.start(order.ref("a"))
        self.settled(label, "parked")
        has_bug = False
        self.deploy(order, label, version="v2")
        self.assertEqual(run.result(), "printed")

    def host_fee(self, version: str, kind: Any) -> Any:
        def charge(fee: kind) -> None:
            pawl.act_on("charge", self.do, repr(fee))

        return self.release(version, charge)

    def fire_on_other_release(self, fee: Any, declaring: str, other: str, lost: str, **kinds: Any) -> None:
        workflows = {version: self.host_fee(version, kind) for version, kind in kinds.items()}
        pawl.close()
        pawl.connect(f"local:{self.data}?durability=process", version=declaring)  # no host takes the firing yet
        pawl.schedule("once", pawl.now(), workflows[declaring].ref("a"), fee)
        run = self.settled(self.host_fee(other, kinds[other]))
        self.assertEqual((run.status, self.effects), ("parked", []))
        self.assertIn(lost, run.why)
        self.settled(self.host_fee(declaring, kinds[declaring]), "done")
        self.assertEqual(self.effects, [repr(fee)])

    def test_the_input_of_a_schedule_has_a_new_field(self) -> None:
        self.fire_on_other_release(FeeWithCurrency(5, "JPY"), "v2", "v1", "currency", v1=Fee, v2=FeeWithCurrency)

    def test_the_input_of_a_schedule_has_a_renamed_field(self) -> None:
        self.fire_on_other_release(Fee(5), "v1", "v2", "cents", v1=Fee, v2=RenamedFee)
