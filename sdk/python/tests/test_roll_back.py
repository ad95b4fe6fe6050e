"""A roll-back over a field and a step, which an operator accepts once."""

import os
import subprocess
from dataclasses import dataclass
from typing import Any

import pawl
from program import Program


@dataclass
class Untaxed:
    cents: int


@dataclass
class Taxed:
    cents: int
    tax: int


class RollBack(Program):
    def code(self, kind: Any) -> Any:
        def order(price: kind) -> None:
            pawl.act("quote", lambda key: price, returns=kind)
            if kind is Taxed:
                pawl.act_on("audit", self.do, "audit")
            pawl.receive("priced", kind)
            pawl.receive("go", bool)
            pawl.receive("packed", bool)
            pawl.act_on("ship", self.do, "ship")

        return order

    def test_a_field_and_a_step_are_accepted_once(self) -> None:
        self.release("v1", self.code(Untaxed))
        order = self.release("v2", self.code(Taxed))
        run = pawl.start(order.ref("1"), Taxed(5, 1))
        pawl.offer(order.ref("1"), "priced", Taxed(5, 1))
        self.eventually(lambda: order.runs(at="go"))
        order = self.release("v1", self.code(Untaxed))
        pawl.offer(order.ref("1"), "go", True)
        self.assertEqual(self.settled(order).status, "parked")
        resume = [
            os.environ["PAWL_BIN"],
            "invocations",
            "resume",
            run.id,
            "--accept",
            "recorded",
            "--engine",
            self.data,
        ]
        plan = subprocess.check_output([*resume, "--dry-run"], stderr=subprocess.STDOUT, text=True)
        self.assertRegex(
            plan,
            "(?s)@input has changed: its type lacks.*audit has happened.*tax does not match.*priced has a different input",
        )
        subprocess.run(resume, check=True, capture_output=True)
        self.eventually(lambda: order.runs(at="packed"))
        order = self.release("v1", self.code(Untaxed))
        pawl.offer(order.ref("1"), "packed", True)
        self.assertEqual((self.settled(order).status, self.effects), ("done", ["audit", "ship"]))
