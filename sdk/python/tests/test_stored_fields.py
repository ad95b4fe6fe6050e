"""Releases meet stored values whose fields they lack, or have renamed."""

import contextlib
import json
import os
import subprocess
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any, TypedDict

import pawl
from program import Program


@dataclass
class SecretMessage:
    text: str = ""
    secret: str = ""


@dataclass
class Message:
    text: str = ""


@dataclass
class MeteredUsage:
    calls: int = 0
    size: int = 0


@dataclass
class Usage:
    calls: int = 0


@dataclass
class Cents:
    cents: int = 0


@dataclass
class Amount:
    amount: int = 0


@dataclass
class Both:
    amount: int = 0
    cents: int = 0
    note: str = ""


@dataclass
class NestedCents:
    own: Cents = field(default_factory=Cents)
    items: list[Cents] = field(default_factory=list)
    by_key: dict[str, Cents] = field(default_factory=dict)


@dataclass
class NestedAmount:
    own: Amount = field(default_factory=Amount)
    lines: list[Amount] = field(default_factory=list)
    by_key: dict[str, Amount] = field(default_factory=dict)


@dataclass
class RequiredAmount:
    amount: int


class Totals(TypedDict):
    net: MeteredUsage


class FewerTotals(TypedDict):
    net: Usage


CELLS = ["entries", "log", "value"]


def in_each_cell(former_names: dict[str, str]) -> dict[str, str]:
    return {f"{cell}.{path}": former for cell in CELLS for path, former in former_names.items()}


def holder(kind: Any, was: dict[str, str] | None = None, removed: Sequence[str] = ()) -> Any:
    """Returns a class with a value of one release's type in each kind of field."""

    class Holder(pawl.Actor, was=was, removed=removed):
        value: kind | None = None
        entries: pawl.Map[str, kind]
        log: pawl.Log[kind]

        def fill(self, value: kind) -> None:
            self.entries.get("k")
            self.value = self.entries["k"] = value
            self.log.append(value)

        def touch(self) -> None:
            pass

        def careless(self) -> None:
            with contextlib.suppress(pawl.PawlError):
                self.entries.get("k")
            self.entries.clear()

        def count(self) -> int:
            return len(list(self.log))

        @pawl.read_only
        def read(self) -> list[kind]:
            return [self.value, self.entries["k"], *self.log.last(1)]

    return Holder


class StoredFields(Program):
    def serve(self, kind: Any, was: dict[str, str] | None = None, removed: Sequence[str] = ()) -> Any:
        self.deploy(hosted := holder(kind, was, removed))
        return hosted

    def cli(self, *arguments: str) -> str:
        return subprocess.check_output([os.environ["PAWL_BIN"], *arguments, "--engine", self.data], text=True)

    def assert_held(self, method: Any, *texts: str) -> str:
        """Starts a method, and returns the id of its invocation once that waits for a reason with some texts."""
        id: str = pawl.start(method).id
        self.eventually(lambda: id in self.cli("invocations", "ls", "--status", "parked", "-o", "id"))
        shown = self.cli("invocations", "show", id)
        for text in texts:
            self.assertIn(text, shown)
        return id

    def test_after_a_rollback_only_reads_get_a_newer_value(self) -> None:
        self.serve(list[SecretMessage]).ref("a").fill([SecretMessage("hi", "s3")])
        a = self.serve(list[Message]).ref("a")
        self.assertEqual(a.read(), [[Message("hi")]] * 3)
        self.assert_held(a.touch, 'the stored Holder.value has the field "secret"', 'removed=["value.secret"]')
        self.assertEqual(self.serve(list[SecretMessage]).ref("a").read(), [[SecretMessage("hi", "s3")]] * 3)

    def test_an_entry_stops_the_method_that_reads_it(self) -> None:
        hosted = self.serve(MeteredUsage)
        for id in "map", "log":
            hosted.ref(id).fill(MeteredUsage(7, 0))
            hosted.ref(id).fill(MeteredUsage(7, 500))
        hosted = self.serve(Usage, removed=["value.size"])
        hosted.ref("map").touch()
        self.assert_held(hosted.ref("map").careless, 'the stored Holder.entries has the field "size"')
        self.assert_held(hosted.ref("log").count, 'the stored Holder.log has the field "size"')
        self.assertEqual(hosted.ref("map").read(), [Usage(7)] * 3)

    def test_an_empty_field_does_not_count(self) -> None:
        self.serve(MeteredUsage).ref("a").fill(MeteredUsage(7, 0))
        a = self.serve(Usage).ref("a")
        a.fill(Usage(8))
        self.assertEqual(a.count(), 2)

    def test_a_removed_field_is_declared_without_indexes_and_keys(self) -> None:
        self.serve(dict[str, list[Totals]]).ref("a").fill({"ann": [{"net": MeteredUsage(7, 500)}]})
        fewer, removed = dict[str, list[FewerTotals]], [f"{cell}.net.size" for cell in CELLS]
        self.assertEqual(len(pawl.check(holder(fewer))), 3)
        self.assertEqual(pawl.check(holder(fewer, removed=removed)), [])
        a = self.serve(fewer, removed=removed).ref("a")
        a.fill({"ann": [{"net": Usage(8)}]})
        self.assertEqual(a.count(), 2)

    def test_an_accepted_loss_is_recorded_by_a_method_that_changes_nothing(self) -> None:
        self.serve(MeteredUsage).ref("a").fill(MeteredUsage(7, 500))
        a = self.serve(Usage).ref("a")
        self.cli("invocations", "resume", self.assert_held(a.touch), "--accept", "loss")
        a.touch()
        self.assertEqual(json.loads(self.cli("state", "get", "Holder/a", "value")), {"calls": 7})

    def test_a_renamed_field_stops_reads_too(self) -> None:
        for id, kind in ("optional", Amount), ("required", RequiredAmount):
            self.serve(dict[str, list[Cents]]).ref(id).fill({"ann": [Cents(500)]})
            renamed = self.serve(dict[str, list[kind]]).ref(id)
            self.assertRaisesRegex(pawl.PawlError, 'has the field "cents"', renamed.read)
            self.assert_held(renamed.touch, 'was={"value.*.NEW": "cents"}')

    def test_an_input_of_another_release_keeps_its_fields(self) -> None:
        def send(name: str, id: str) -> str:
            self.deploy(version="v2")
            sent: str = pawl.start(getattr(Newer.ref(id), name), MeteredUsage(7, 500)).id
            return sent

        class Newer(pawl.Actor, type="Meter"):
            def add(self, usage: MeteredUsage) -> None: ...
            def reset(self, usage: MeteredUsage) -> None: ...

        class Older(pawl.Actor, type="Meter"):
            def add(self, usage: Usage) -> None: ...
            def reset(self) -> None: ...

        class Declared(Older, type="Meter", removed=["add.size", "reset.calls", "reset.size"]):
            pass

        self.deploy(Newer, version="v2")
        sent = {"size": send("add", "a"), "calls": send("reset", "b")}
        self.deploy(Older, version="v1")
        for member, id in sent.items():
            self.eventually(lambda id=id, text=f'has the field "{member}"': text in self.cli("invocations", "show", id))
        self.deploy(Declared, version="v3")
        self.eventually(
            lambda: set(self.cli("invocations", "ls", "--status", "done", "-o", "id").split()) >= set(sent.values())
        )

    def test_a_field_has_a_former_name(self) -> None:
        def old(n: int) -> NestedCents:
            return NestedCents(Cents(n), [Cents(n), Cents(1)], {"cents": Cents(n)})

        def new(n: int) -> NestedAmount:
            return NestedAmount(Amount(n), [Amount(n), Amount(1)], {"cents": Amount(n)})

        was = in_each_cell(
            {"own.amount": "cents", "lines": "items", "lines.amount": "cents", "by_key.*.amount": "cents"}
        )
        self.serve(NestedCents).ref("a").fill(old(500))
        hosted = self.serve(NestedAmount, was)
        self.assertEqual(pawl.check(hosted), [])
        self.assertEqual(hosted.ref("a").read(), [new(500)] * 3)
        self.assertEqual(next(iter(pawl.follow(hosted.ref("a").log))).value, new(500))
        hosted.ref("a").fill(new(510))
        self.assertEqual(self.serve(NestedCents).ref("a").read(), [old(510)] * 3)

    def test_a_former_name_comes_one_release_late(self) -> None:
        hosted = self.serve(Both)
        hosted.ref("both").fill(Both(amount=10, cents=500))
        self.serve(Amount).ref("new").fill(Amount(20))
        hosted = self.serve(Amount, in_each_cell({"amount": "cents"}))
        self.assertEqual(hosted.ref("new").read(), [Amount(20)] * 3)
        hosted.ref("new").fill(Amount(30))
        self.assertEqual(json.loads(self.cli("state", "get", "Holder/new", "value")), {"cents": 30})
        self.assertRaisesRegex(pawl.PawlError, 'has the field "amount"', hosted.ref("both").read)
        self.cli("invocations", "resume", self.assert_held(hosted.ref("both").touch), "--accept", "loss")
        hosted.ref("both").touch()
        self.assertEqual(json.loads(self.cli("state", "get", "Holder/both", "value")), {"cents": 500})

    def test_a_path_that_cannot_work_is_refused(self) -> None:
        for was, text in (
            ({"valeu.amount": "cents"}, "no field valeu"),
            (in_each_cell({"amount": "old", "cents": "old"}), "name old twice"),
            (in_each_cell({"amount": "cents", "cents": "old"}), "name cents twice"),
            (in_each_cell({"amount": "cents"}), "still has a field cents"),
        ):
            with self.subTest(text):
                self.assertRaisesRegex(TypeError, text, self.serve, list[Both], was)

    def test_a_method_with_a_dot_in_its_name_has_a_former_name(self) -> None:
        hosted = holder(Amount, {"value.show": "show"})
        setattr(hosted, "value.show", lambda self: "shown")
        self.deploy(hosted)
        self.assertIn("shown", self.cli("call", "Holder/a", "show"))
        hosted.ref("a").fill(Amount(1))
        self.assertEqual(hosted.ref("a").read(), [Amount(1)] * 3)
