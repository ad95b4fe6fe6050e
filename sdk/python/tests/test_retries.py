"""Time-outs and rests of methods on the real engine, which PAWL_BIN names."""

import asyncio
import tempfile
import unittest
from collections import Counter

import pawl

tries = Counter()


class Payer(pawl.Actor):
    paid: int = 0

    @pawl.retried(pawl.backoff(attempts=2, first="1ms", timeout="50ms"))
    async def hang(self):
        tries["hang"] += 1
        await asyncio.Event().wait()

    async def pay(self):
        def charge(key):
            tries[key] += 1
            if tries[key] == 1:
                raise pawl.Retry("503", after=4)

        self.paid += 1
        await pawl.act("charge", charge)
        return [self.paid, pawl.current().attempt]


class Retries(unittest.TestCase):
    def setUp(self):
        data = tempfile.TemporaryDirectory()
        self.addCleanup(data.cleanup)
        self.addCleanup(pawl.close)
        pawl.connect(f"local:{data.name}?durability=process")
        pawl.serve(Payer)
        tries.clear()

    def test_a_method_that_hangs_times_out(self):
        with self.assertRaises(pawl.PawlError) as caught:
            pawl.start(Payer.ref("a").hang).result()
        self.assertEqual((caught.exception.code, tries["hang"]), ("expired", 2))

    def test_beyond_a_thousand_waiting_actions_methods_rest(self):
        async def pay_all():
            return await asyncio.gather(*(pawl.call(Payer.ref(str(i)).pay) for i in range(1200)))

        ends = Counter(map(tuple, asyncio.run(pay_all())))
        self.assertEqual(set(tries.values()), {2})
        self.assertEqual(set(ends), {(1, 1), (1, 2)})
