"""Streams a reply as previews, follows the log, and watches a count."""

import sys
import time

from pawl import Actor, Log, act, backoff, default_policy, follow, read_only, serve, start, watch

default_policy(backoff(timeout="2m"))


class Chat(Actor):
    messages: Log[str]

    def send(self, prompt: str) -> None:
        def reply(key: str) -> str:
            for word in prompt.upper().split():
                self.messages.preview(word + " ")
                time.sleep(0.2)
            return prompt.upper()

        self.messages.append(act(self, "reply", reply))

    @read_only
    def count(self) -> int:
        return len(self.messages)


serve(Chat)
chat = Chat.ref("ann")
start(chat.send, "one word at a time")
for update in follow(chat.messages):
    print(update.text, end="", file=sys.stderr, flush=True)
    if update.kind == "entry":
        print(update.position, update.value)
        break
print(next(iter(watch(chat.count))))
