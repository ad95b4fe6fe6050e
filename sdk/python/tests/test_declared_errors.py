"""Only a declared error is a refusal."""

import asyncio
import traceback

import pawl
from pawl import act, act_on, undo, undo_function, workflow
from pawl.testing import advance, explore
from program import Program

quick = pawl.backoff(first="1ms", max="1ms")
impatient = pawl.backoff(first="1ms", max="1ms", patient=False)


class Declined(pawl.Failure):
    pass


class Errors(Program):
    def pay(self, *errors, policy=quick):
        """Returns an order whose first card raises these errors in turn, and which tries a second card after a refusal."""
        left = list(errors)

        def first_card(key):
            self.effects.append(key)
            if left:
                raise left.pop(0)

        @undo_function
        def refund():
            self.effects.append("refund")

        @workflow
        def order():
            try:
                act("first", first_card, policy, undo(refund))
            except pawl.Failure:
                act_on("second", self.do, "second card")

        self.deploy(order, refund)
        pawl.start(order.ref("1"))
        return order

    def test_an_unexpected_error_is_tried_again_with_its_key(self):
        order = self.pay(KeyError("503"), pawl.PawlError("parked", "of a client"), pawl.Expired())
        self.assertEqual(self.settled(order).status, "done")
        self.assertEqual(self.effects, self.effects[:1] * 4)

    def test_without_patience_ten_such_tries_park_the_run_with_its_undo(self):
        run = self.settled(self.pay(*[KeyError("cents")] * 10, policy=impatient))
        self.assertEqual((run.status, self.effects), ("parked", self.effects[:1] * 10))
        self.assertIn("KeyError: 'cents'", run.why)
        self.assertEqual(sum("raised an exception" in line for line in self.lines()), 1)

    def test_a_policy_bounds_those_tries(self):
        run = self.settled(self.pay(*[KeyError("cents")] * 3, policy=pawl.backoff(attempts=2, first="1ms")))
        self.assertEqual((run.status, len(self.effects)), ("parked", 2))

    def test_a_bug_in_an_action_without_a_key_parks_the_run(self):
        def mail():
            self.effects.append("mail")
            len(None)

        def with_unused_key(to, key):
            mail()

        codes = lambda to: mail(), lambda to, _key: mail(), with_unused_key

        @workflow
        def order(number: int):
            act_on("mail", codes[number], "ann")

        self.deploy(order)
        for number in range(len(codes)):
            with self.assertRaisesRegex(pawl.PawlError, "did not use its idempotency key"):
                order.ref(str(number))(number)
        self.assertEqual(self.effects, ["mail"] * len(codes))

    def test_a_bug_in_an_action_with_a_key_is_tried_again(self):
        def charge(key):
            self.effects.append(key)
            return 1 / (self.effects.count(key) - 1)

        @workflow
        def order():
            act("asks", lambda: charge(pawl.action_key()))
            act("closes over it", lambda key: (lambda: charge(key))())  # noqa: PLC3002

        self.deploy(order)
        order.ref("1")()
        self.assertEqual(len(self.effects), 4)

    def test_a_failure_is_a_refusal(self):
        self.assertEqual(self.settled(self.pay(Declined())).status, "done")
        self.assertEqual(self.effects[1:], ["second card"])

    def test_a_refusal_after_a_lost_answer_allows_no_second_card(self):
        order = self.pay(TimeoutError(), Declined("no funds"))
        with self.assertRaisesRegex(Exception, "no funds") as caught:
            pawl.attach(order.ref("1")).result()
        self.assertNotIsInstance(caught.exception, pawl.Failure)
        self.assertTrue(pawl.outcome_unknown(caught.exception))
        order.wait_undos("1")
        self.assertEqual(self.effects[2:], ["refund"])

    def test_an_action_that_is_given_up_allows_none_either(self):
        order = self.pay(Declined(), Declined(), policy=pawl.backoff(attempts=2, first="1ms", on=Declined))
        self.assertEqual(self.settled(order).status, "failed")
        order.wait_undos("1")
        self.assertEqual(self.effects[2:], ["refund"])

    def test_without_patience_a_final_error_of_a_database_is_not_tried_again(self):
        violation = type("UniqueViolation", (Exception,), {"sqlstate": "23505"})
        self.assertIn("UniqueViolation", self.settled(self.pay(violation(), policy=impatient)).why)
        self.assertEqual(len(self.effects), 1)

    def test_a_misuse_is_not_tried_again(self):
        run = self.settled(self.pay(pawl.PawlError("read_only", "a tell in an action"), policy=None), "parked", "done")
        self.assertEqual(self.effects.count(self.effects[0]), 1, run)

    def test_a_method_and_its_caller_get_no_failure_in_doubt(self):
        seen = []

        class Card(pawl.Actor):
            async def charge(self):
                async def bank(key):
                    pawl.save_progress("half")
                    raise Declined("no funds")

                try:
                    await act(self, "charge", bank)
                except Exception as e:
                    seen.append(e)
                    raise

        @workflow
        async def order():
            try:
                await Card.ref("a").charge()
            except Exception as e:  # noqa: BLE001
                seen.append(e)

        self.deploy(order, Card)
        pawl.start(order.ref("1")).result()
        kinds = [(isinstance(e, pawl.Failure), pawl.is_refusal(e), pawl.outcome_unknown(e)) for e in seen]
        self.assertEqual(kinds, [(False, False, True)] * 2)

    def test_a_method_is_parked_and_tries_no_second_card(self):
        effects = self.effects

        class Card(pawl.Actor):
            def charge(self):
                try:
                    act(self, "charge", lambda key: {}["cents"], pawl.backoff(attempts=2, first="1ms"))
                except Exception:  # noqa: BLE001
                    act(self, "second", lambda key: effects.append("second card"))

        self.deploy(Card)
        invocation = pawl.start(Card.ref("a").charge)
        self.eventually(lambda: invocation.status().status == "parked")
        self.assertEqual(effects, [])

    def test_an_undo_function_is_tried_again(self):
        errors = [RuntimeError("503")]

        @undo_function(quick)
        async def refund():
            if errors:
                raise errors.pop()
            self.effects.append("refund")

        @workflow
        def order():
            act_on("charge", self.do, "charge", undo(refund))
            raise Declined

        self.deploy(order, refund)
        pawl.start(order.ref("1"))
        order.wait_undos("1")
        self.assertEqual(self.effects, ["charge", "refund"])

    def test_explore_fails_with_the_error_of_an_action_that_would_be_parked(self):
        def charge(invoice, key):
            return invoice["cents"]

        @workflow
        async def order():
            await asyncio.gather(act_on("charge", charge, {}), act_on("mail", self.do, "mail"))

        for wait in lambda run: run.result(), lambda _: advance("1h"):
            with self.assertRaises(AssertionError) as caught:
                explore([order], lambda wait=wait: wait(pawl.start(order.ref("1"))))
            self.assertIn("KeyError: 'cents'", str(caught.exception).partition("timeline:")[0])
            self.assertEqual(traceback.extract_tb(caught.exception.__cause__.__traceback__)[-1].name, "charge")

    def test_a_scenario_may_end_while_an_action_waits_for_its_next_try(self):
        @workflow
        async def order():
            await asyncio.gather(act("charge", lambda key: {}[key]), act_on("mail", self.do, "mail"))

        self.assertTrue(explore([order], lambda: pawl.start(order.ref("1")), failures=1).complete)
