"""Tells apart the runs of agents that have one name in one attempt of a method or a workflow."""

import itertools
import weakref
from collections import Counter
from collections.abc import Iterator

from .._running.misuse import misuse
from .._running.run import Run
from ._memory import Memory


class Namesakes:
    """The runs with one name. Their lanes are numbered in the order in which the runs begin.

    In a method that order must not depend on which step ends first. A workflow records the lane of each run instead.
    """

    def __init__(self, name: str, ordered: bool) -> None:
        self._name, self._ordered = name, ordered
        self.memory = Memory()
        self.lanes = 0
        self.unlisted = UnlistedLanes()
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


class UnlistedLanes:
    """Numbers the lanes of a workflow's run in which Pawl 0.4 or 0.5 recorded steps of agents.

    The lanes keep the order in which their runs begin, unless the recorded answers show that this order has changed.
    """

    def __init__(self) -> None:
        self.waiting: dict[Lane, int] = {}  # the lanes without steps, with the digests of their prompts
        self._answered: dict[int, int] = {}  # the digest of the prompt in the first answer, by the number of the lane
        self._taken: dict[int, int] = {}  # likewise, that of the run which has the number in this attempt

    def assign(self, prompts: dict[str, int]) -> bool:
        """Numbers the waiting lanes. Returns False if the answers to one of their prompts have gone to another run."""
        self._answered |= {int(number): prompt for number, prompt in prompts.items()}
        waiting, self.waiting = self.waiting, {}
        in_order = dict(zip(waiting, self._free_numbers()))
        if any(self._answered.get(in_order[lane], prompt) != prompt for lane, prompt in waiting.items()):
            self._take_own_numbers(waiting, in_order)
        misled = {self._answered[n] for n, prompt in self._taken.items() if self._answered.get(n, prompt) != prompt}
        for lane, number in zip(waiting, self._free_numbers()):
            lane.number, self._taken[number] = number, waiting[lane]
        return misled.isdisjoint(waiting.values())

    def _free_numbers(self) -> Iterator[int]:
        return (number for number in itertools.count(1) if number not in self._taken)

    def _take_own_numbers(self, waiting: dict[Lane, int], in_order: dict[Lane, int]) -> None:
        """Removes the lanes from `waiting` for whose prompts there is an answer."""
        for lane in sorted(waiting, key=lambda lane: self._answered.get(in_order[lane]) != waiting[lane]):
            own = [n for n, prompt in self._answered.items() if prompt == waiting[lane] and n not in self._taken]
            if own:
                lane.number = in_order[lane] if in_order[lane] in own else min(own)
                self._taken[lane.number] = waiting.pop(lane)


_attempts = weakref.WeakKeyDictionary[Run, dict[str, Namesakes]]()


def namesakes_in(run: Run, name: str) -> Namesakes:
    return _attempts.setdefault(run, {}).setdefault(name, Namesakes(name, run.is_workflow))
