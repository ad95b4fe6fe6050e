"""Models of pydantic come back equal or are refused."""

import itertools
import json
import unittest
import uuid
from collections.abc import Iterable
from datetime import datetime
from ipaddress import IPv4Address
from typing import Annotated, Any
from zoneinfo import ZoneInfo

import pawl
from pawl._values.data import codec
from test_lacks import lost
from test_replay import Explored, seen
from test_values import VIENNA, OnEngine, Store, inside

try:
    from openai.types.chat import ChatCompletionMessageParam
    from pydantic import (
        AliasChoices,
        AliasPath,
        BaseModel,
        Field,
        SecretStr,
        TypeAdapter,
        computed_field,
        field_serializer,
        field_validator,
        model_validator,
    )
except ImportError:
    raise unittest.SkipTest("pydantic or openai is not installed") from None


class Message(BaseModel):
    role: str = "user"


class Text(Message):
    content: str


class Aliased(BaseModel):
    written: int = Field(0, serialization_alias="out")
    read: int = Field(0, validation_alias="in")
    deep: int = Field(0, validation_alias=AliasPath("a", "b"))


class Chat(BaseModel):
    messages: list[Message] = []
    aliased: dict[str, list[Aliased | None]] = {}
    key: SecretStr | None = None
    revealed: SecretStr | None = None
    hidden: int = Field(0, exclude=True)
    score: float = 0
    raw: list[bytes] = []
    at: datetime | None = None
    anything: Any = None

    @field_serializer("revealed", when_used="json-unless-none")
    def reveal(self, secret):
        return secret.get_secret_value()


class Greeting(BaseModel):
    text: str

    @field_validator("text")
    @classmethod
    def shout(cls, text):
        return text + "!"


class Agent(pawl.Actor):
    chat: Chat = Chat()
    greeting: Greeting | None = None

    def change(self, index: int) -> None:
        self.chat = chats[index]

    def read(self) -> Chat:
        return self.chat

    def greet(self) -> str:
        return self.greeting.text


chats = []


def change(id, **fields):
    chats.append(Chat(**fields))
    Agent.ref(id).change(len(chats) - 1)
    return chats[-1]


class Models(OnEngine):
    classes = (Store, Agent)

    def test_values_with_a_clear_meaning_are_kept(self):
        nine = datetime(2026, 1, 2, 9, tzinfo=VIENNA)
        aliased = {"k": [None, Aliased(written=1, **{"in": 2, "a": {"b": 3}})]}
        cases = [{"aliased": aliased}, {"raw": [b"\xff", b"text"], "at": nine}, {"at": nine, "revealed": "sk-1"}]
        want = [change(f"kept {i}", **fields) for i, fields in enumerate(cases)]
        self.restart()
        for i, chat in enumerate(want):
            back = Agent.ref(f"kept {i}").read()
            self.assertEqual((back, repr(back.at)), (chat, repr(chat.at)))

    def test_other_values_are_refused_by_name(self):
        for fields, says in [
            ({"messages": [Text(content="hi")]}, r"messages\[0\] is a Text, which would come back as a Message"),
            ({"key": "sk-1"}, "key is a secret"),
            ({"hidden": 7}, "hidden would come back as 0"),
            ({"score": float("-inf")}, "score is -inf"),
            ({"anything": (1, 2)}, r"anything would come back as \[1, 2\]"),
        ]:
            with self.subTest(says), self.assertRaisesRegex(pawl.PawlError, "Agent.chat." + says) as caught:
                change("refused", **fields)
            self.assertEqual(caught.exception.code, "bad_payload")
        self.assertEqual(Agent.ref("refused").read(), Chat())

    def test_state_of_the_release_7d67aab_is_read(self):
        chat = '{"aliased":{"k":[{"out":1,"read":2,"deep":3}]},"key":"**********","raw":["text"]}'
        self.cli("state", "set", "Agent/old", "chat", chat)
        self.cli("state", "set", "Agent/old", "greeting", '{"text":"hi!"}')  # a write of it would be refused
        back = Agent.ref("old").read()
        self.assertEqual((*vars(back.aliased["k"][0]).values(), back.raw), (1, 2, 3, [b"text"]))
        self.assertEqual(Agent.ref("old").greet(), "hi!!")

    def test_an_answer_must_fit_the_model(self):
        def ask(actor):
            question = pawl.ask("approval", list[Chat])

            def answer(_):
                self.assertRaises(pawl.PawlError, pawl.answer, question.id, [{"messages": [{"role": 1}]}])
                pawl.answer(question.id, [{"at": "2026-01-02T09:00:00"}])

            pawl.act(actor, "answer", answer)
            return question.wait()

        self.assertEqual(inside("ask", ask)[0].at.hour, 9)

    def test_a_computed_field_is_no_write(self):
        pawl.serve(Shop)
        self.cli("state", "set", "Shop/a", "offer", '{"price":1,"age":0}')  # as earlier releases have recorded it
        shop = Shop.ref("a")
        shop.stock()
        pawl.testing.explore([Shop], lambda: (shop.stock(), shop.look(), shop.peek()), failures=0)
        self.assertEqual(shop.peek().price, 2)
        self.assertEqual(json.loads(self.cli("state", "get", "Shop/a", "offer")), {"price": 2})
        self.assertIn("age", json.loads(self.cli("call", "Shop/a", "peek")))

    def test_the_types_of_an_adapter_are_stored(self):
        call = {"id": "1", "type": "function", "function": {"name": "look", "arguments": "{}"}}
        said = [
            {"role": "user", "content": [{"type": "text", "text": "hi"}]},
            {"role": "assistant", "content": None, "tool_calls": [call]},
            {"role": "tool", "content": "found", "tool_call_id": "1"},
        ]
        pawl.serve(Talk)
        Talk.ref("a").say(said)
        self.restart()
        pawl.serve(Talk)
        self.assertEqual(Talk.ref("a").read(), (said, said, said, IPv4Address("10.0.0.1"), [1]))
        self.assertRaisesRegex(pawl.PawlError, "greater than 0", Talk.ref("a").count, [0])

    def test_a_time_with_a_zone_has_the_text_of_the_release_7d67aab(self):
        chat = Chat(at=datetime(2026, 1, 2, tzinfo=ZoneInfo("Europe/London")))
        self.assertEqual(codec(Chat).encode(chat)["at"], chat.model_dump(mode="json")["at"])

    def test_a_method_is_hosted_whatever_the_schema_of_its_input(self):
        pawl.serve(Gauge)
        self.assertEqual(Gauge.ref("a").read(Range(most=2)), 2)


ticks = itertools.count(1)


class Offer(BaseModel):
    price: int = 1

    @computed_field
    def age(self) -> int:
        return next(ticks)


class Shop(pawl.Actor):
    offer: Offer = Offer()
    offers: pawl.Map[str, Offer]

    def stock(self) -> None:
        self.offer.price = 2
        self.offers["a"] = Offer()

    def look(self) -> int:
        return pawl.act(self, "look", len) + self.offers["a"].price

    @pawl.read_only
    def peek(self) -> Offer:
        return self.offer


HISTORY = TypeAdapter(list[ChatCompletionMessageParam])
COUNTS = TypeAdapter(Iterable[Annotated[int, Field(gt=0)]])


class Talk(pawl.Actor):
    lines: pawl.Log[ChatCompletionMessageParam]
    history: list[ChatCompletionMessageParam] = []  # noqa: RUF012 - each actor gets a copy
    adapted: Annotated[list[Any], HISTORY] = []  # noqa: RUF012
    host: IPv4Address = IPv4Address("10.0.0.1")
    counts: Annotated[list[int], COUNTS] = [1]  # noqa: RUF012

    def say(self, said: list[ChatCompletionMessageParam]) -> None:
        self.history = self.adapted = pawl.act(self, "model", lambda key: said, returns=HISTORY)
        for message in said:
            self.lines.append(message)

    def count(self, counts: list[int]) -> None:
        self.counts = counts

    def read(self) -> tuple[list[Any], list[Any], list[Any], IPv4Address, list[int]]:
        return list(self.lines), self.history, self.adapted, self.host, self.counts


class Range(BaseModel):
    most: float = float("inf")


class Gauge(pawl.Actor):
    def read(self, of: Range) -> float:
        return of.most


class Trip(BaseModel):
    day: datetime
    stops: set[str] = Field(alias="Stops")

    @field_validator("day")
    @classmethod
    def is_ahead(cls, day):
        if "expired" in seen:
            raise ValueError("the day has passed")
        return day


class InWorkflows(Explored):
    def setUp(self):
        seen.clear()
        self.trip = Trip(day=pawl.now(), Stops=set("abcdefghij"))

    def test_a_replay_does_not_validate_the_input(self):
        def flow(trip: Trip):
            pawl.act("book", lambda key: seen.append("expired"))
            pawl.sleep("until", "1d")
            return trip == self.trip

        self.play(flow, self.assertTrue, self.trip)

    def test_a_set_has_the_same_order_in_each_process(self):
        self.assertEqual(codec(Trip).encode(self.trip)["Stops"], list("abcdefghij"))


class LostMembers(unittest.TestCase):
    def test_a_member_that_a_model_reads_or_computes_is_not_lost(self) -> None:
        class Aliased(BaseModel):
            amount: int = Field(5, validation_alias=AliasChoices("amount", "cents"))
            id: uuid.UUID = Field(default_factory=uuid.uuid4)

        class Migrating(BaseModel):
            names: list[str] = Field(default_factory=list)

            @model_validator(mode="before")
            @classmethod
            def split(cls, given: Any) -> Any:
                return {"names": given["name"].split()} if "name" in given else given

        class Computing(BaseModel):
            net: int

            @computed_field
            def gross(self) -> int:
                return 2 * self.net

        class Allowing(BaseModel, extra="allow"):
            net: int

        class Forbidding(BaseModel, extra="forbid"):
            net: int = Field(alias="Net")

        self.assertEqual(lost(Aliased, {"cents": 5}), {})
        self.assertEqual(lost(Aliased, {"cents": 500, "note": "hi"}), {"note": True})
        self.assertEqual(lost(Migrating, {"name": "Ann Lee"}), {})
        self.assertEqual(lost(Computing, {"net": 1, "gross": 2}), {})
        self.assertEqual(lost(Computing, {"net": 1, "gross": 2, "tip": 3}), {"tip": False})
        self.assertEqual(lost(Allowing, {"net": 1, "tip": 3}), {})
        self.assertEqual(lost(Forbidding, {"Net": 1, "tip": 3}), {"tip": False})
