"""The token with which a store rejects a late write, on the real engine."""

import contextvars
import tempfile
import time
import unittest

import pawl


class Store:
    value = 0
    token = ""
    late_try: contextvars.Context | None = None  # of the first write, which the network holds back

    @classmethod
    def write(cls, value: int) -> bool:
        """Reports whether the store has accepted the write."""
        token = pawl.try_token()
        if token < cls.token:
            return False
        cls.value, cls.token = value, token
        return True


def set_store(value: int, key: str) -> bool:
    if Store.late_try is not None:
        return Store.write(value)
    Store.late_try = contextvars.copy_context()
    while not pawl.cancelled():
        time.sleep(0.01)
    raise TimeoutError


class Accumulator(pawl.Actor):
    def set(self, value: int) -> bool:
        return pawl.act_on(self, "set", set_store, value, pawl.backoff(first="1ms", timeout="200ms"))

    def outside(self) -> str:
        return pawl.try_token()


class TryToken(unittest.TestCase):
    def test_a_store_rejects_a_write_that_has_outlasted_the_timeout_of_its_try(self) -> None:
        with tempfile.TemporaryDirectory() as data:
            pawl.connect(engine=f"local:{data}?durability=process")
            try:
                pawl.serve(Accumulator)
                for value in (1, 2, 3):
                    self.assertTrue(Accumulator.ref("a").set(value))
                assert Store.late_try is not None
                self.assertFalse(Store.late_try.run(Store.write, 1))
                self.assertEqual(Store.value, 3)
                with self.assertRaisesRegex(pawl.PawlError, "try_token works only in an action"):
                    Accumulator.ref("a").outside()
            finally:
                pawl.close()
