"""The package on the real engine, which PAWL_BIN names."""

import asyncio
import contextlib
import enum
import os
import socket
import tempfile
import threading
import unittest
import uuid
import warnings
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from datetime import datetime
from decimal import Decimal
from typing import Literal, TypedDict

import pawl


class Colour(enum.Enum):
    RED = "red"


class Size(TypedDict):
    unit: Literal["cm", "in"]
    sides: tuple[float, int]


@dataclass
class Tree:
    colours: set[Colour]
    prices: dict[int, Decimal]
    size: Size | None = None
    at: datetime | int = 0
    below: "list[Tree]" = field(default_factory=list)


class Brush(pawl.Actor, indexes=["colour"]):
    colour: Colour | None = None

    def dip(self):
        self.colour = Colour.RED


class Box(pawl.Actor):
    """Runs functions of the test as its methods."""

    items: list[int] = []
    tree: Tree | None = None
    either: str | Decimal = ""
    token: uuid.UUID = field(default_factory=uuid.uuid4)
    seats: pawl.Map[int, Decimal]
    _client: "NotImported"

    def run(self, name: str):
        return scripts[name](self)

    async def arun(self, name: str):
        return await scripts[name](self)

    def push(self, item: int) -> int:
        self.items.append(item)
        return len(self.items)

    def swap(self, tree: Tree | None = None) -> Tree | None:
        self.tree, tree = tree, self.tree
        return tree


scripts = {}


def inside(id, script, method="run"):
    scripts[repr(script)] = script
    return getattr(Box.ref(id), method)(repr(script))


class Engine(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        data = tempfile.TemporaryDirectory()
        cls.addClassCleanup(data.cleanup)
        cls.addClassCleanup(pawl.close)
        pawl.connect(f"local:{data.name}?durability=process", runs=2)
        pawl.serve(Box)

    def test_the_process_is_ready_from_serve_to_close(self):
        self.assertTrue(pawl.ready())
        pawl.close()
        self.assertFalse(pawl.ready())
        pawl.start(Box.ref("ready").push, 1)  # connects again, and hosts nothing
        self.assertFalse(pawl.ready())
        pawl.serve(Box)
        self.assertTrue(pawl.ready())

    def test_actors_are_found_by_a_field(self):
        pawl.serve(Brush)
        for id in "ab":
            Brush.ref(id).dip()
        first, second = pawl.find(Brush, "colour", Colour.RED)
        self.assertEqual((first.ref.id, second.id, second.value), ("a", "b", Colour.RED))
        self.assertEqual([f.id for f in pawl.find(Brush, "colour", pawl.Range(), after=first.cursor)], ["b"])
        self.assertEqual(list(pawl.find(Brush, "colour", None)), [])
        self.assertEqual(pawl.count(Brush, "colour"), {Colour.RED: 2})

    def test_types_survive_a_restart(self):
        tree = Tree({Colour.RED}, {1: Decimal("0.10")}, {"unit": "cm", "sides": (1.5, 2**70)}, pawl.now(), [Tree(set(), {})])
        Box.ref("types").swap(tree)
        token = inside("drawn", lambda box: str(box.token))
        pawl.close()
        pawl.serve(Box)
        self.assertEqual(Box.ref("types").swap(), tree)
        self.assertEqual(inside("drawn", lambda box: str(box.token)), token)

    def test_threads_and_loops_call_together(self):
        box = Box.ref("shared")

        async def many():
            return await asyncio.gather(*[pawl.call(box.push, 1) for _ in range(20)])

        with ThreadPoolExecutor(8) as pool:
            got = list(pool.map(lambda n: asyncio.run(many()) if n % 2 else [box.push(1) for _ in range(20)], range(8)))
        self.assertEqual(got, [sorted(part) for part in got])
        self.assertEqual(sorted(sum(got, [])), list(range(1, 161)))

    def test_calls_come_back_deeper_than_the_limit_of_runs(self):
        route = ["ping", "pong"] * 10

        def bounce(box):
            if route:
                inside(route.pop(), bounce)
            return box.push(1)

        self.assertEqual(inside("ping", bounce), 11)

    def test_async_methods_run_on_the_loop_of_serve(self):
        async def thread(_):
            return threading.get_ident()

        async def main():
            pawl.serve(Box)
            return await inside("loop", thread, "arun")

        self.assertEqual(asyncio.run(main()), threading.get_ident())
        self.assertNotEqual(inside("plain", lambda _: asyncio.run(inside("loop", thread, "arun"))), threading.get_ident())

    def test_a_map_has_many_pages(self):
        want = {n: Decimal(n) for n in range(600)}
        inside("map", lambda box: [box.seats.__setitem__(*entry) for entry in want.items()])
        self.assertTrue(inside("map", lambda box: dict(box.seats.items()) == want and box.seats[7] == 7 and 600 not in box.seats))

    @unittest.skipUnless(hasattr(os, "fork"), "the system cannot fork")
    def test_a_forked_child_has_a_connection_of_its_own(self):
        warnings.simplefilter("ignore")
        if (child := os.fork()) == 0:
            try:
                Box.ref("fork").push(1)
            finally:
                os._exit(0)
        os.waitpid(child, 0)
        self.assertEqual(Box.ref("fork").push(2), 2)

    def test_labels_and_hooks(self):
        seen = []

        def hook(op):
            if not (path := pawl.label("path")):
                return contextlib.nullcontext()
            seen.append(f"{op.actor} {path}")
            return pawl.with_label("path", path + op.kind[0])

        pawl.around(hook)
        with pawl.with_label("path", "/"):
            inside("x", lambda box: pawl.tail(Box.ref("y").push, pawl.act(box, "a", len)))
        self.assertEqual(seen, ["Box/x /", "Box/x /c", "Box/x /cm", "Box/y /cm"])

    def test_mistakes_say_what_to_do(self):
        warnings.simplefilter("ignore")
        b = Box.ref("b")

        def on_loop(code):
            async def script(box):
                code(box)

            return lambda _: asyncio.run(inside("other", script, "arun"))

        for script, says in [
            (on_loop(lambda _: b.push(1)), r"block the event loop: write await Box.ref\(id\).push"),
            (on_loop(lambda box: box.seats[1]), "await self.seats.aget"),
            (on_loop(lambda _: b.arun("")), "does not await its call of Box.arun: add await"),
            (on_loop(lambda _: pawl.start(b.push, 1)), "does not await start"),
            (lambda _: b.arun(""), "make the method async"),
            (lambda box: pawl.act(box, "a", lambda key: asyncio.sleep(0)), "make Box.run async"),
            (lambda box: pawl.act(box, "a", lambda key: Decimal(1)), "returns="),
            (lambda box: setattr(box, "count", 1), "Box.count would be lost: .* annotate"),
            (lambda box: setattr(box, "either", Decimal(1)), "would come back as '1'"),
            (lambda box: box.push(True), r"Box.items\[0\] is True, not int"),
            (lambda _: b.items, "add a method that returns it"),
            (lambda _: pawl.later(datetime(2030, 1, 1), b.swap), "has no time zone"),
        ]:
            with self.subTest(says), self.assertRaisesRegex(pawl.PawlException, says):
                inside(f"wrong {len(scripts)}", script)  # a mistake after an effect holds its actor

        class Db(pawl.Actor):
            pool: socket.socket

        class Bare(pawl.Actor):
            count: int

        class Two(pawl.Actor):
            def f(self, a, b): ...

        for cls, says in (Db, "name it _pool"), (Bare, "give it a default"), (Two, "take a dataclass"):
            self.assertRaisesRegex(TypeError, says, pawl.serve, cls)

    def test_check_finds_renamed_field_and_member(self):
        @dataclass
        class Cents:
            cents: int = 0

        @dataclass
        class Amount:
            amount: int = 0

        class Sale(pawl.Actor):
            charge: str = ""
            totals: list[Cents] = []

            def pay(self, cents: int) -> None:
                self.charge, self.totals = "c1", [Cents(cents)]
                pawl.later(3600, self.pay, 7)

        class Next(pawl.Actor, type="Sale"):
            payment: str = ""
            totals: list[Amount] = []

            def pay(self, amount: str) -> None: ...

        def check(cls, *ignore):
            return [text for text in pawl.check(cls, ignore=ignore) if "Sale" in text]

        pawl.serve(Sale)
        Sale.ref("a").pay(5)
        self.assertEqual(check(Sale), [])
        self.assertIn("the field Sale.charge is gone", check(Next)[0])
        self.assertEqual(check(Next, "Sale.charge"), [
            "Sale.totals does not fit the state of Sale/a: totals.cents would be lost",
            "Sale.pay does not fit a request for Sale/a: input is ..., not str",
        ])  # fmt: skip
