"""Time-outs and rests of methods on the real engine, which PAWL_BIN names."""

import asyncio
import tempfile
import unittest
from collections import Counter

import pawl
from pawl.testing import explore

tries = Counter()


def charge(key):
    tries[key] += 1
    if tries[key] < 3:
        raise pawl.Retry("503", after=60)


class Payer(pawl.Actor):
    paid: int = 0

    @pawl.retried(pawl.backoff(attempts=2, first="1ms", timeout="50ms"))
    async def hang(self):
        tries["hang"] += 1
        await asyncio.Event().wait()

    def pay(self):
        self.paid += 1
        pawl.act(self, "charge", charge)
        return [self.paid, pawl.current().attempt]

    async def pay_async(self):
        self.paid += 1
        await pawl.act(self, "charge", charge)
        return [self.paid, pawl.current().attempt]

    async def pay_in_time(self):
        await asyncio.wait_for(pawl.act(self, "charge", charge), 1000)
        return pawl.current().attempt


class Retries(unittest.TestCase):
    def test_a_method_that_hangs_times_out(self):
        with tempfile.TemporaryDirectory() as data:
            pawl.connect(f"local:{data}?durability=process")
            try:
                pawl.serve(Payer)
                with self.assertRaises(pawl.PawlError) as caught:
                    pawl.start(Payer.ref("a").hang).result()
            finally:
                pawl.close()
        self.assertEqual((caught.exception.code, tries["hang"]), ("expired", 2))

    def test_a_method_rests_without_effects_unless_it_has_a_timer(self):
        def scenario():
            payer = Payer.ref("a")
            ends = [pawl.start(method).result() for method in (payer.pay, payer.pay_async, payer.pay_in_time)]
            self.assertEqual(ends, [[1, 3], [2, 3], 1])

        explore([Payer], scenario, failures=0, rests=True)
