"""The input of the run of an agent, by which a workflow finds the records of that run."""

import contextlib
import hashlib
import json
from typing import Any, NamedTuple

from .._values.codec import FAULTS
from .._values.data import loose
from .._wire.messages import Message

_SHOWN = 60  # characters of a prompt


class Identity(NamedTuple):
    agent: object  # its repr is the same in each process
    context: object  # the object that the application passes to the tools
    prompt: str  # with the earlier prompts of the conversation
    shown: str  # in messages
    continues: bool  # the run continues where an earlier run has paused

    def as_input(self) -> Message:
        context = None
        with contextlib.suppress(*FAULTS):  # a context that is not data tells no runs apart
            context = loose("the context", self.context)
        return {
            "agent": _digest(repr([self.agent, context])),
            "prompt": _digest(self.prompt),
            "shown": self.shown[:_SHOWN],
            "continues": self.continues,
        }


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode(errors="replace")).hexdigest()[:32]


def text_of_arguments(arguments: Any) -> str:
    """Returns the same text for equal arguments of a tool, which are plain data or the model's JSON."""
    with contextlib.suppress(ValueError):
        arguments = json.loads(arguments) if isinstance(arguments, str) else arguments
    return json.dumps(arguments, sort_keys=True)
