"""Releases meet an open run. Each case is judged by the effects that the outside has seen."""

import asyncio
import contextlib
import dataclasses
import os
import tempfile
import time
import unittest
from unittest import mock

import pawl
from pawl import act_on, receive, workflow

effects = []


def do(what, key):
    effects.append(what if isinstance(what, str) else what.sum)
    return {"clean": True}


@dataclasses.dataclass
class Invoice:
    sum: int


@dataclasses.dataclass
class InEuros:
    sum: int
    currency: str = "EUR"


def charge(invoice):
    def order():
        act_on("charge", do, invoice)
        receive("go", bool)

    return order


def collect():
    act_on("collect", do, "paid")
    receive("go", bool)


def typo():
    try:
        act_on("charge", do, "paid")["claen"]
        receive("go", bool)
    except Exception:
        act_on("refund", do, "refunded")
        raise


def screened():
    if not act_on("screen", do, "screened")["clean"]:
        raise ValueError("fraud")
    charge("paid")()


def rounds(patched):
    async def wants():
        return await pawl.patched("mail")

    async def order():
        for n in "12":
            if patched and await wants():
                await act_on("mail", do, f"mail {n}")
            await (receive("go", bool) if n == "1" else asyncio.sleep(0))
        if patched and await wants():
            await act_on("mail", do, "last mail")

    return order


class Releases(unittest.TestCase):
    def setUp(self):
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        self.data = stack.enter_context(tempfile.TemporaryDirectory())
        stack.enter_context(mock.patch.dict(os.environ, PAWL_SUSPEND_AFTER="0"))
        stack.callback(pawl.close)
        effects.clear()

    def deploy(self, version, code, **options):
        pawl.close()
        pawl.connect(f"local:{self.data}?durability=process", version=version)
        pawl.serve(order := workflow(name="order", **options)(code))
        return order

    def settled(self, order, *statuses):
        deadline = time.monotonic() + 60
        while (status := order.runs()[0].status) not in statuses and time.monotonic() < deadline:
            time.sleep(0.01)
        return status

    def lead(self, old, new, **options):
        order = self.deploy("v1", old)
        pawl.start(order.ref("1"))
        self.settled(order, "waiting")
        order = self.deploy("v2", new, **options)
        pawl.offer(order.ref("1"), "go", True)
        return self.settled(order, "done", "parked"), effects

    def test_a_typo_under_a_handler_has_no_effect(self):
        self.assertEqual(self.lead(charge("paid"), typo), ("parked", ["paid"]))
        self.assertEqual(self.settled(self.deploy("v1", charge("paid")), "done"), "done")

    def test_the_check_names_the_step_that_the_typo_leads_to(self):
        order = self.deploy("v1", charge("paid"))
        pawl.start(order.ref("1"))
        self.settled(order, "waiting")
        (misfit,) = pawl.check(workflow(name="order")(typo))
        self.assertRegex(misfit, 'would park at "go".*the new step "refund"')

    def test_a_new_step_whose_result_is_read_parks_the_run(self):
        self.assertEqual(self.lead(charge("paid"), screened), ("parked", ["paid"]))

    def test_a_former_name(self):
        self.assertEqual(self.lead(charge("paid"), collect, was={"collect": "charge"}), ("done", ["paid"]))

    def test_an_input_gains_a_default(self):
        self.assertEqual(self.lead(charge(Invoice(5)), charge(InEuros(5))), ("done", [5]))

    def test_that_is_rolled_back(self):
        self.assertEqual(self.lead(charge(InEuros(5)), charge(Invoice(5))), ("done", [5]))

    def test_an_input_gains_a_value(self):
        self.assertEqual(self.lead(charge(Invoice(5)), charge(InEuros(5, "USD"))), ("parked", [5]))

    def test_a_loop_changes_at_its_next_round(self):
        self.assertEqual(self.lead(rounds(False), rounds(True)), ("done", ["mail 2", "last mail"]))

    def test_old_code_does_not_lose_a_member_of_an_input(self):
        def old(invoice: Invoice):
            receive("go", bool)

        def new(invoice: InEuros):
            receive("go", bool)

        self.deploy("v1", old).runs()
        order = self.deploy("v2", new)
        pawl.start(order.ref("1"), InEuros(5, "USD"))
        self.settled(order, "waiting")
        order = self.deploy("v1", old)
        pawl.offer(order.ref("1"), "go", True)
        self.assertEqual(self.settled(order, "done", "parked"), "parked")
        self.assertEqual(self.settled(self.deploy("v2", new), "done"), "done")
