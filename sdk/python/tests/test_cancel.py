"""Cancels, deadlines and deferred methods, on the real engine."""

import asyncio
import unittest
from contextlib import suppress
from datetime import timedelta

import pawl
from pawl.testing import advance, explore


class Chat(pawl.Actor):
    busy: bool = False
    said: list[str] = []  # noqa: RUF012 - each actor gets a copy

    def send(self, prompt: str) -> None:
        pawl.defer(self.ended)
        self.busy = True
        return pawl.tail(self.think, prompt)

    async def think(self, prompt: str) -> None:
        if prompt == "ask":
            self.said.append(await pawl.receive("ok", str))
            return

        async def reply(key: str) -> str:
            text = ""
            with suppress(asyncio.CancelledError):
                for word in ("one", "two"):
                    text += word
                    await asyncio.sleep(0)
            return text

        self.said.append(await pawl.act(self, "reply", reply))

    def ended(self, end: pawl.Answer[None]) -> None:
        self.busy = False
        self.said.append(end.error.code if end.error else "ended")

    def elsewhere(self) -> None:
        pawl.defer(Chat.ref("other").ended)

    def show(self) -> str:
        return f"{self.busy} {' '.join(self.said)}"


chat = Chat.ref("c")


class CancelTest(unittest.TestCase):
    def test_a_cancel_at_every_point(self):
        seen = set()

        def scenario():
            with suppress(pawl.PawlError):
                pawl.start(chat.send, "hi").result()
            seen.add(chat.show())

        self.assertTrue(explore([Chat], scenario, failures=1, cancels=1).complete)
        self.assertEqual(seen, {"False onetwo ended", "False one ended", "False canceled"})

    def test_cancel_by_actor_and_status(self):
        def scenario():
            turn = pawl.start(chat.send, "ask")
            advance(60)
            self.assertEqual(turn.status()[2:4], ("Chat/c", "think"))
            pawl.cancel(chat, "stopped")
            with self.assertRaisesRegex(pawl.PawlError, "stopped"):
                turn.result()
            turn.cancel()
            self.assertEqual((turn.status().status, chat.show()), ("canceled", "False canceled"))

        explore([Chat], scenario, failures=1)

    def test_deadline(self):
        def scenario():
            began = pawl.now()
            turn = pawl.start(chat.send, "ask", within=300)
            self.assertEqual((turn.status().deadline - began) // timedelta(minutes=1), 5)
            with self.assertRaisesRegex(pawl.PawlError, "deadline"):
                turn.result()
            minutes = (pawl.now() - began) // timedelta(minutes=1)  # a restart takes a second
            self.assertEqual((minutes, chat.show()), (5, "False canceled"))

        explore([Chat], scenario, failures=1)

    def test_mistakes(self):
        def scenario():
            with self.assertRaisesRegex(pawl.PawlError, "same actor"):
                chat.elsewhere()
            with self.assertRaisesRegex(TypeError, "needs an actor"):
                pawl.cancel("c")
            with self.assertRaisesRegex(pawl.PawlError, "only in a method"):
                pawl.defer(chat.ended)

        explore([Chat], scenario, failures=0)
        with self.assertRaisesRegex(AssertionError, "nothing to cancel"):
            explore([Chat], lambda: chat.show(), cancels=1)
