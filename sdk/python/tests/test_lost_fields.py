"""Releases that would lose a part of what a run has recorded. Each case is judged by the effects that the outside has seen."""

from dataclasses import dataclass

import pawl
from pawl import act_on, ask, receive, undo, undo_function
from program import Program


@dataclass
class Cents:
    cents: int = 0


@dataclass
class Amount:
    amount: int = 0


@dataclass
class Nothing:
    pass


@dataclass
class Order:
    id: str


@dataclass
class PartOfOrder:
    id: str
    cents: int = 100


class Replays(Program):
    def lead(self, old, new, *, versions=("v1", "v2"), input=(), events=()):
        """Lets one release begin a run and wait for `go`, and another continue it. Returns the run's status."""
        order = self.release(versions[0], old)
        pawl.start(order.ref("1"), *input)
        for name, value in events:
            pawl.offer(order.ref("1"), name, value)
        self.eventually(lambda: order.runs(at="go"))
        self.order = self.release(versions[1], new)
        pawl.offer(self.order.ref("1"), "go", True)
        return self.settled(self.order).status

    def pays_event(self, kind, batch=False):
        def order():
            event = pawl.receive_batch("paid", kind, most=1)[0] if batch else receive("paid", kind)
            receive("go", bool)
            act_on("pay", self.do, sum(vars(event).values()))

        return order

    def test_a_renamed_step_is_not_billed_twice(self):
        def bills(name):
            def order():
                act_on(name, self.do, name)
                receive("go", bool)

            return order

        self.assertEqual((self.lead(bills("charge"), bills("bill")), self.effects), ("parked", ["charge"]))

    def test_an_approval_is_for_its_subject_without_versions_too(self):
        def pays(cents):
            def order():
                if ask("ok", bool, f"Pay {cents}?").wait():
                    receive("go", bool)
                    act_on("pay", self.do, cents)

            return order

        status = self.lead(pays(120), pays(1200), versions=(None, None), events=[("ok", True)])
        self.assertEqual((status, self.effects), ("parked", []))

    def test_a_renamed_member_of_an_event_differs(self):
        status = self.lead(self.pays_event(Cents), self.pays_event(Amount), events=[("paid", Cents(5))])
        self.assertEqual((status, self.effects), ("parked", []))

    def test_the_run_goes_on_after_a_roll_back(self):
        status = self.lead(self.pays_event(Cents), self.pays_event(Amount), events=[("paid", Cents(5))])
        self.assertEqual((status, self.effects), ("parked", []))
        self.settled(self.release("v3", self.pays_event(Cents)), "done")
        self.assertEqual(self.effects, [5])

    def test_the_check_finds_that_member(self):
        order = self.release("v1", self.pays_event(Cents))
        pawl.offer(order.ref("1"), "paid", Cents(5), or_start=())
        self.eventually(lambda: order.runs(at="go"))
        self.assertRegex(" ".join(pawl.check(pawl.workflow(name="order")(self.pays_event(Amount)))), "cents")

    def test_a_removed_member_of_a_batch_differs(self):
        status = self.lead(self.pays_event(Cents, True), self.pays_event(Nothing, True), events=[("paid", Cents(5))])
        self.assertEqual((status, self.effects), ("parked", []))

    def test_members_that_no_release_has_read_do_not_count(self):
        webhook = {"cents": 5, "livemode": True}
        status = self.lead(self.pays_event(Cents), self.pays_event(Cents), events=[("paid", webhook)])
        self.assertEqual((status, self.effects), ("done", [5]))

    def test_a_renamed_member_of_the_input_differs(self):
        def old(payment: Cents):
            receive("go", bool)

        def new(payment: Amount):
            receive("go", bool)
            act_on("pay", self.do, payment.amount)

        self.assertEqual((self.lead(old, new, input=[Cents(5)]), self.effects), ("parked", []))

    def test_a_removed_member_of_a_result_differs(self):
        def quotes(kind):
            def order():
                pawl.act("quote", lambda key: Cents(5), returns=kind)
                receive("go", bool)
                act_on("pay", self.do, "paid")

            return order

        order = self.release("v1", quotes(Cents))
        pawl.start(order.ref("1"))
        self.eventually(lambda: order.runs(at="go"))
        order = self.release("v2", quotes(Nothing))
        pawl.offer(order.ref("1"), "go", True)
        self.assertEqual((self.settled(order).status, self.effects), ("parked", []))

    def test_saved_progress_loses_no_member(self):
        def copies(kind):
            def copy(key):
                if at := pawl.saved_progress(kind):
                    self.effects.append(at)
                else:
                    pawl.commit_progress(Cents(5))
                raise pawl.Retry("busy", after="20ms")

            return lambda: pawl.act("copy", copy)

        pawl.start(self.release("v1", copies(Cents)).ref("1"))
        self.eventually(lambda: self.effects)
        run = self.settled(self.release("v2", copies(Amount)))
        self.assertRegex(f"{run.status}: {run.why}", "parked: .*progress.cents")
        self.assertNotIn(Amount(0), self.effects)

    def test_a_method_gets_no_default_for_a_renamed_member_of_a_result(self):
        def till(kind):
            def pay(actor):
                quote = pawl.act(actor, "quote", lambda key: kind(5), returns=kind)
                self.effects.append(quote)
                raise pawl.Retry("busy", after="20ms")

            return type("Till", (pawl.Actor,), {"pay": pay})

        self.deploy(old := till(Cents))
        payment = pawl.start(old.ref("a").pay)
        self.eventually(lambda: self.effects)
        self.deploy(till(Amount))
        self.eventually(lambda: payment.status().status == "parked" or Amount(0) in self.effects)
        self.assertNotIn(Amount(0), self.effects)


class Undos(Program):
    def refunds(self, kind, bank_is_down=False):
        @undo_function(name="refund")
        def refund(order: kind):
            if bank_is_down:
                raise pawl.Retry("the bank is down", after="10ms")
            self.effects.append(getattr(order, "cents", 100))

        return refund

    def fails(self, refund, input):
        def order():
            act_on("charge", lambda *_: self.effects.append("charge"), input, undo(refund))
            receive("go", bool)
            raise pawl.Failure("out of stock")

        return order

    def test_an_older_release_does_not_refund_another_amount(self):
        old, new = self.refunds(Order), self.refunds(PartOfOrder, bank_is_down=True)
        self.release("v1", self.fails(old, Order("1")), old)
        order = self.release("v2", self.fails(new, PartOfOrder("1", 5)), new)
        pawl.offer(order.ref("1"), "go", True, or_start=())
        self.settled(order, "failed")

        self.deploy(old, version="v1")
        self.logged("input.cents is recorded for the undo refund")
        self.deploy(self.refunds(PartOfOrder), version="v2")
        self.eventually(lambda: len(self.effects) == 2)
        self.assertEqual(self.effects, ["charge", 5])

    def test_a_step_is_refused_if_its_undo_would_read_a_part_of_its_input(self):
        refund = self.refunds(Order)
        order = self.release("v1", self.fails(refund, PartOfOrder("1", 5)), refund)
        pawl.start(order.ref("1"))
        self.assertRegex(self.settled(order).why, "refund would lose input.cents")
        self.assertEqual(self.effects, [])

    def test_or_of_its_result(self):
        @undo_function
        def refund(_input: object, _key: str, receipt: Order | None): ...

        order = self.release("v1", lambda: act_on("charge", self.do, "charge", undo(refund)), refund)
        pawl.start(order.ref("1"))
        self.assertRegex(self.settled(order).why, "declare the same type")
        self.assertEqual(self.effects, [])
