"""What a method that fails leaves behind, in memory and in the books."""

import time
from contextlib import suppress
from datetime import timedelta
from types import SimpleNamespace

import pawl
from pawl.testing import advance, explore
from program import Program

outside = SimpleNamespace(seen=[], down_until=None)


class OverLimit(pawl.Failure):
    pass


class Wallet(pawl.Actor):
    legacy: int = 5000
    balance: int = 0
    notes: pawl.Map[str, int]

    def activate(self) -> None:
        if outside.down_until and pawl.now() < outside.down_until:
            raise RuntimeError("the rates are down")
        outside.seen.append("activate")
        self.balance, self.legacy = self.balance + self.legacy, 0
        self._used = 5000 - self.balance

    def deactivate(self) -> None:
        seen = outside.seen
        time.sleep(0.02)
        seen.append("deactivate")

    def use(self, cents: int) -> int:
        self._used += cents
        self.balance = 5000 - self._used
        if cents > 100:
            raise OverLimit
        return self._used

    def decline(self, after: str) -> None:
        if after == "map":
            self.notes["a"] = 1
        if after == "tell":
            pawl.tell(self.use, 1)
        if after == "reminder":
            pawl.schedule("soon", timedelta(hours=1), self.use, 1)
        if after == "field":
            self._used += 1000
        raise OverLimit

    def pay(self, declaration: str) -> None:
        if declaration != "no write":
            self.balance -= 100
        pawl.act(
            self,
            "wire",
            lambda key: None,
            *{"read": [pawl.READ_STEP], "repeat": [pawl.REPEAT_STEP]}.get(declaration, []),
        )
        raise OverLimit("status 400")

    def buy(self, method: str) -> int:
        self.balance -= 100
        Shop.ref("s").ask(method)
        if method not in ("decline", "address"):
            raise OverLimit
        return self.use(1) if method == "decline" else 0

    def note(self, n: int) -> None:
        outside.seen.append(n)

    def address(self) -> int:
        return self.balance

    def show(self) -> int:
        return self.balance

    async def show_on_loop(self) -> int:
        return self.balance

    @pawl.read_only
    def peek(self) -> int:
        return self.balance


class Shop(pawl.Actor):
    def ask(self, method: str) -> None:
        with suppress(OverLimit):
            getattr(Wallet.ref("ann"), method)(*["field"] * (method == "decline"))


class FailedMethods(Program):
    def setUp(self):
        super().setUp()
        self.ann = Wallet.ref("ann")

    def play(self, scenario, failures=0):
        def fresh():
            outside.seen, outside.down_until = [], None
            scenario()

        explore([Wallet, Shop], fresh, failures=failures)

    def failure_of(self, scenario, failures=0):
        with self.assertRaises(AssertionError) as raised:
            self.play(scenario, failures)
        return str(raised.exception)

    def test_the_writes_of_activate_go_with_their_object(self):
        for show in (self.ann.show, self.ann.show_on_loop):

            def scenario(show=show):
                self.assertRaises(OverLimit, self.ann.decline, "")
                self.assertEqual(pawl.start(show).result(), 5000)
                self.assertEqual(outside.seen, ["activate", "deactivate", "activate"])

            self.play(scenario)

    def test_a_private_field_does_not_outlive_the_field_that_it_caches(self):
        def scenario():
            self.ann.use(10)
            self.assertRaises(OverLimit, self.ann.use, 5000)
            self.assertEqual(self.ann.use(1), 11)

        self.play(scenario)

    def test_only_an_error_without_writes_keeps_the_object(self):
        for after, activations in {"nothing": 1, "map": 2, "tell": 2, "reminder": 2}.items():

            def scenario(after=after, activations=activations):
                self.ann.show()
                self.assertRaises(OverLimit, self.ann.decline, after)
                self.ann.show()
                self.assertEqual(outside.seen.count("activate"), activations, after)

            self.play(scenario)

    def test_explore_finds_a_field_that_a_refusal_without_a_write_has_changed(self):
        def scenario():
            self.ann.use(10)
            self.assertRaises(OverLimit, self.ann.decline, "field")
            self.assertEqual(self.ann.use(1), 11)

        self.assertRegex(
            self.failure_of(scenario),
            "(?s)1011.*hint: Wallet/ann.decline failed without a write, so its actor stays in memory",
        )

    def test_explore_finds_a_field_that_a_failed_call_back_has_changed(self):
        text = self.failure_of(lambda: self.assertEqual((self.ann.use(10), self.ann.buy("decline")), (10, 11)))
        self.assertRegex(text, "(?s)1011.*hint: the callback Wallet/ann.decline failed")

    def test_explore_also_drops_each_actor_after_each_method(self):
        text = self.failure_of(
            lambda: self.assertEqual((self.ann.show(), self.ann.show(), outside.seen), (5000, 5000, ["activate"])), 1
        )
        self.assertRegex(
            text, "(?s)run 2, without any death.*hint: in this run each actor leaves memory after each method"
        )

    def test_explore_fails_on_a_method_that_would_discard_its_writes_after_an_effect(self):
        def pay(declaration):
            return lambda: (self.ann.show(), self.assertRaises(OverLimit, self.ann.pay, declaration))

        self.assertRegex(self.failure_of(pay("")), 'status 400.*holds its actor, because the action "wire" took effect')
        for declaration in ("read", "repeat", "no write"):
            self.play(pay(declaration))

    def test_a_call_back_that_only_reads_leaves_the_writes_of_the_waiting_method_unrecorded(self):
        def scenario():
            self.assertRaises(OverLimit, self.ann.buy, "show")
            self.assertRaises(OverLimit, self.ann.buy, "peek")
            self.ann.buy("address")
            self.assertEqual(self.ann.show(), 4900)

        self.play(scenario, 1)

    def test_tells_wait_in_their_order_for_an_activate_that_fails(self):
        def scenario():
            outside.down_until = pawl.now() + timedelta(seconds=3)
            for n in (1, 2, 3):
                pawl.start(self.ann.note, n)
            advance("4s")
            pawl.start(self.ann.note, 4)
            advance("1m")
            self.assertEqual(outside.seen, ["activate", 1, 2, 3, 4])

        self.play(scenario)
