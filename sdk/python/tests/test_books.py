"""The checks of explore that concern money: lost answers, and the losers of a race."""

import unittest

import pawl
from pawl.testing import advance, explore

charges, refunded, doubts = {}, set(), []


def charge(key, card):
    charges[key] = card
    return card


class Order(pawl.Actor):
    def pay(self, how: str) -> str:
        try:
            return pawl.act(
                self,
                "first",
                lambda key: charge(len(charges) if how == "keyless" else key, "first"),
                pawl.undo(self.refund),
                *([pawl.KEEP_STEP] if how == "hasty" else []),
            )
        except Exception as e:
            if how == "careful" and pawl.outcome_unknown(e):
                raise
            return pawl.act(self, "second", lambda key: charge(key, "second"), undo=pawl.undo(self.refund))

    async def refund(self) -> None:
        async def code(_):
            refunded.add(pawl.undone_id())

        await pawl.act(self, "refund", code)

    def impatient(self) -> None:
        def busy(_):
            raise pawl.Retry("busy")

        pawl.act(self, "ping", busy, pawl.backoff(attempts=2, first=3600, max=60))


class Hotel(pawl.Actor):
    rooms: int = 0

    def book(self, rooms: int) -> int:
        self.rooms += rooms
        return self.rooms


@pawl.workflow
def race(ids: list[str]) -> str:
    hotels = {id: Hotel.ref(id) for id in ids}
    return pawl.any_of([pawl.delegate(id, h.book, 1, undo=pawl.undo(h.book, -1)) for id, h in hotels.items()]).name


class BooksTest(unittest.TestCase):
    def pays_once(self, how, **options):
        def scenario():
            charges.clear()
            refunded.clear()
            try:
                paid = Order.ref("1").pay(how)
            except Exception as e:  # noqa: BLE001 - an error in doubt is no Failure
                self.assertTrue(pawl.outcome_unknown(e))
                doubts.append(e)
                paid = ""
            advance(60)
            standing = " ".join(card for key, card in charges.items() if key not in refunded)
            self.assertEqual(standing, paid, f"{standing} stand")

        return explore([Order], scenario, **options)

    def test_lost_answers_find_mistakes(self):
        for how, report in (
            ("keyless", "first first stand.*answer is lost"),
            ("hasty", 'first second stand.*"first" fails with a declared error'),
        ):
            self.pays_once(how, failures=0)
            with self.assertRaisesRegex(AssertionError, "(?s)" + report):
                self.pays_once(how, failures=0, lost_answers=1)

    def test_lost_answers_pass_the_right_program(self):
        self.assertTrue(self.pays_once("careful", failures=1, lost_answers=1).complete)
        self.assertTrue(doubts)
        self.pays_once("careful", failures=0, lost_answers=2)

    def test_maximum_below_the_first_wait(self):
        def scenario():
            self.assertRaisesRegex(pawl.PawlError, "maximum of 1m0s is below", Order.ref("1").impatient)

        explore([Order], scenario)

    def test_losers_are_undone(self):
        def scenario():
            winner = race.ref("trip")(list("xyz"))
            advance(60)
            self.assertEqual([id for id in "xyz" if Hotel.ref(id).book(0)], [winner])

        explore([Hotel, race], scenario, failures=0)
