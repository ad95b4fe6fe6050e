"""Releases meet stored values whose fields they lack, or have renamed."""

import importlib.util
import json
import os
import subprocess
import unittest
from dataclasses import dataclass, field
from typing import Any
from unittest import mock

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


CELLS = ["entries", "log", "value"]


def in_each_cell(former_names: dict[str, str]) -> dict[str, str]:
    return {f"{cell}.{path}": former for cell in CELLS for path, former in former_names.items()}


def holder(kind: Any, was: dict[str, str] | None = None) -> Any:
    """Returns a class with a value of one release's type in each kind of field."""

    class Holder(pawl.Actor, was=was):
        value: kind | None = None
        entries: pawl.Map[str, kind]
        log: pawl.Log[kind]

        def fill(self, value: kind) -> None:
            self.entries.get("k")
            self.value = self.entries["k"] = value
            self.log.append(value)

        @pawl.read_only
        def read(self) -> list[kind]:
            return [self.value, self.entries["k"], *self.log.last(1)]

    return Holder


class StoredFields(Program):
    def serve(self, kind: Any, was: dict[str, str] | None = None) -> Any:
        self.deploy(hosted := holder(kind, was))
        return hosted

    def cli(self, *arguments: str) -> str:
        return subprocess.check_output([os.environ["PAWL_BIN"], *arguments, "--engine", self.data], text=True)

    def assert_reports(self, text: str, cells: list[str]) -> None:
        problems = json.loads(self.cli("problems", "-o", "json"))["items"]
        self.assertEqual(sorted((p["method"], p["count"]) for p in problems), [(cell, 1) for cell in cells])
        for p in problems:
            self.assertEqual(p["report"]["code"], "unknown_field")
            self.assertIn(f"Holder.{p['method']}", p["error"])
            self.assertIn(text.replace("CELL", p["method"]), p["error"])

    def check_rollback(self, new: Any, stored: Any, old: Any, written: Any, member: str) -> None:
        hosted = self.serve(new)
        for id in "abc":
            hosted.ref(id).fill(stored)
        hosted = self.serve(old)
        hosted.ref("a").read()
        self.assert_reports("", [])
        hosted.ref("a").fill(written)
        hosted.ref("b").fill(written)
        self.serve(old).ref("c").fill(written)
        self.assert_reports(f'"{member}"', ["entries", "value"])

    def test_the_only_message_of_a_list_is_replaced(self) -> None:
        self.check_rollback(list[SecretMessage], [SecretMessage("hi", "s3")], list[Message], [Message("bye")], "secret")

    def test_a_usage_is_set_to_zero(self) -> None:
        self.check_rollback(MeteredUsage, MeteredUsage(7, 500), Usage, Usage(), "size")

    def test_a_usage_that_looks_like_zero_is_set_to_zero(self) -> None:
        self.check_rollback(MeteredUsage, MeteredUsage(0, 500), Usage, Usage(), "size")

    def test_a_field_that_is_empty_or_dropped_on_purpose_is_not_reported(self) -> None:
        for size, ignore in (0, ""), (500, "Holder.value,Holder.entries"):
            with mock.patch.dict(os.environ, PAWL_CHECK_IGNORE=ignore):
                self.serve(MeteredUsage).ref("a").fill(MeteredUsage(7, size))
                self.serve(Usage).ref("a").fill(Usage(8))
                self.assert_reports("", [])

    def test_a_renamed_field_is_reported(self) -> None:
        self.serve(dict[str, list[Cents]]).ref("a").fill({"ann": [Cents(500)]})
        self.assertEqual(self.serve(dict[str, list[Amount]]).ref("a").read(), [{"ann": [Amount()]}] * 3)
        self.assert_reports('was = {"CELL.*.amount": "cents"}', CELLS)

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
        self.assert_reports("", [])

    def test_a_former_name_comes_one_release_late(self) -> None:
        self.serve(Cents).ref("both").fill(Cents(500))
        hosted = self.serve(Amount)
        hosted.ref("both").fill(Amount(10))
        hosted.ref("new").fill(Amount(20))
        for id in self.cli("invocations", "ls", "--status", "parked", "-o", "id").split():
            self.cli("invocations", "skip", id)
        hosted = self.serve(Amount, in_each_cell({"amount": "cents"}))
        self.assertEqual(hosted.ref("new").read(), [Amount(20)] * 3)
        hosted.ref("new").fill(Amount(30))
        self.assertEqual(json.loads(self.cli("state", "get", "Holder/new", "value")), {"cents": 30})
        self.assert_reports("", [])
        self.assertEqual(hosted.ref("both").read(), [Amount(500), Amount(500), Amount(10)])
        self.assert_reports('both "cents" and "amount"', ["entries", "value"])

    def test_a_path_that_cannot_work_is_ignored(self) -> None:
        stored = [{"amount": 1, "cents": 2, "remark": "hi"}]
        for was, text in (
            ({"valeu.amount": "cents"}, "no field valeu"),
            (in_each_cell({"amount": "old", "cents": "old"}), "name old twice"),
            (in_each_cell({"amount": "cents", "cents": "old"}), "name cents twice"),
            (in_each_cell({"amount": "cents"}), "still has a field cents"),
        ):
            with self.subTest(text):
                self.serve(list[dict[str, Any]]).ref("a").fill(stored)
                with self.assertLogs("pawl", "WARNING") as logs:
                    hosted = self.serve(list[Both], was | in_each_cell({"note": "remark"}))
                for path in was:
                    self.assertEqual(sum(f"ignores {path}:" in line and text in line for line in logs.output), 1)
                self.assertEqual(hosted.ref("a").read(), [[Both(1, 2, "hi")]] * 3)
                self.assertEqual(next(iter(pawl.follow(hosted.ref("a").log))).value, [Both(1, 2, "hi")])
                hosted.ref("b").fill([Both(1, 2, "hi")])
                self.assertEqual(json.loads(self.cli("state", "get", "Holder/b", "value")), stored)

    def test_a_method_with_a_dot_in_its_name_has_a_former_name(self) -> None:
        hosted = holder(Amount, {"value.show": "show"})
        setattr(hosted, "value.show", lambda self: "shown")
        self.deploy(hosted)
        self.assertIn("shown", self.cli("call", "Holder/a", "show"))
        hosted.ref("a").fill(Amount(1))
        self.assertEqual(hosted.ref("a").read(), [Amount(1)] * 3)

    @unittest.skipUnless(importlib.util.find_spec("pydantic"), "needs pydantic")
    def test_a_field_that_an_alias_reads_does_not_count_as_renamed(self) -> None:
        pydantic = importlib.import_module("pydantic")
        alias = pydantic.Field(0, validation_alias=pydantic.AliasChoices("amount", "cents"))
        aliased = pydantic.create_model("Aliased", amount=(int, alias))
        self.serve(Cents).ref("a").fill(Cents(500))
        hosted = self.serve(aliased)
        self.assertEqual([value.amount for value in hosted.ref("a").read()], [500] * 3)
        self.assert_reports("", [])
