"""Cancels a chat whose model stalls after two words, and keeps those words."""

import asyncio
import threading
from contextlib import suppress

from pawl import Actor, Answer, act, backoff, cancel, default_policy, defer, serve, start, tail

default_policy(backoff(timeout="2m"))

speaking = threading.Event()


class Chat(Actor):
    busy: bool = False

    def send(self, prompt: str) -> str:
        defer(self.ended)
        self.busy = True
        return tail(self.think, prompt)

    async def think(self, prompt: str) -> str:
        async def reply(key: str) -> str:
            speaking.set()
            with suppress(asyncio.CancelledError):
                await asyncio.sleep(3600)
            return "Once upon"

        return await act(self, "reply", reply)

    def ended(self, end: Answer[None]) -> None:
        self.busy = False

    def state(self) -> str:
        return "busy" if self.busy else "idle"


serve(Chat)
chat = Chat.ref("ann")
turn = start(chat.send, "a story", within=300)
speaking.wait()
cancel(chat, "the user has pressed stop")
print(turn.result(), turn.status().status, chat.state(), sep="\n")
