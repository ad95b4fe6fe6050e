"""Each value comes back equal or is refused, on the real engine, which PAWL_BIN names."""

import enum
import json
import os
import random
import subprocess
import tempfile
import threading
import unittest
from collections import Counter, deque
from dataclasses import dataclass, field
from datetime import UTC, date, datetime, time, timedelta, timezone
from decimal import Decimal
from typing import Any, Literal, NamedTuple
from zoneinfo import ZoneInfo

import pawl
from pawl._values.data import codec
from pawl._wire.marks import from_text, text_of
from pawl.testing import explore

VIENNA = ZoneInfo("Europe/Vienna")
SEED = int(os.environ.get("SEED", "1"))


class Planet(enum.Enum):
    MARS = (4, Decimal("0.38"))


class Point(NamedTuple):
    x: int
    at: datetime | None = None


@dataclass
class Seat:
    n: int = 0
    below: "Seat | None" = None  # noqa: UP037 - existing programs have the quotes


@dataclass
class Decision:
    ok: bool
    kind: Literal["card", "cash"] = "card"
    seats: dict[int, Seat] = field(default_factory=dict)


class Store(pawl.Actor):
    """Runs functions of the test as its methods."""

    at: datetime | None = None
    heard: list[Point] = field(default_factory=list)
    seat: Seat | None = None
    anything: Any = None
    day: date | None = None
    prices: dict[int, Decimal] = field(default_factory=dict)
    seats: pawl.Map[int, Seat]
    points: pawl.Map[str, Point]
    row: list[Seat] = field(default_factory=list)
    lines: pawl.Log[str]

    def run(self, index: int) -> None:
        results.append(scripts[index](self))

    def echo(self, point: Point) -> Point:
        return point

    def hear(self, point: Point) -> None:
        self.heard.append(point)

    def keep(self, anything):
        self.anything = anything


class Debt(pawl.Actor):
    sum: int = 0

    def add(self) -> None:
        self.sum += 1


scripts, results = [], []


def inside(id, script):
    scripts.append(script)
    Store.ref(id).run(len(scripts) - 1)
    return results.pop()


def moment(r):
    zone = r.choice([VIENNA, ZoneInfo("America/St_Johns"), UTC, timezone(timedelta(hours=-3))])
    day = r.choice([(2026, 3, 29), (2026, 10, 25), (r.randint(1800, 2200), 7, 1)])  # Vienna skips and repeats an hour
    return datetime(*day, r.randint(1, 3), 30, 0, r.choice([0, 1]), zone)


def generate(r, depth):
    """Returns a type, and a function that makes its values."""
    keys = [
        (int, lambda: r.randint(-9, 9) ** 41),
        (str, lambda: r.choice(["", "é😀\n", "\ud800", "2026-01-02T03:04:05Z"])),
        (bytes, lambda: r.randbytes(r.randint(0, 3))),
        (Decimal, lambda: Decimal(r.randint(0, 999)).scaleb(-2)),
        (datetime, lambda: moment(r)),
        (date, lambda: moment(r).date()),
        (time, lambda: moment(r).time()),
    ]
    leaves = [
        (float, lambda: r.choice([-0.0, 1e300, r.random()])),
        (timedelta, lambda: timedelta(microseconds=r.randint(-(10**14), 10**14))),
        (Planet, lambda: Planet.MARS),
        (Point, lambda: Point(1, moment(r))),
        (Literal[1, True, Planet.MARS], lambda: r.choice([1, True, Planet.MARS])),
        (Counter[str], lambda: Counter("abb")),
        (Any, lambda: {"a": [1, 1.0, None]}),
    ]
    if depth == 0:
        return r.choice(keys + leaves)
    (kind, make), (key, make_key) = generate(r, depth - 1), r.choice(keys)
    return r.choice(
        [
            (list[kind], lambda: [make() for _ in range(r.randint(0, 3))]),
            (deque[kind], lambda: deque([make()])),
            (tuple[key, kind], lambda: (make_key(), make())),
            (dict[key, kind], lambda: {make_key(): make() for _ in range(r.randint(0, 3))}),
            (list[kind] | None, lambda: r.choice([None, [make()]])),
        ]
    )


class OnEngine(unittest.TestCase):
    classes = (Store,)

    @classmethod
    def setUpClass(cls):
        data = tempfile.TemporaryDirectory()
        cls.addClassCleanup(data.cleanup)
        cls.addClassCleanup(pawl.close)
        cls.socket = f"unix:{data.name}/pawl.sock"
        pawl.connect(f"local:{data.name}?durability=process")
        pawl.serve(*cls.classes)

    def restart(self):
        pawl.close()
        pawl.serve(*self.classes)

    def cli(self, *args):
        command = [os.environ["PAWL_BIN"], *args, "--engine", self.socket]
        done = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
        return done.stdout + done.stderr


class Values(OnEngine):
    def test_generated_values_come_back_equal(self):
        r = random.Random(SEED)
        for _ in range(2000):
            kind, make = generate(r, r.randint(0, 3))
            value = make()
            back = codec(kind).decode(from_text(text_of(codec(kind).encode(value))))
            self.assertEqual(repr(back), repr(value), f"seed {SEED}, {kind}")

    def test_a_time_keeps_its_zone_wherever_it_travels(self):
        point = Point(1, datetime(2026, 10, 25, 2, 30, tzinfo=VIENNA, fold=1))

        def travel(store):
            store.at, store.points["k"] = point.at, point
            question = pawl.ask("q", Point, point)
            pawl.act(store, "answer", lambda _: pawl.answer(question.id, point) and None)
            return [pawl.act(store, "a", lambda _: point, returns=Point), question.wait()]

        got = [*inside("zone", travel), Store.ref("zone").echo(point)]
        pawl.Topic("t").subscribe(Store.ref("zone").hear)
        pawl.Topic("t").publish(point)
        self.restart()
        while not inside("zone", lambda s: s.heard):
            pass
        got += inside("zone", lambda s: [Point(1, s.at), s.points["k"], dict(s.points.items())["k"], *s.heard])
        self.assertEqual(list(map(repr, got)), [repr(point)] * 7)
        self.assertEqual(self.cli("state", "get", "Store/zone", "at"), '"2026-10-25T01:30:00Z"\n')

    def test_state_of_the_release_7d67aab_is_read(self):
        self.cli("state", "set", "Store/old", "at", '"2026-01-02T08:00:00Z"')
        self.cli("state", "set", "Store/old", "prices", '{"10":"0.10"}')
        self.cli("state", "set", "Store/old", "seats", "10", '{"n":1,"below":null}')
        want = datetime(2026, 1, 2, 8, tzinfo=UTC), {10: Decimal("0.10")}, Seat(1)
        self.assertEqual(inside("old", lambda s: (s.at, s.prices, s.seats[10])), want)

    def test_a_value_that_would_come_back_changed_is_refused(self):
        @dataclass
        class Doubled:
            n: int

            def __post_init__(self):
                self.n *= 2

        noted = Seat()
        noted.note = "aisle"
        for kind, value, says in [
            (date, pawl.now(), "would lose its time"),
            (time, time(9, tzinfo=VIENNA), "would lose its zone"),
            (float, 2**53 + 1, "cannot hold exactly"),
            (timedelta, timedelta(days=999_999, microseconds=1), "microseconds"),
            (deque[int], deque(maxlen=3), "maxlen"),
            (list[Doubled], [Doubled(1)], r"\[0\].n would come back as 4"),
            (Seat, noted, "note would be lost"),
        ]:
            with self.subTest(says), self.assertRaisesRegex(pawl.PawlError, says):
                inside(
                    "refused",
                    lambda store, k=kind, v=value: pawl.act(store, "a", lambda _: v, pawl.READ_STEP, returns=k),
                )

    def test_deep_nesting_and_huge_numbers_fail_their_own_call_only(self):
        for text in "[" * 600 + "]" * 600, "[" * 5000 + "]" * 5000, "9" * 4301, '{"a":"\\"}","b":[1e999]}':
            self.assertRegex(self.cli("call", "Store/huge", "keep", text), "input.* (too many levels|too long|inf)")
            self.assertRegex(self.cli("call", "Store/huge", "echo", text), "input")
        for value in 10**4300, float("-inf"), json.loads("[" * 600 + "]" * 600):
            with self.assertRaises(pawl.PawlError) as caught:
                inside("huge", lambda s, v=value: setattr(s, "anything", v))
            self.assertEqual(caught.exception.code, "bad_payload")
        self.assertIsNone(inside("huge", lambda s: s.anything))

    def test_the_deepest_value_that_is_accepted_can_be_loaded(self):
        depth = 0
        with self.assertRaisesRegex(pawl.PawlError, "too many levels"):
            while True:
                depth = inside("chain", lambda s, n=depth + 1: setattr(s, "seat", Seat(n, s.seat)) or n)
        self.restart()
        self.assertEqual(inside("chain", lambda s: s.seat.n), depth)

    def test_integer_keys_iterate_as_numbers(self):
        inside("keys", lambda s: [s.seats.__setitem__(n, Seat(n)) for n in range(-300, 1200)])
        got = inside("keys", lambda s: (s.seats.__delitem__(0), list(s.seats), [k for k, _ in s.seats.items(999)]))
        self.assertEqual(got[1:], ([n for n in range(-300, 1200) if n], list(range(999, 1200))))

    def test_a_change_of_an_entry_that_is_not_assigned_again_is_an_error(self):
        def moved(store):
            seat = store.seats[1]
            seat.n = 5
            store.seats[2] = seat

        def scenario():
            for first in range(0, 2500, 500):
                inside("copies", lambda s, at=first: [s.seats.__setitem__(n, Seat()) for n in range(at, at + 500)])
            for script in (
                lambda s: setattr(s.seats[1], "n", 5),
                lambda s: [setattr(seat, "n", 5) for n, seat in s.seats.items() if n == 1],
            ):
                self.assertRaisesRegex(pawl.PawlError, r"seats\['1'\] is a copy", inside, "copies", script)
            inside("copies", moved)

        explore([Store], scenario, failures=0)
        inside("copy", lambda s: s.seats.__setitem__(1, Seat()))
        self.assertRaisesRegex(pawl.PawlError, "is a copy", inside, "copy", lambda s: setattr(s.seats[1], "n", 5))

    def test_a_request_of_the_release_7d67aab_is_repeated_with_its_zone(self):
        at = datetime(2026, 1, 2, 9, tzinfo=VIENNA)
        echo = Store.ref("keyed").echo
        for key, after in ("ended", None), ("pending", 3600):
            first = pawl.start(echo, Point(1, at.astimezone(UTC)), key=key, after=after)  # it has no marks
            if not after:
                first.result()
            self.assertEqual(pawl.start(echo, Point(1, at), key=key).id, first.id)
            with self.assertRaisesRegex(pawl.PawlError, "idempotency key"):
                pawl.start(echo, Point(2, at), key=key)

    def test_a_log_and_a_map_are_cleared_and_never_assigned(self):
        for name in "lines", "seats":
            with self.assertRaisesRegex(pawl.PawlError, f"call self.{name}.clear"):
                inside("log", lambda s, name=name: setattr(s, name, []))
        inside("log", lambda s: [s.lines.append("old"), s.lines.clear(), s.lines.append("new")])
        self.assertEqual(inside("log", lambda s: list(s.lines.items())), [(2, "new")])

    def test_serve_logs_what_it_does_not_understand(self):
        self.cli("state", "set", "Store/renamed", "seat", '{"number":7}')
        self.cli("state", "set", "Store/renamed", "sum", "7")
        pawl.serve(Debt)
        Debt.ref("a").add()
        with self.assertLogs("pawl") as logs:
            self.restart()
            for thread in threading.enumerate():
                if thread.name == "pawl check":
                    thread.join()
        for says in "Store.sum is gone", "types now: Debt", "seat.number would be lost":
            self.assertIn(says, "\n".join(logs.output))

    def test_an_answer_must_fit_the_declared_type(self):
        def ask(store):
            question = pawl.ask("approval", Decision)

            def answer(_):
                for wrong in "yes", {}, {"ok": 1}, {"ok": True, "kind": "gold"}, {"ok": True, "seats": {"a": {}}}:
                    self.assertRaises(pawl.PawlError, pawl.answer, question.id, wrong)
                pawl.answer(question.id, {"ok": True, "seats": {"1": {"below": {"n": 2}}}, "webhook": 1})

            pawl.act(store, "answer", answer)
            return question.wait()

        self.assertEqual(inside("ask", ask), Decision(True, seats={1: Seat(0, Seat(2))}))
