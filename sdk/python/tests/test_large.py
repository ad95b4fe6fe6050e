"""Large values on the real engine, which PAWL_BIN names. With PAWL_TEST_LARGEST they have 256 MiB, and more."""

import os
import tempfile
import threading
import unittest
from dataclasses import dataclass

import pawl
from pawl.agents._memory import Tracked

LIMIT = 256 << 20
IS_LARGEST = "PAWL_TEST_LARGEST" in os.environ


@dataclass(repr=False)
class Cargo:
    text: str = ""
    photo: bytes = b""


class Present:
    """The test that runs."""

    size, is_photo, acts = 0, False, 0
    waiting = threading.Event()


def cargo(letter: str) -> Cargo:
    room = Present.size - len('{"text":"","photo":""}')
    if Present.is_photo:
        return Cargo(photo=letter.encode() * (room // 4 * 3))
    first = "漢" if letter == "r" else "abc"  # a wide character doubles the memory
    return Cargo(first + "<\n" + letter * (room - 6))


def make() -> Cargo:
    Present.acts += 1
    return cargo("a")


class Shelf(pawl.Actor):
    value: Cargo | None = None
    entries: pawl.Map[str, Cargo]

    def keep(self, value: Cargo) -> None:
        self.value, self.entries["m"], self.entries["n"] = value, cargo("m"), Cargo("on the next page")

    def check(self) -> list[bool]:
        scanned = [
            value == (cargo(key) if key == "m" else Cargo("on the next page")) for key, value in self.entries.items()
        ]
        return [self.value == cargo("i"), self.entries["m"] == cargo("m"), *scanned]

    def grow(self) -> None:
        self.value = cargo("g")

    def is_empty(self) -> bool:
        return self.value is None


@pawl.workflow
def child(letter: str) -> Cargo:
    return cargo(letter)


@pawl.workflow
def carry(given: Cargo) -> Cargo:
    made, name = pawl.act("make", make), f"{Present.size} {Present.is_photo}"
    first, second = pawl.all_of(pawl.delegate(letter, child.ref(name + letter), letter) for letter in "cd")
    Shelf.ref(name).keep(given)
    pawl.act("wait", lambda: Present.waiting.set())
    got = {"i": given, "a": made, "c": first.value, "d": second.value, "e": pawl.receive("go", Cargo)}
    assert not [letter for letter, value in got.items() if value != cargo(letter)]
    return cargo("r")


@pawl.workflow
def excess() -> None:
    try:
        pawl.act("make", make)
    except pawl.PawlError:
        return


def refusal(what: str) -> str:
    return rf"{what} has \d+ bytes, the limit is {LIMIT}: keep the data in a file or an object store and pass its name"


class Large(unittest.TestCase):
    def setUp(self):
        self.directory = self.enterContext(tempfile.TemporaryDirectory())
        self.addCleanup(pawl.close)
        self.open()

    def open(self):
        pawl.connect(f"local:{self.directory}?durability=process")
        pawl.serve(Shelf, child, carry, excess)

    def test_values_pass_each_way_and_a_restart(self):
        for size in [LIMIT] if IS_LARGEST else [100 << 10, 6 << 20]:
            for is_photo in [False] if IS_LARGEST else [False, True]:
                with self.subTest(size=size, is_photo=is_photo):
                    Present.size, Present.is_photo, Present.acts, name = size, is_photo, 0, f"{size} {is_photo}"
                    Present.waiting.clear()
                    started = pawl.start(carry.ref(name), cargo("i"))
                    while not Present.waiting.wait(1):
                        self.assertNotIn(started.status().status, ("parked", "failed"), started.status().why)
                    pawl.close()
                    self.open()
                    pawl.offer(carry.ref(name), "go", cargo("e"))
                    self.assertTrue(pawl.attach(carry.ref(name)).result() == cargo("r"))
                    self.assertEqual((Present.acts, Shelf.ref(name).check()), (1, [True] * 4))

    @unittest.skipUnless(IS_LARGEST, "it needs gigabytes")
    def test_value_above_the_limit(self):
        Present.size, Present.is_photo, Present.acts = LIMIT + 1, False, 0
        shelf = Shelf.ref("full")
        for code, what, deed in [
            ("too_large", "the argument", lambda: shelf.keep(cargo("i"))),
            ("too_large", 'state "value"', shelf.grow),
            ("parked", "the result of the action make", excess.ref("a")),
        ]:
            with self.assertRaisesRegex(pawl.PawlError, refusal(what)) as raised:
                deed()
            self.assertEqual(raised.exception.code, code)
        self.assertEqual((Present.acts, shelf.is_empty()), (1, True))


class Agents(unittest.TestCase):
    def test_tool_stores_a_long_transcript_in_its_context(self):
        first, replayed = Cargo(), Cargo()
        tracked = Tracked(first)
        tracked.begin()
        first.text, first.photo = "x" * 5_000_000, b"y" * 6_000_000
        Tracked(replayed).replay(tracked.changes())
        self.assertEqual((tracked.loss, replayed == first), ("", True))
