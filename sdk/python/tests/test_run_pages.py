"""Pages of runs on the real engine, which PAWL_BIN names."""

import contextlib
import tempfile
import unittest
from dataclasses import dataclass
from datetime import UTC, datetime
from unittest import mock

import pawl
from pawl._calls import runs
from pawl._wire.reading import messages_of


@dataclass
class Basket:
    items: int
    note: bytes = b"\xff"


class EmptyBasket(pawl.Failure):
    pass


@pawl.workflow
def buy(basket: Basket) -> Basket:
    if not basket.items:
        raise EmptyBasket("nothing to buy")
    return Basket(2 * basket.items)


@pawl.workflow(name="buy")
def changed(basket: list[int]) -> Basket:
    raise NotImplementedError


@pawl.workflow
async def total() -> int:
    return sum(run.result.items for run in (await buy.apage(values=True)).runs if run.result)


class Pages(unittest.TestCase):
    def setUp(self) -> None:
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        pawl.connect(f"local:{directory.name}")
        self.addCleanup(pawl.close)
        pawl.serve(buy, total)
        for items in range(3):
            self.before_last = datetime.now(UTC)
            with pawl.with_label("customer", "ann"), contextlib.suppress(EmptyBasket):
                pawl.start(buy.ref(str(items)), Basket(items)).result()

    def test_pages_have_values(self) -> None:
        first = buy.page(labels={"customer": "ann"}, limit=2, values=True, cursor="")
        self.assertEqual([(r.input, r.result) for r in first.runs], [(Basket(2), Basket(4)), (Basket(1), Basket(2))])
        last = buy.page(labels={"customer": "ann"}, limit=2, values=True, cursor=first.next)
        [failed] = last.runs
        self.assertEqual((type(failed.error), failed.labels, last.next), (EmptyBasket, {"customer": "ann"}, None))
        self.assertEqual([r.input for r in buy.page().runs], [None] * 3)
        self.assertEqual(pawl.start(total.ref("a")).result(), 6)

    def test_an_input_that_does_not_fit_leaves_the_page(self) -> None:
        [run] = changed.page(id="1", values=True).runs
        self.assertEqual((run.input, run.result), (None, Basket(2)))
        self.assertIn("not list", run.unreadable)

    def test_ranges(self) -> None:
        self.assertEqual([r.id for r in buy.runs(since=self.before_last, by="created")], ["2"])
        self.assertEqual([r.id for r in buy.page(until=self.before_last, by="ended").runs], ["1", "0"])

    def test_mistakes(self) -> None:
        self.assertRaisesRegex(pawl.PawlError, "the cursor", buy.page, cursor="next")
        self.assertRaisesRegex(pawl.PawlError, "created or ended", buy.page, by="changed")
        self.assertRaisesRegex(ValueError, "no time zone", buy.page, since=self.before_last.replace(tzinfo=None))
        self.assertRaisesRegex(TypeError, "must be a datetime", buy.page, since=self.before_last.date())


class Wire(unittest.TestCase):
    def test_a_list_asks_as_recorded_runs_have(self) -> None:
        with mock.patch.object(runs, "operate", return_value=[]) as operate:
            buy.runs(at="ship", status="done")
        asked = "('runs', {'workflow': 'buy', 'labels': {}, 'limit': 100, 'status': 'done', 'at': 'ship'})"
        self.assertEqual(str(operate.call_args.args), asked)

    def test_an_answer_that_is_not_utf8_fails_alone(self) -> None:
        bad, good = messages_of(b'{"op":"done","n":1,"value":"\xff"}\n{"op":"done","n":2,"value":7}')
        self.assertEqual((bad["n"], bad["error"]["code"], good["value"]), (1, "bad_payload", 7))
