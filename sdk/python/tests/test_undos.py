"""Undo functions, finally_, and the order of undos, on the real engine."""

import unittest
from dataclasses import dataclass
from datetime import UTC, datetime

import pawl
from pawl import act_on, finally_, start, undo, undo_function, workflow
from pawl.testing import advance, explore

done = {}  # the outside world, by idempotency key
NOON = datetime(2030, 1, 1, 12, tzinfo=UTC)


@dataclass
class Receipt:
    cents: int
    at: datetime


def charge(cents: int, key: str) -> Receipt:
    done.setdefault(key, f"charge {cents}")
    return Receipt(cents, NOON)


def lock(door: str, key: str) -> None:
    done.setdefault(key, f"lock {door}")


@undo_function
def refund(cents: int, key: str, receipt: Receipt | None) -> None:
    if cents == 13:
        raise pawl.Failure("403")
    done.setdefault("-" + key, f"refund {cents}" if receipt == Receipt(cents, NOON) else f"cancel {cents}")


@undo_function(pawl.backoff(first="1s"), name="free")
async def unlock(door: str, key: str) -> None:
    done.setdefault("-" + key, f"unlock {door}")


class Porter(pawl.Actor):
    def close(self, door: str) -> None:
        pawl.act(self, "close", lambda key: done.setdefault(key, f"close {door}"))


@workflow
def order(cents: int) -> None:
    act_on("lock", lock, "a", finally_(unlock))
    act_on("charge", charge, cents, undo(refund))
    act_on("open", lock, "b", finally_(Porter.ref("p").close, "b"))
    pawl.sleep("pack", "1d")
    if cents < 100:
        raise pawl.Failure("too little")


@workflow
def rounds() -> None:
    for door in "ab":
        act_on("lock", lock, door, finally_(unlock))
        pawl.drop_undos()


@workflow
def silent() -> None:
    def unanswered(cents: int, key: str) -> Receipt:
        raise ConnectionError

    act_on("charge", unanswered, 5, undo(refund), pawl.backoff(attempts=1))


class Undos(unittest.TestCase):
    def play(self, flow, *input, failures=1):
        """Returns what the outside has seen, which is the same in each schedule."""
        seen = set()

        def scenario():
            done.clear()
            start(flow.ref("a"), *input)
            advance("2d")
            try:
                flow.wait_undos("a")
            except pawl.PawlError as e:
                done["error"] = e.code
            seen.add(", ".join(done.values()))

        explore([flow, refund, unlock, Porter], scenario, failures=failures)
        self.assertEqual(len(seen), 1, seen)
        return seen.pop()

    def test_a_success_sends_only_the_finallys(self):
        self.assertEqual(self.play(order, 100), "lock a, charge 100, lock b, close b, unlock a")

    def test_an_error_sends_all_undos_the_last_first(self):
        self.assertEqual(self.play(order, 5), "lock a, charge 5, lock b, close b, refund 5, unlock a")

    def test_a_refused_undo_is_parked(self):
        with self.assertRaisesRegex(AssertionError, r"the undo \w+ is parked, and needs an operator: Failure: 403"):
            self.play(order, 13, failures=0)
        self.assertEqual(list(done.values())[-3:], ["close b", "unlock a", "parked"])

    def test_drop_undos_waits_for_the_finallys(self):
        self.assertEqual(self.play(rounds), "lock a, unlock a, lock b, unlock b")

    def test_a_step_in_doubt_has_no_result(self):
        self.assertEqual(self.play(silent, failures=0), "cancel 5")

    def test_mistakes_say_what_to_write(self):
        with self.assertRaisesRegex(pawl.PawlError, "write @undo_function above lock"):
            undo(lock)
        with self.assertRaisesRegex(pawl.PawlError, r"write undo\(refund\)"):
            undo(refund, 5)
        with self.assertRaisesRegex(TypeError, "only these positional parameters"):
            undo_function(lambda a, b, c, d: None)
