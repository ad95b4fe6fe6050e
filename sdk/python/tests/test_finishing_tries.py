"""An undo does not overtake its action, and a late ending counts."""

import asyncio
import contextlib
from typing import Any

import pawl
from partner import PATIENCE, WithPartner

LONG = pawl.backoff(timeout="1h")
SHORT = pawl.backoff(timeout="50ms", attempts=2, first="1ms")


class ShelfEmpty(pawl.Failure):
    pass


class Undos(WithPartner):
    def setUp(self) -> None:
        super().setUp()
        self.partner.open.clear()

        @pawl.undo_function
        def refund(what: str, key: str, receipt: str | None) -> None:
            self.effects.append((list(self.partner.landed), receipt))

        self.refund = refund

    def charge(self, *actor: pawl.Actor, code: Any = None, policy: pawl.Backoff = LONG) -> Any:
        return pawl.act_on(*actor, "charge", code or self.partner.asend, "charge", pawl.undo(self.refund), policy)

    async def charging(self, *actor: pawl.Actor) -> asyncio.Task[str]:
        """Returns the task of a charge that has reached the bank."""
        task = asyncio.ensure_future(self.charge(*actor))
        await pawl.act(*actor, "look", lambda _: self.eventually(lambda: self.partner.arrived))
        self.partner.open.set()
        return task

    def cancel(self, order: Any) -> None:
        run = self.begin(order, self.refund)
        self.eventually(lambda: self.partner.arrived)
        run.cancel()

    def assert_refunded(self) -> None:
        self.partner.open.set()
        self.assertEqual(self.eventually(lambda: self.effects), [(["charge"], "receipt")])

    def test_a_cancel_waits_for_async_code(self) -> None:
        async def order() -> None:
            await self.charge()

        self.cancel(order)
        self.assert_refunded()
        self.assertEqual(self.status(), "canceled")

    def test_plain_code_sees_nothing_of_a_cancel(self) -> None:
        def charge(what: str, key: str) -> str:
            receipt = self.partner.send(what)
            pawl.save_progress(1)
            return "stopped" if pawl.cancelled() else receipt

        def order() -> None:
            self.charge(code=charge)

        self.cancel(order)
        self.assert_refunded()
        self.assertEqual(self.status(), "canceled")

    def test_a_try_with_a_progress_timeout_is_interrupted(self) -> None:
        async def order() -> None:
            await self.charge(policy=pawl.backoff(progress_timeout="1h"))

        self.cancel(order)
        self.assertEqual(self.eventually(lambda: self.effects), [([], None)])

    def test_a_failure_waits(self) -> None:
        async def fail() -> None:
            raise ShelfEmpty

        async def order() -> None:
            await asyncio.gather(await self.charging(), fail())

        self.begin(order, self.refund)
        self.assertEqual(self.status(), "failed")
        self.assert_refunded()

    def test_a_run_that_is_parked_meanwhile_records_the_value(self) -> None:
        async def order() -> bool:
            question = await pawl.ask("approval", bool)
            await self.charging()
            return bool(question)

        self.begin(order, self.refund)
        self.assertEqual(self.status(), "parked")
        self.assertEqual([step.value for step in self.order.steps("1") if step.name == "charge"], ["receipt"])

    def test_a_release_that_mends_a_sibling_keeps_the_charge(self) -> None:
        bugs = [KeyError("a bug")]

        async def order() -> str:
            charge = await self.charging()
            if bugs:  # as a TaskGroup does
                charge.cancel()
                await asyncio.gather(charge, return_exceptions=True)
                raise bugs.pop()
            return await charge

        self.begin(order, self.refund)
        self.assertEqual(self.status(), "parked")
        self.settled(self.release("v2", order, self.refund), "done")
        self.assertNotIn("refund", self.command("invocations", "ls", "-o", "json"))
        self.assertEqual((self.partner.landed, self.effects), (["charge"], []))

    def test_a_method_that_runs_again_keeps_its_charge(self) -> None:
        test, troubles = self, [pawl.Retry("a sibling has failed", after=0)]

        class Till(pawl.Actor):
            async def sell(self) -> str:
                charge = await test.charging(self)
                if troubles:
                    charge.cancel()
                    raise troubles.pop()
                return await charge

        self.deploy(Till, self.refund)
        self.assertEqual(pawl.start(Till.ref("1").sell).result(), "receipt")
        self.assertNotIn("refund", self.command("invocations", "ls", "-o", "json"))
        self.assertEqual((self.partner.landed, self.effects), (["charge"], []))

    def test_a_canceled_task_is_undone_after_a_success(self) -> None:
        async def order() -> None:
            (await self.charging()).cancel()

        self.begin(order, self.refund).result()
        self.assert_refunded()

    def test_a_canceled_task_is_undone_after_a_replay(self) -> None:
        async def order() -> None:
            (await self.charging()).cancel()
            await pawl.sleep("pause", "1s")

        self.begin(order, self.refund).result()
        self.assert_refunded()

    def test_a_canceled_task_of_a_method_is_undone(self) -> None:
        charging = self.charging

        class Till(pawl.Actor):
            async def sell(self) -> None:
                (await charging(self)).cancel()

        self.deploy(Till, self.refund)
        pawl.start(Till.ref("1").sell).result()
        self.assert_refunded()

    def test_a_value_that_nobody_awaits_is_reported(self) -> None:
        async def order() -> None:
            await self.charging()

        self.begin(order, self.refund).result()
        self.eventually(lambda: "charge" in self.command("invocations", "ls", "--status", "parked", "-o", "json"))
        self.assertEqual((self.partner.landed, self.effects), (["charge"], []))

    def test_an_undo_after_a_time_out_is_reported(self) -> None:
        async def order() -> None:
            await self.charge(policy=SHORT)

        self.begin(order, self.refund)
        self.eventually(lambda: "not_cleaned_up" in self.command("invocations", "ls", "-o", "json"))


class LateEndings(WithPartner):
    def outcome(self, code: Any) -> str:
        async def order() -> str:
            try:
                return await pawl.act_on("send", code, "mail", SHORT)
            except ShelfEmpty:
                return "refused"
            except Exception as e:
                if not pawl.outcome_unknown(e):
                    raise
                return "unknown"

        return self.begin(order).result()

    def test_a_blocking_library_sends_once(self) -> None:
        def order() -> str:
            return pawl.act_on("send", self.partner.send, "mail", SHORT)

        self.assertEqual((self.begin(order).result(), self.partner.arrived), ("receipt", ["mail"]))

    def test_a_plain_function_of_async_code_sends_once(self) -> None:
        self.assertEqual((self.outcome(self.partner.send), self.partner.arrived), ("receipt", ["mail"]))

    def test_an_awaited_thread_sends_once(self) -> None:
        async def send(what: str, key: str) -> str:
            return await asyncio.to_thread(self.partner.send, what)

        self.assertEqual((self.outcome(send), self.partner.arrived), ("receipt", ["mail"]))

    def test_the_code_behind_an_awaited_thread_is_interrupted(self) -> None:
        async def send(what: str, key: str) -> None:
            await asyncio.to_thread(self.partner.send, what)
            await asyncio.sleep(PATIENCE)

        self.assertEqual(self.outcome(send), "unknown")

    def test_a_late_refusal_reaches_its_handler(self) -> None:
        def send(what: str, key: str) -> None:
            self.partner.send(what)
            raise ShelfEmpty

        self.assertEqual(self.outcome(send), "refused")

    def test_code_that_has_asked_may_have_half_a_value(self) -> None:
        def export(what: str, key: str) -> str:
            self.eventually(pawl.cancelled)
            return "half"

        self.assertEqual(self.outcome(export), "unknown")

    def test_code_that_was_interrupted_may_have_half_a_value(self) -> None:
        async def export(what: str, key: str) -> str:
            with contextlib.suppress(asyncio.CancelledError):
                await asyncio.sleep(PATIENCE)
            return "half"

        self.assertEqual(self.outcome(export), "unknown")
