"""A redo goes back over a tell and an offer only if both are declared."""

import os
import subprocess

import pawl
from program import Program


class Declarations(Program):
    def redo(self, told, offered):
        """Lets a run send its messages and wait, and asks for a redo from its first step. Returns the command's outcome."""
        effects = self.effects

        class Mailer(pawl.Actor):
            def send(self, text: str) -> None:
                effects.append(text)

        def order() -> None:
            pawl.act_on("look", self.do, "look", pawl.READ_STEP)
            pawl.tell(*told, Mailer.ref("m").send, "mail")
            pawl.offer(Mailer.ref("m"), "note", 1, declared=offered)
            pawl.receive("go", bool)

        self.order = self.release("v1", order, Mailer)
        pawl.start(self.order.ref("1"))
        self.eventually(lambda: "mail" in effects and self.order.runs(at="go"))
        redo = ["runs", "redo", "order/1", "--from", "look", "--yes", "--engine", self.data]
        return subprocess.run([os.environ["PAWL_BIN"], *redo], check=False, capture_output=True, text=True)

    def test_declared_messages_are_not_sent_again(self):
        redo = self.redo([pawl.KEEP_STEP], pawl.KEEP_STEP)
        self.assertEqual(redo.returncode, 0, redo.stderr)
        pawl.offer(self.order.ref("1"), "go", True)
        self.settled(self.order, "done")
        self.assertEqual(self.effects, ["look", "mail", "look"])

    def test_an_undeclared_tell_needs_a_choice(self):
        self.assertIn("--keep", self.redo([], pawl.KEEP_STEP).stderr)

    def test_an_undeclared_offer_needs_a_choice(self):
        self.assertIn("--keep", self.redo([pawl.KEEP_STEP], None).stderr)
