"""Each try gets its own copy of the input."""

import asyncio
import collections
import importlib.util
import os
import threading
import unittest
from dataclasses import dataclass
from typing import Any, NamedTuple

import pawl
from partner import QUICK, WithPartner


@dataclass(frozen=True, slots=True)
class Payout:
    cents: list[int]


class Batch(NamedTuple):
    payouts: dict[str, collections.deque[Payout]]


class Inputs(WithPartner):
    def setUp(self) -> None:
        super().setUp()
        self.partner.statuses = [503, 503]
        os.environ["PAWL_SUSPEND_AFTER"] = "1h"  # a replay would make the input anew

    def pay(self, payout: Any, key: str) -> None:
        payout.cents[0] -= 30
        self.partner.send(str(payout.cents[0]))

    def paying(self) -> Any:
        def order() -> int:
            batch = Batch({"ann": collections.deque([payout := Payout([1000])])})
            pawl.act_on("pay", lambda batch, key: self.pay(batch.payouts["ann"][0], key), batch, QUICK)
            return payout.cents[0]

        return order

    def test_each_try_sends_the_same_amount(self) -> None:
        self.assertEqual((self.begin(self.paying()).result(), self.partner.arrived), (1000, ["970"] * 3))

    def test_a_later_change_by_the_workflow_reaches_no_try(self) -> None:
        async def order() -> None:
            paying = asyncio.ensure_future(pawl.act_on("pay", self.pay, payout := Payout([1000]), QUICK))
            payout.cents[0] = 5
            await paying

        self.begin(order).result()
        self.assertEqual(self.partner.arrived, ["970"] * 3)

    def test_an_undo_function(self) -> None:
        @pawl.undo_function(QUICK)
        def refund(payout: Payout, key: str) -> None:
            self.pay(payout, key)

        def order() -> None:
            pawl.act_on("hold", self.do, Payout([1000]), pawl.finally_(refund))

        self.begin(order, refund)
        self.assertEqual(self.eventually(lambda: self.partner.landed), ["970"])

    @unittest.skipUnless(importlib.util.find_spec("pydantic"), "pydantic is not installed")
    def test_a_model_shares_its_client(self) -> None:
        client = threading.Lock()

        class Transfer(importlib.import_module("pydantic").BaseModel):
            cents: list[int]
            _client: Any = None

        def pay(transfer: Transfer, key: str) -> bool:
            self.pay(transfer, key)
            return transfer._client is client

        def order() -> bool:
            transfer = Transfer(cents=[1000])
            transfer._client = client
            return pawl.act_on("pay", pay, transfer, QUICK)

        self.assertEqual((self.begin(order).result(), self.partner.arrived), (True, ["970"] * 3))
