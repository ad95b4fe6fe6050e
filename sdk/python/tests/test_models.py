"""Models of pydantic come back equal or are refused."""

import unittest
from datetime import datetime
from typing import Any

import pawl
from test_values import VIENNA, OnEngine, Store, inside

try:
    from pydantic import AliasPath, BaseModel, Field, SecretStr, field_serializer, field_validator
except ImportError:
    raise unittest.SkipTest("pydantic is not installed") from None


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
        def ask(_):
            question = pawl.ask("approval", list[Chat])

            def answer(_):
                self.assertRaises(pawl.PawlError, pawl.answer, question.id, [{"messages": [{"role": 1}]}])
                pawl.answer(question.id, [{"at": "2026-01-02T09:00:00"}])

            pawl.act("answer", answer)
            return question.wait()

        self.assertEqual(inside("ask", ask)[0].at.hour, 9)

    def test_a_method_is_hosted_whatever_the_schema_of_its_input(self):
        pawl.serve(Gauge)
        self.assertEqual(Gauge.ref("a").read(Range(most=2)), 2)


class Range(BaseModel):
    most: float = float("inf")


class Gauge(pawl.Actor):
    def read(self, of: Range) -> float:
        return of.most
