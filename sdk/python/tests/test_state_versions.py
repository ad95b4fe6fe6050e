"""Releases meet state of other versions."""

import dataclasses
import datetime
import os
import shutil
import tempfile
import unittest
from collections.abc import Callable, Mapping
from typing import Any
from zoneinfo import ZoneInfo

import pawl

SOLD = datetime.datetime(2027, 1, 2, 3, tzinfo=ZoneInfo("Europe/Vienna"))


@dataclasses.dataclass
class Owner:
    name: str = ""
    mail: str = ""


@dataclasses.dataclass
class Name:
    name: str = ""


class First(pawl.Actor, type="Card"):
    dollars: int = 0
    owner: Owner = dataclasses.field(default_factory=Owner)
    sold: datetime.datetime = SOLD
    history: pawl.Log[int]

    def fill(self, dollars: int) -> None:
        self.dollars, self.owner = dollars, Owner("ann", "ann@example.com")
        self.history.append(dollars)

    @pawl.read_only
    def show(self) -> int:
        return self.dollars


def card(
    conversions: Mapping[int, Callable[..., Mapping[str, object]]] | None = None, state_version: int | None = None
) -> Any:
    class Card(pawl.Actor, conversions=conversions, state_version=state_version):
        cents: int = 0
        owner: Owner = dataclasses.field(default_factory=Owner)
        since: datetime.datetime | None = None
        history: pawl.Log[int]

        def spend(self, cents: int) -> int:
            self.cents -= cents
            if self.cents < 0:
                raise pawl.Failure("not enough funds")
            return self.cents

        @pawl.read_only
        def show(self) -> str:
            return f"{self.cents} {self.owner.name} {self.since and self.since.tzinfo} {self.history.last(1)}"

    return Card


def to_dimes(dollars: int, sold: datetime.datetime, bonus: int = 0) -> dict[str, object]:
    return {"dimes": 10 * (dollars + bonus), "since": sold}


def to_cents(dimes: int) -> dict[str, object]:
    return {"cents": 10 * dimes}


class StateVersions(unittest.TestCase):
    def setUp(self) -> None:
        self.directory = tempfile.mkdtemp(prefix="pawl")
        self.addCleanup(shutil.rmtree, self.directory)
        self.addCleanup(pawl.close)
        self.deploy(First).fill(50)

    def deploy(self, cls: Any) -> Any:
        pawl.close(0)
        pawl.connect(f"local:{self.directory}{os.sep}?durability=process")
        pawl.serve(cls)
        return cls.ref("ann")

    def assert_misfit(self, cls: Any, text: str) -> None:
        (misfit,) = pawl.check(cls)
        self.assertIn(text, misfit)

    def test_a_conversion_commits_with_its_method(self) -> None:
        third = card({2: to_dimes, 3: to_cents})
        self.assertEqual(pawl.check(third), [])
        ann = self.deploy(third)
        self.assertEqual(ann.show(), "5000 ann Europe/Vienna [50]")
        self.assertRaises(pawl.Failure, ann.spend, 9000)
        self.assertEqual(pawl.check(First), [])
        self.assertEqual([ann.spend(150), ann.spend(150)], [4850, 4700])
        self.assertEqual(self.deploy(card(state_version=3)).show(), "4700 ann Europe/Vienna [50]")

    def test_older_code_never_runs_on_a_newer_version(self) -> None:
        self.deploy(card({2: to_dimes, 3: to_cents})).spend(150)
        self.assert_misfit(First, "the state has version 3")
        with self.assertRaisesRegex(pawl.PawlError, "the state has version 3"):
            self.deploy(First).show()

    def test_a_conversion_loses_nothing(self) -> None:
        def narrows(owner: Name) -> dict[str, object]:
            return {"owner": owner}

        def fails() -> dict[str, object]:
            raise LookupError("no rate")

        for text, conversion in {
            "LookupError: no rate": fails,
            "owner.mail would be lost": narrows,
            "reads owner": lambda owner: {},
            "would overwrite owner": lambda: {"owner": Owner()},
            "returns cent,": lambda dollars: {"cent": 100 * dollars},
            "returns history": lambda: {"history": []},
            "cents is ..., not int": lambda dollars: {"cents": str(dollars)},
            "rate has no stored value": lambda rate: {},
            "must return a dict": lambda: None,
        }.items():
            with self.subTest(text):
                self.assert_misfit(card({2: conversion}), text)
        self.assert_misfit(card(state_version=2), "no conversion from version 1")
        with self.assertRaisesRegex(pawl.PawlError, "no rate"):
            self.deploy(card({2: fails})).show()
        self.assertEqual(self.deploy(First).show(), 50)

    def test_mistakes(self) -> None:
        with self.assertRaisesRegex(pawl.PawlError, "no conversion to version 3"):
            pawl.check(card({2: to_dimes, 4: to_cents}))
        with self.assertRaisesRegex(TypeError, "a named parameter for each field"):
            pawl.check(card({2: lambda **old: old}))
