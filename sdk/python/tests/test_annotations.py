"""Annotations without quotes and without the import from __future__, which Python evaluates when they are read."""

from dataclasses import dataclass
from datetime import date
from typing import TYPE_CHECKING

import pawl
from program import Program

if TYPE_CHECKING:
    from decimal import Context, Decimal


@dataclass
class Invoice:
    total: Decimal


def price(item: str, key: str) -> Decimal:
    raise AssertionError("the action has begun")


def count(items: dict[int, str], key: str, context: Context | None = None) -> tuple[int, int]:
    return len(items), 0


class TypesForTheChecker(Program):
    def test_serve_names_the_type_and_its_place(self) -> None:
        def of_input(total: Decimal) -> None: ...
        def of_item(totals: list[Decimal | None]) -> None: ...
        def of_field(invoice: Invoice) -> None: ...
        def of_undo(total: Decimal) -> None: ...

        class Till(pawl.Actor):
            total: Decimal

        class Desk(pawl.Actor):
            def pay(self, total: Decimal) -> None: ...

        hosted = {
            "of_input": pawl.workflow(of_input),
            "of_item": pawl.workflow(of_item),
            "Invoice": pawl.workflow(of_field),
            "of_undo": pawl.undo_function(of_undo),
            "Till": Till,
            "Desk.pay": Desk,
        }
        for place, code in hosted.items():
            with self.subTest(place), self.assertRaisesRegex(NameError, f"{place} .*'Decimal'.*TYPE_CHECKING"):
                self.deploy(code)

    def test_serve_only_logs_the_result_of_an_action(self) -> None:
        def order() -> None:
            pawl.act_on("price", price, "vase")

        self.release("v1", order)
        self.assertRegex("\n".join(self.lines()), r"test_annotations.py:\d+: .*price .*'Decimal'.*TYPE_CHECKING")

    def test_a_parameter_that_pawl_does_not_pass_is_harmless(self) -> None:
        def order() -> bool:
            return pawl.act_on("count", count, {7: "vase"}) == (1, 0)

        pawl.start((workflow := self.release("v1", order)).ref("1"))
        self.assertEqual((self.settled(workflow).status, self.lines()), ("done", []))
        self.assertTrue(workflow.ref("1")())

    def test_a_private_field_is_harmless(self) -> None:
        class Till(pawl.Actor):
            days: tuple[date, ...] = ()
            _context: Context | None = None

            def open(self, day: date) -> int:
                self.days += (day,)
                return len(self.days)

        self.deploy(Till)
        self.assertEqual(Till.ref("1").open(date(2030, 1, 2)), 1)


class Names(Program):
    def test_a_method_may_have_the_name_of_a_type(self) -> None:
        class Calendar(pawl.Actor):
            days: list[date] = []  # noqa: RUF012
            first: date | None = None

            def set(self, days: set[date]) -> None:
                self.days, self.first = sorted(days), min(days)

            @pawl.read_only
            def list(self) -> list[date]:
                return self.days

            def date(self) -> date:
                return self.first

        self.deploy(Calendar)
        calendar, day = Calendar.ref("1"), date(2030, 1, 2)
        calendar.set({day})
        self.assertEqual((calendar.list(), calendar.date()), ([day], day))

    def test_a_client_may_have_such_a_method_too(self) -> None:
        class Client:
            def list(self, key: str) -> list[date]:
                return [date(2030, 1, 2)]

        def order() -> int:
            return pawl.act("list", Client().list)[0].year

        self.assertEqual(self.release("v1", order).ref("1")(), 2030)

    def test_a_dataclass_may_have_such_a_method_too(self) -> None:
        @dataclass
        class Trip:
            first: date

        @dataclass
        class Tour(Trip):
            days: dict[str, date]

            def dict(self) -> object:
                return self.days

        def order(tour: Tour) -> Tour:
            return tour

        tour = Tour(date(2030, 1, 2), {"Rome": date(2030, 1, 3)})
        self.assertEqual(self.release("v1", order).ref("1")(tour), tour)

    def test_a_class_inside_the_actor_is_a_type(self) -> None:
        class Shelf(pawl.Actor):
            @dataclass
            class Book:
                title: str

            def list(self, book: Book) -> list[Book]:
                return [book]

        self.deploy(Shelf)
        self.assertEqual(Shelf.ref("1").list(Shelf.Book("Emma")), [Shelf.Book("Emma")])
