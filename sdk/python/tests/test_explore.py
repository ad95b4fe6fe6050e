import asyncio
import unittest
from datetime import timedelta

import pawl
from pawl.testing import advance, explore

bank = []


class Stock(pawl.Actor):
    left: int = 3

    def take(self, n: int) -> int:
        self.left -= n
        return self.left


class Order(pawl.Actor):
    def take_one(self):
        pawl.start(stock.take, 1).result()

    def charge(self):
        pawl.act(self, "charge", bank.append)

    async def place(self):
        await asyncio.gather(
            pawl.call(stock.take, 1, once="take", undo=pawl.undo(stock.take, -1)),
            pawl.act(self, "charge", lambda key: asyncio.to_thread(bank.append, key), pawl.undo(self.refund)),
        )
        return await pawl.receive("ok", bool, within=timedelta(days=30))

    def refund(self):
        bank[:] = [key for key in bank if key != pawl.undone_id()]

    def stuck(self):
        pawl.ask("ok", bool).wait()


classes, order, stock = [Order, Stock], Order.ref("o"), Stock.ref("s")


class Explore(unittest.TestCase):
    def test_no_retry_repeats_a_start(self):
        def scenario():
            order.take_one()
            assert stock.take(0) == 2

        self.assertTrue(explore(classes, scenario).complete)

    def test_a_mistake_that_needs_two_deaths(self):
        def scenario():
            bank.clear()
            order.charge()
            assert len(bank) < 3

        self.assertTrue(explore(classes, scenario, failures=1).complete)
        self.assertRaisesRegex(AssertionError, "with 2 deaths", explore, classes, scenario)

    def test_a_saga_is_taken_back_after_a_month(self):
        async def scenario():
            bank.clear()
            began = pawl.now()
            with self.assertRaises(pawl.PawlError) as raised:
                await order.place()
            await advance()
            assert (raised.exception.code, (pawl.now() - began).days, bank, await pawl.call(stock.take, 0)) == ("expired", 30, [], 3)

        self.assertGreater(explore(classes, scenario, failures=1).runs, 15)

    def test_a_rate_holds_over_deaths(self):
        class Report(pawl.Actor):
            @pawl.limited(pawl.Limit("reports", rate=1, per=timedelta(hours=1)))
            def write(self):
                pawl.act(self, "write", lambda key: bank.append(pawl.now()))

        def scenario():
            bank.clear()
            Report.ref("a").write()
            Report.ref("b").write()
            assert min(b - a for a, b in zip(bank, bank[1:])) >= timedelta(hours=1)

        explore([Report], scenario, failures=1)

    def test_a_scenario_that_is_stuck(self):
        self.assertRaisesRegex(AssertionError, "does not end", explore, classes, order.stuck)
