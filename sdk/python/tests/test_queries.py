"""Indexes with several fields, on the real engine."""

from dataclasses import dataclass
from datetime import UTC, datetime

import pawl
from program import Program

NOON = datetime(2030, 1, 2, 12, tzinfo=UTC)


@dataclass
class Cents:
    cents: int = 0


@dataclass
class Amount:
    amount: int = 0


class FirstLot(pawl.Actor, type="Lot"):
    seller: str = "ann"
    name: str = ""
    ends: datetime = NOON
    price: Cents = Cents()
    picture: bytes = b"\x00"

    def offer(self, hour: int) -> None:
        self.name, self.ends, self.price = f"lot {self.id}", NOON.replace(hour=hour), Cents(hour)


class Lot(
    pawl.Actor,
    was={"title": "name", "price.amount": "cents"},
    indexes=[pawl.Index("seller", "ends", where={"sold": False})],
):
    seller: str = "ann"
    title: str = ""
    ends: datetime = NOON
    price: Amount = Amount()
    picture: bytes = b"\x00"
    sold: bool = False

    def sell(self) -> None:
        self.sold = True


class Queries(Program):
    def test_a_new_index_finds_the_actors_of_an_earlier_release(self) -> None:
        self.deploy(FirstLot)
        for id, hour in ("a", 3), ("b", 1), ("c", 2):
            FirstLot.ref(id).offer(hour)
        self.deploy(Lot)
        Lot.ref("c").sell()
        where = {"seller": "ann", "sold": False}
        fields = ["title", "price", "picture", "sold"]
        a, b = pawl.find(Lot, "ends", pawl.Range(stop=NOON), where=where, descending=True, fields=fields)
        self.assertEqual((a.id, a.value, b.id), ("a", NOON.replace(hour=3), "b"))
        self.assertEqual(a.fields, {"title": "lot a", "price": Amount(3), "picture": b"\x00", "sold": None})
        self.assertEqual(
            [found.id for found in pawl.find(Lot, "ends", pawl.Range(), where=where, after=b.cursor)], ["a"]
        )
        self.assertEqual(pawl.count(Lot, "seller", where={"sold": False}), {"ann": 2})

    def test_a_wrong_declaration_is_refused(self) -> None:
        for index, says in (pawl.Index("seller", "end"), "none of its fields"), (pawl.Index(), "no field to sort by"):

            class Wrong(pawl.Actor, indexes=[index]):
                seller: str = ""

                def touch(self) -> None: ...

            with self.assertRaisesRegex(pawl.PawlError, says):
                self.deploy(Wrong)
