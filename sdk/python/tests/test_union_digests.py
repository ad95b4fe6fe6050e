"""Open runs that began under Python 3.13 or older, where `A | B`, `Union` and `Optional` were three kinds of types."""

# ruff: noqa: UP006, UP007, UP035, UP045

from dataclasses import dataclass, field
from typing import List, Literal, Optional, Union
from unittest import mock
from uuid import UUID, uuid4

import pawl
from editions import Program
from pawl._running.method import method_of


@dataclass
class Bars:
    note: str | None = None
    items: list[int | str] | None = None
    kind: Literal["gift"] | None = None
    codes: List[int] | str = ""
    id: UUID = field(default_factory=uuid4)


@dataclass
class Words:
    note: Optional[str] = None
    items: Optional[list[Union[int, str, None]]] = None
    id: UUID = field(default_factory=uuid4)


class Upgrade(Program):
    def ids_seen(self, kind: type, digest: str) -> set[UUID]:
        """Begins a run with an input that lacks its id, records the digest, and replays the run in a new release."""

        def order(input: kind) -> None:
            self.effects.append(input.id)
            pawl.receive("go", bool)

        workflow = self.release("v1", order, edition=3)
        method = method_of(order, True)
        with mock.patch.object(method, "parser", digest), mock.patch.object(method, "input", lambda *_: {"input": {}}):
            pawl.start(workflow.ref("1"), None)
            self.settled(workflow, "waiting")
            pawl.close()
        workflow = self.release("v2", order, edition=3)
        pawl.offer(workflow.ref("1"), "go", True)
        self.assertEqual(self.settled(workflow).status, "done")
        self.assertGreater(len(self.effects), 1)
        return set(self.effects)

    def test_unions_with_bars_keep_the_parsed_input(self) -> None:
        self.assertEqual(len(self.ids_seen(Bars, "6f370f710fe7afbd")), 1)

    def test_unions_with_words_keep_the_parsed_input(self) -> None:
        self.assertEqual(len(self.ids_seen(Words, "74223bd816d1bce5")), 1)

    def test_another_type_is_parsed_again(self) -> None:
        self.assertGreater(len(self.ids_seen(Words, "6f370f710fe7afbd")), 1)
