"""The input of the run of an agent, by which a workflow finds the records of that run."""

import contextlib
import hashlib
from typing import NamedTuple

from .._values.codec import FAULTS
from .._values.data import loose
from .._wire.messages import Message

_SHOWN = 60  # characters of a prompt


class Identity(NamedTuple):
    agent: object  # its repr is the same in each process
    context: object  # the object that the application passes to the tools
    prompt: str  # with the earlier prompts of the conversation
    shown: str  # in messages

    def as_input(self) -> Message:
        context = None
        with contextlib.suppress(*FAULTS):  # a context that is not data tells no runs apart
            context = loose("the context", self.context)
        return {
            "agent": _digest(repr([self.agent, context])),
            "prompt": _digest(self.prompt),
            "shown": self.shown[:_SHOWN],
        }


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode(errors="replace")).hexdigest()[:32]
