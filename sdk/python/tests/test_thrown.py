"""The exception of an action is the same the first time and in a replay."""

import errno
import json
import random
from decimal import Decimal
from types import SimpleNamespace

import pawl
from pawl._values.ending import ending
from pawl._values.thrown import raised_by, thrown_of
from pawl.testing import explore
from test_replay import Explored, Receipt, seen


class Order:
    class DoesNotExist(Exception): ...


class CardError(Exception):
    def __init__(self, message, *, code, amount):
        super().__init__(message)
        self.code, self.amount, self.receipt = code, amount, Receipt(5)
        self.response = SimpleNamespace(status_code=402, token="secret")


class Short(pawl.Failure):
    holds_for_key = True

    def __init__(self, amount):
        super().__init__("short")
        self.amount = amount


ONCE = pawl.backoff(attempts=1, on=CardError)


def decline(key):
    raise CardError("declined", code="card_declined", amount=Decimal("1.10")) from Order.DoesNotExist(17)


def refuse(key):
    raise Short(Decimal("1.10"))


def recorded(e):
    return json.loads(json.dumps(ending(e)["error"] | thrown_of(e)))


class Thrown(Explored):
    def test_class_attributes_and_cause_come_back(self):
        def flow():
            try:
                pawl.act("charge", decline, ONCE, pawl.READ_STEP)
            except CardError as e:
                attributes = e.code, e.amount, e.receipt, e.response.status_code, pawl.outcome_unknown(e)
                last, cause = e.__cause__, e.__cause__.__cause__
                seen.append((*attributes, type(cause), cause.args, str(last), isinstance(e, pawl.Failure)))
            pawl.sleep("later", "1d")

        want = "card_declined", Decimal("1.10"), Receipt(5), 402, True, Order.DoesNotExist, (17,)
        self.play(flow, self.same_in_each_attempt((*want, "declined", False)))

    def test_only_a_certain_failure_is_a_refusal(self):
        def outage(key):
            raise pawl.Retry("503")

        def flow():
            steps = [
                lambda code=code: pawl.act("charge", code, ONCE, pawl.READ_STEP) for code in (refuse, decline, outage)
            ]
            found = []
            for step in *steps, lambda: pawl.receive("paid", int, within="1d"):
                try:
                    step()
                except Exception as e:  # noqa: BLE001 - an error in doubt is no Failure
                    found.append(pawl.is_refusal(e))
            return found

        self.play(flow, lambda got: self.assertEqual(got, [True, False, False, False]), failures=0)

    def test_a_failure_keeps_the_types_of_its_attributes(self):
        def pay(*actor: pawl.Actor) -> str:
            try:
                pawl.act(*actor, "charge", refuse)
            except Short as e:
                pawl.act(*actor, "mail", lambda key: None)
                return repr(e.amount)

        def amount() -> str:
            return pay()

        class Till(pawl.Actor):
            def pay(self) -> str:
                return pay(self)

        self.play(amount, lambda got: self.assertEqual(got, "Decimal('1.10')"))
        explore([Till], lambda: self.assertEqual(Till.ref("a").pay(), "Decimal('1.10')"), failures=1)

    def test_stripes_connection_error_is_tried_again(self):
        error = type("APIConnectionError", (Exception,), {"__module__": "stripe._error"})

        def charge(key):
            seen.append(key)
            if len(seen) == 1:
                raise error

        def flow():
            pawl.act("charge", charge)

        self.play(flow, self.same_in_each_attempt())

    def test_unusual_exceptions_keep_their_texts(self):
        class Local(KeyError): ...

        cyclic = ValueError("cyclic")
        cyclic.itself, cyclic.large, cyclic.small = cyclic, "x" * 10**6, 1
        missing = FileNotFoundError(errno.ENOENT, "missing", "a.txt")
        undecodable = UnicodeDecodeError("utf-8", b"\xff", 0, 1, "bad")
        for e in missing, undecodable, cyclic, Local("k"), json.JSONDecodeError("bad", "{", 1), Exception(object()):
            for exact in True, False:
                back = raised_by(recorded(e), exact)
                self.assertIsInstance(back, KeyError if isinstance(e, Local) else type(e))
                self.assertEqual(str(back), str(e) if exact else ending(e)["error"]["message"])
                self.assertEqual(ending(back), ending(e))
        self.assertEqual(raised_by(recorded(missing), True).filename, "a.txt")
        self.assertEqual(raised_by(recorded(cyclic), True).small, 1)

    def test_the_texts_of_foreign_objects_are_not_recorded(self):
        self.assertNotIn("secret", str(recorded(CardError("no", code="", amount=1))))

    def test_a_damaged_record_still_gives_an_exception(self):
        r = random.Random(1)
        for _ in range(1000):
            problem = recorded(r.choice([CardError("no", code="", amount=Decimal(1)), Short(Decimal(1))]))
            holder, key = problem, "thrown"
            while isinstance(holder[key], (dict, list)) and holder[key] and r.random() < 0.8:
                holder = holder[key]
                key = r.choice(list(holder) if isinstance(holder, dict) else range(len(holder)))
            holder[key] = r.choice([None, 1, "", "builtins:dict", [], {}, ["data"]])
            self.assertIsInstance(raised_by(problem, r.random() < 0.5), Exception)
