"""Tells apart the runs of agents that have one name in one attempt of a method or a workflow."""

import weakref
from collections import Counter

from .._running.misuse import misuse
from .._running.run import Run
from ._memory import Memory


class Namesakes:
    """The runs with one name. Their lanes are numbered in the order in which the runs begin.

    A workflow replays that order. A method does not, so there the order must not depend on which step ends first.
    """

    def __init__(self, name: str, ordered: bool) -> None:
        self._name, self._ordered = name, ordered
        self.memory = Memory()
        self.lanes = 0
        self._open = 0
        self._answered = False  # a model has answered since no run was open
        self._differs = False  # a run has found an answer to another prompt

    def begin(self) -> None:
        self._refuse_if(self._answered, "begins while another is under way")
        self._open += 1

    def end(self) -> None:
        self._open -= 1
        self._answered &= self._open > 0

    def answered(self, same_prompt: bool) -> None:
        self._answered = True
        self._differs |= not same_prompt
        self._refuse_if(self._differs and self.lanes > 1, "has another prompt than in an earlier attempt")

    def _refuse_if(self, condition: bool, what: str) -> None:
        if condition and not self._ordered:
            text = f'one of several runs with the name "{self._name}" {what}, so a method could mix up their answers'
            raise misuse("bad_method", f"{text}: give each run an adapter with its own name, or write a workflow")


class Lane:
    """Names the steps of runs that follow each other."""

    def __init__(self, name: str, number: int = 1) -> None:
        self.name, self.number = name, number
        self.is_free = True
        self.model_calls = 0
        self._counts = Counter[str]()

    def counted(self, name: str) -> str:
        self._counts[name] += 1
        return name if self._counts[name] == 1 else f"{name} {self._counts[name]}"


_attempts = weakref.WeakKeyDictionary[Run, dict[str, Namesakes]]()


def namesakes_in(run: Run, name: str) -> Namesakes:
    return _attempts.setdefault(run, {}).setdefault(name, Namesakes(name, run.is_workflow))
