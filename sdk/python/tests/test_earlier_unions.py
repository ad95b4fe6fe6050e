"""Open runs that began under Python 3.13 or older, where `A | B`, `Union` and `Optional` were three kinds of types."""

# ruff: noqa: UP006, UP007, UP035, UP045

from dataclasses import dataclass, field
from typing import List, Literal, Optional, Union
from unittest import mock
from uuid import UUID, uuid4

import pawl
from pawl._calls import flow
from pawl._running.method import method_of
from pawl._values.decoders import decoder_of, verdict
from program import Program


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


@dataclass
class Odd:
    number: int

    def __post_init__(self) -> None:
        if self.number % 2 == 0:
            raise ValueError(f"{self.number} is even")


class Upgrade(Program):
    def ids_seen(self, kind: type, digest: str) -> set[UUID]:
        """Begins a run with an input that lacks its id, records the digest, and replays the run in a new release."""

        def order(input: kind) -> None:
            self.effects.append(input.id)
            pawl.receive("go", bool)

        workflow = self.release("v1", order)
        method = method_of(order, True)
        with mock.patch.object(method, "parser", digest), mock.patch.object(method, "input", lambda *_: {"input": {}}):
            pawl.start(workflow.ref("1"), None)
            self.settled(workflow, "waiting")
            pawl.close()
        workflow = self.release("v2", order)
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

    def test_open_wait_rejects_an_invalid_answer(self) -> None:
        def order() -> int:
            return pawl.receive("count", Optional[Odd]).number

        workflow = self.release("v1", order)
        with mock.patch.object(flow, "decoder_of", lambda _: f"typing.Optional[{__name__}.Odd]"):
            pawl.start(workflow.ref("1"))
            self.settled(workflow, "waiting")
            pawl.close()
        workflow = self.release("v2", order)
        decoder_of(Optional[Odd])  # the new process learns the type from any run that reaches the wait
        with self.assertRaisesRegex(pawl.PawlError, "2 is even"):
            pawl.answer(workflow.ref("1"), "count", {"number": 2})
        pawl.answer(workflow.ref("1"), "count", {"number": 3})
        self.assertEqual(self.settled(workflow).status, "done")

    def test_decoders_are_found_by_their_earlier_names(self) -> None:
        odd = f"{__name__}.Odd"
        for name, hint, even in [
            (f"typing.Union[{odd}, str, NoneType]", Union[Odd, str, None], {"number": 2}),
            (f"typing.Optional[{odd}]", Union[None, Odd], {"number": 2}),
            (f"typing.Union[typing.Literal['a | b'], {odd}]", Literal["a | b"] | Odd, {"number": 2}),
            (f"list[typing.Optional[{odd}]]", list[Optional[Odd]], [None, {"number": 2}]),
        ]:
            with self.subTest(name):
                decoder_of(hint)
                self.assertIn("error", verdict(name, even))
        for name in (f"typing.Optional[{odd}Other]", f"<class '{odd}Other'>"):
            self.assertEqual(verdict(name, None), {"unknown": True})
