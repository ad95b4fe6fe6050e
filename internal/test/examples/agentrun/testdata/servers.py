"""Runs the workflow of examples/agent against a model that sends what real servers send."""

import itertools
import json
import os
import tempfile
import threading
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pawl
from chat import Budget, Chat, Prompt, turn
from model import Message

CONTEXT = 1000  # characters
streams, prompts, keys = [], [], itertools.count()


class Model(BaseHTTPRequestHandler):
    def do_POST(self):
        messages = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["messages"]
        if sum(len(m["content"]) for m in messages) > CONTEXT:
            return self.send_error(400, "too long")
        prompts[:] = [m["content"][:6] for m in messages if m["role"] == "user"]
        self.send_response(200)
        self.end_headers()
        for chunk in streams.pop(0) if streams else [delta("stop", content="Yes.")]:
            self.wfile.write(f"data: {json.dumps(chunk)}\n\n".encode())

    def log_message(self, *args):
        pass


def delta(finish_reason=None, **members):
    return {"choices": [{"index": 0, "delta": members, "finish_reason": finish_reason}]}


def call(arguments, name=None, **members):
    return delta(tool_calls=[{"function": {"name": name, "arguments": arguments}, **members}])


def setUpModule():
    server = ThreadingHTTPServer(("127.0.0.1", 0), Model)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    os.environ["OPENAI_BASE_URL"] = f"http://127.0.0.1:{server.server_port}"
    data = tempfile.TemporaryDirectory(ignore_cleanup_errors=True)  # the engine may still be closing
    unittest.addModuleCleanup(data.cleanup)
    unittest.addModuleCleanup(pawl.close)
    os.environ["PAWL_ENGINE"] = data.name
    pawl.serve(turn, Chat, Budget)


class Servers(unittest.TestCase):
    def turn(self, prompt, *replies):
        """Returns the messages of a turn behind its prompt."""
        streams[:] = replies
        chat = f"acme/{self.id()}"
        pawl.start(turn.ref(chat), Prompt(chat, prompt), new_run=str(next(keys)), within=120)
        return [update.value for update in pawl.follow(turn.ref(chat), of=Message) if update.kind == "entry"]

    def test_an_error_in_the_stream_is_tried_again(self):
        (reply,) = self.turn("Hello", [delta(content="Broken"), {"error": {"message": "overloaded"}}])
        self.assertEqual(reply.text, "Yes.")

    def test_a_call_that_is_cut_off_is_dropped(self):
        reply, note = self.turn("Refund", [call('{"order": 1', "refund", index=0, id="a"), delta("length")])
        self.assertEqual((reply.calls, note.text), ([], "The answer was cut off."))

    def test_calls_are_told_apart(self):
        def in_order(first, second, rest):
            return [
                call('{"order"', "find_order", **first),
                call(": 1}", **rest),
                call('{"order"', "track_parcel", **second),
                call(": 2}", **rest),
            ]

        interleaved = [
            call('{"order"', "find_order", index=1, id="a"),
            call('{"order"', "track_parcel", index=2, id="b"),
            call(": 1}", index=1),
            call(": 2}", "track_parcel", index=2, id="b"),
        ]
        for way, stream in {
            "no index": in_order({"id": "a"}, {"id": "b"}, {}),
            "the same index": in_order({"id": "a", "index": 0}, {"id": "b", "index": 0}, {"index": 0}),
            "no id": in_order({}, {}, {}),
            "interleaved": interleaved,
        }.items():
            with self.subTest(way):
                _, first, second, _ = self.turn("Look", [*stream, delta("tool_calls")])
                self.assertEqual(first.text, "order 1: a teapot, $24.00")
                self.assertEqual(second.text, "parcel 2: damaged in transit")
                self.assertNotEqual(first.call, second.call)

    def test_a_refusal_is_shown(self):
        (reply,) = self.turn("Hello", [delta(refusal="I cannot"), delta("stop", refusal=" help.")])
        self.assertEqual(reply.text, "I cannot help.")

    def test_a_prompt_beyond_the_context_fails_only_its_turn(self):
        self.turn("first")
        (note,) = self.turn("x" * CONTEXT)
        self.assertIn("rejected", note.text)
        self.assertEqual(self.turn("third")[0].text, "Yes.")
        self.assertEqual(prompts, ["first", "third"])

    def test_a_history_beyond_the_context_loses_its_oldest_turns(self):
        for prompt in "first ", "second", "third ":
            self.assertEqual(self.turn(prompt * 70)[0].text, "Yes.")
        self.assertEqual(prompts[-1], "third ")
        self.assertNotIn("first ", prompts)


if __name__ == "__main__":
    unittest.main()
