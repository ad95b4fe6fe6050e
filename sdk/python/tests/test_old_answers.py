"""A late step before a question: the answer counts only for the results that the run had when it asked."""

import os
import subprocess
from typing import Any

import pawl
from program import Program


class OldAnswers(Program):
    def resume(self, *flags: str) -> str:
        command = [os.environ["PAWL_BIN"], "runs", "resume", "order/1", *flags, "--engine", self.data]
        return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False).stdout

    def replace(self, old: Any, new: Any) -> Any:
        order = self.release("v1", old)
        pawl.start(order.ref("1"))
        self.eventually(lambda: order.runs(at="approval"))
        order = self.release("v2", new)
        pawl.offer(order.ref("1"), "approval", True)
        return order

    def agent(self, tool: str, cents: int) -> Any:
        def order() -> None:
            while (call := pawl.act("model", lambda key: {"tool": tool, "cents": cents}))["tool"] != tool:
                pass
            if pawl.receive("approval", bool):
                pawl.act_on("pay", self.do, call["cents"])

        return order

    def screening(self, *parties: str) -> Any:
        def order() -> None:
            verdicts = (pawl.act_on("screen", lambda party, key: {"clear": True}, party) for party in parties)
            if all(verdict["clear"] for verdict in verdicts) and pawl.receive("approval", bool):
                pawl.act_on("pay", self.do, 120)

        return order

    def test_an_accepted_round_needs_a_new_approval(self) -> None:
        order = self.replace(self.agent("refund", 120), self.agent("pay_back", 1200))
        self.assertEqual(self.settled(order).status, "parked")
        self.resume("--accept", "new")
        self.eventually(lambda: "1200" in self.resume("--repeat", "approval", "--dry-run"))
        self.assertIn("--keep approval", self.resume("--accept", "recorded"))
        self.resume("--repeat", "approval")
        self.settled(order, "waiting")
        self.assertEqual(self.effects, [])
        pawl.offer(order.ref("1"), "approval", True)
        self.assertEqual((self.settled(order).status, self.effects), ("done", [1200]))

    def test_a_second_screening_parks_the_run(self) -> None:
        order = self.replace(self.screening("buyer"), self.screening("buyer", "seller"))
        self.assertEqual((self.settled(order).status, self.effects), ("parked", []))
