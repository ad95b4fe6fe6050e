"""The same scenarios for each adapter: python scenarios.py FRAMEWORK [unittest's arguments].

This process has the engine, the model and the shop. The agent runs in a worker, which the scenarios kill.
"""

import itertools
import os
import re
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

import pawl
from scripted_model import PATIENCE, UNANSWERED, Reply, Server, Status, environment

HERE = Path(__file__).resolve().parent
WORKER, GUIDE_PROGRAM = {
    "pydantic_ai": ([sys.executable, "pydantic_worker.py"], "pydantic_agent.py"),
    "openai_agents": ([sys.executable, "openai_worker.py"], "openai_agent.py"),
    "vercel_ai": (["node", "vercel_worker.mjs"], "vercel-agent.mjs"),
    "vercel_ai_6": (["node", "vercel_worker.mjs", "-6"], None),
}[sys.argv.pop(1)]
CHATS = itertools.count()
STOPPED = "The user stopped the turn"


class Chat(pawl.Actor):
    """The interface of the workers' actor. Words in its id choose other ways to run the agent.

    "whole" has no previews, "streamed" is the framework's own streaming run, "responses" uses the Responses API,
    "uncaught" lets Stopped end the method, "impatient" has a time-out, and "twice" and "late" have adapters of one name.
    """

    events: pawl.Log[str]

    def send(self, prompt: str) -> str: ...


@pawl.workflow
def advice(prompt: str) -> str: ...


@pawl.workflow
def guarded(prompt: str) -> str: ...


@pawl.workflow
def spoken(prompt: str) -> None: ...


class Idle(pawl.Actor):
    def nothing(self) -> None: ...


def scratch_directory():
    return tempfile.TemporaryDirectory(ignore_cleanup_errors=True)  # its engine may still be closing


def setUpModule():
    global server, data
    server, data = Server(), scratch_directory()
    os.environ.update(environment(server), PAWL_ENGINE=data.name, PAWL_SUSPEND_AFTER="1s", SHOP=server.url + "/tool")
    pawl.serve(Idle)  # it starts the engine
    start_worker()


def tearDownModule():
    kill_worker()
    pawl.close()


def start_worker():
    global worker
    worker = subprocess.Popen(WORKER, cwd=HERE, stdout=subprocess.PIPE, text=True)
    assert worker.stdout.readline() == "ready\n"


def kill_worker():
    worker.kill()
    worker.communicate()


def restart_worker():
    kill_worker()
    start_worker()


def text_of(content):
    return "".join(part["text"] for part in content) if isinstance(content, list) else content or ""


class Scenarios(unittest.TestCase):
    def setUp(self):
        self.use("")

    def use(self, way):
        self.chat = Chat.ref(f"{next(CHATS)} {way}")
        self.updates, self.typed = iter(pawl.follow(self.chat.events)), ""

    def send(self, prompt="Where is order 17?"):
        return pawl.start(self.chat.send, prompt, within=PATIENCE)

    def see(self, text):
        """Follows the log as a page does, until it has this entry or shows exactly this preview."""
        for update in self.updates:
            if update.kind == "preview":
                self.typed += update.text
            elif update.kind == "reset":
                self.typed = ""
            elif update.value == text:
                return
            else:
                self.assertNotEqual(update.value, "end", f"the turn has ended without {text!r}")
            if self.typed == text:
                return

    def held(self, what):
        self.assertEqual(server.held.get(timeout=PATIENCE), what)

    def history(self):
        """Returns the last request to the model, and checks that every tool call in it has one result."""
        messages = [m for m in server.requests[-1]["messages"] if m["role"] != "system"]
        calls = [call["id"] for m in messages for call in m.get("tool_calls") or ()]
        self.assertCountEqual(calls, [m["tool_call_id"] for m in messages if m["role"] == "tool"])
        return [f"{m['role']}: {text_of(m.get('content'))}" for m in messages]

    @unittest.skipUnless(WORKER[0] == sys.executable, "the workers in Python host this workflow")
    def test_a_tool_of_a_workflow_sleeps_on_disk(self):
        server.play(Reply("Let me look.", "find_order"), Reply("Wait.", "think_it_over"), Reply("Keep it."))
        self.assertEqual(pawl.start(advice.ref("17"), "Shall I return it?", within=PATIENCE).result(), "Keep it.")
        self.assertEqual((len(server.requests), len(server.keys("find_order"))), (3, 1))
        self.assertEqual(self.history()[-1], "tool: yes")

    def test_kills_in_a_sentence_a_tool_and_an_approval(self):
        server.play(
            Reply("I will never", end="hold"),
            Reply("Let me look.", "find_order", "count"),
            Reply("And the parcel.", "track_parcel"),
            Reply("It is broken.", "refund"),
            Reply("Refunded."),
            find_order=["fail"],
            track_parcel=["hold"],
        )
        turn = self.send()
        self.held("model")
        self.see("I will never")
        restart_worker()
        self.held("track_parcel")
        self.see("Let me look.And the parcel.")  # the text of the killed try is gone
        before = self.history()
        restart_worker()
        self.see("approval")
        self.assertEqual(self.history()[: len(before)], before)
        self.assertEqual(server.keys("refund"), [])
        kill_worker()
        pawl.offer(self.chat, "approval", True)
        start_worker()
        self.assertEqual(turn.result(), "Refunded.")
        self.assertEqual(len(server.requests), 5)
        self.assertEqual(len(server.keys("find_order")), 1, "the error of a tool is recorded too")
        first, second = server.keys("track_parcel")
        self.assertEqual(first, second)
        self.assertEqual(len({key for _, key in server.tool_calls}), 3)
        self.assertEqual(
            self.history()[3:],
            [
                "tool: counted 1",  # the plain tool has made a named call of an actor, once in two attempts
                "assistant: And the parcel.",
                "tool: track_parcel is done",
                "assistant: It is broken.",
                "tool: refund is done",
            ],
        )

    def test_a_workflow_streams_and_is_killed_in_a_sentence(self):
        server.play(Reply("I will never", end="hold"), Reply("Here it is."))
        pawl.start(spoken.ref("17"), "Where is order 17?", within=PATIENCE)
        self.updates = iter(pawl.follow(spoken.ref("17")))
        self.held("model")
        self.see("I will never")
        restart_worker()
        rest = [(update.kind, update.value) for update in self.updates]
        self.assertIn(("reset", None), rest)
        self.assertEqual([value for kind, value in rest if kind == "entry"], ["Here it is."])

    def test_a_refused_approval(self):
        server.play(Reply("It is broken.", "refund"), Reply("Then not."))
        turn = self.send()
        self.see("approval")
        pawl.offer(self.chat, "approval", False)
        self.assertEqual(turn.result(), "Then not.")
        self.assertEqual(server.tool_calls, [])
        self.assertEqual(len(self.history()), 3)

    def test_broken_streams_are_failed_tries(self):
        for way in "", "streamed", "responses":
            with self.subTest(way):
                self.use(way)
                cut, broken = Reply("Cut", "find_order", end="cut"), Reply("Broken", end="error")
                server.play(cut, broken, Status(503), Reply("Whole."))
                self.assertEqual(self.send().result(), "Whole.")
                self.assertEqual(server.tool_calls, [])
                self.assertEqual([r["retry"] for r in server.requests], ["0"] * 4, "the client has retried by itself")

    def test_a_dropped_connection_is_a_failed_try(self):
        server.play(Status(None), Reply("Whole."))
        self.assertEqual(self.send().result(), "Whole.")

    def test_a_time_out_is_no_stop(self):
        self.use("impatient")
        with self.assertRaisesRegex(Exception, "timed out") as caught:
            self.send(UNANSWERED).result()
        self.assertTrue(pawl.outcome_unknown(caught.exception))

    def test_two_adapters_may_have_one_name(self):
        self.use("twice")
        server.play(Reply("One."), Reply("Two."))
        self.assertEqual(self.send().result(), "Two.")

    @unittest.skipUnless("openai_worker.py" in WORKER, "it is about the OpenAI Agents SDK")
    def test_the_runner_refuses_what_would_not_be_durable(self):
        for way, advice in {"session": "to_input_list", "shell": "plain_tools", "foreign state": "load_state"}.items():
            with self.subTest(way), self.assertRaisesRegex(pawl.PawlException, advice):
                self.use(way)
                self.send().result()

    def test_retry_after(self):
        server.play(Status(429, Retry_After="1"), Reply("Now."))
        began = time.monotonic()
        self.assertEqual(self.send().result(), "Now.")
        self.assertGreater(time.monotonic() - began, 0.9)  # the policy alone would wait for 10 ms

    def test_the_policy_bounds_the_tries(self):
        server.play(*[Status(500)] * 20)
        with self.assertRaisesRegex(Exception, "scripted 500"):
            self.send().result()
        self.assertEqual(len(server.requests), 4)

    def test_a_rejected_request_is_not_repeated(self):
        server.play(Status(400))
        with self.assertRaisesRegex(pawl.PawlError, "parked.*scripted 400"):
            self.send().result()
        self.assertEqual(len(server.requests), 1)

    def test_an_exhausted_quota_is_waited_for(self):
        server.play(Status(429, "insufficient_quota"), Reply("Paid up."))
        self.assertEqual(self.send().result(), "Paid up.")

    def test_the_result_of_a_tool_need_not_be_plain_json(self):
        server.play(Reply("", "weigh"), Reply("Heavy."))
        self.assertEqual(self.send().result(), "Heavy.")
        if "openai_worker.py" in WORKER:  # this framework shows the model the text of an object
            text = f"tool: Weight(grams={2**70}, volume=nan, at=datetime.date(1970, 1, 1))"
            return self.assertEqual(self.history()[-1], text)
        self.assertRegex(self.history()[-1], r"grams.: ?1\.?18059162.*volume.: ?(null|None).*1970-01-01")

    def send_until_a_sub_agent_waits(self):
        replies = Reply("", "ask_expert"), Reply("", "find_order"), Reply("", "find_order")
        server.play(*replies, Reply("It is a teapot."), Reply("A teapot."), find_order=[None, "hold"])
        turn = self.send()
        self.held("find_order")
        return turn

    def test_a_kill_in_a_sub_agent(self):
        turn = self.send_until_a_sub_agent_waits()
        restart_worker()
        self.assertEqual(turn.result(), "A teapot.")
        self.assertEqual(self.history()[-1], "tool: It is a teapot.")
        finished, killed, again = server.keys("find_order")
        self.assertEqual(killed, again)
        self.assertNotEqual(finished, killed)

    def test_a_stop_in_a_sub_agent(self):
        self.assertIn(STOPPED, self.stop_and_continue(self.send_until_a_sub_agent_waits())[-1])

    def test_a_method_refuses_runs_whose_order_may_change(self):
        self.use("late")
        server.play(Reply("One."), Reply("Two."))
        with self.assertRaisesRegex(pawl.PawlException, "its own name"):
            self.send(UNANSWERED).result()

    @unittest.skipUnless("openai_worker.py" in WORKER, "it is about the OpenAI Agents SDK")
    def test_a_model_call_that_a_guardrail_has_stopped_stays_abandoned(self):
        server.play()
        self.assertEqual(pawl.start(guarded.ref("17"), UNANSWERED, within=PATIENCE).result(), "judge is done")
        self.assertEqual(len(server.keys("judge")), 1)

    def test_a_tool_keeps_its_key_after_an_error_of_the_network(self):
        server.play(Reply("", "find_order"), Reply("", "find_order"), Reply("Found."), find_order=["drop"])
        self.assertEqual(self.send().result(), "Found.")
        first, again, other = server.keys("find_order")
        self.assertEqual(first, again)
        self.assertNotEqual(first, other)

    def test_the_other_ways_to_run(self):
        for way in "whole", "streamed", "responses", "whole responses":
            with self.subTest(way):
                self.use(way)
                server.play(Status(503), Reply("Let me look.", "find_order"), Reply("Found."))
                self.assertEqual(self.send().result(), "Found.")
                self.assertEqual(len(server.keys("find_order")), 1)
                self.assertIn("find_order is done", str(server.requests[-1]))

    def test_a_handoff_or_another_model_is_durable_too(self):
        server.play(Reply("", "transfer_to_clerk"), Reply("Cut", end="cut"), Reply("", "refund"), Reply("Refunded."))
        turn = self.send()
        self.see("approval")
        pawl.offer(self.chat, "approval", True)
        self.assertEqual(turn.result(), "Refunded.")
        self.assertEqual(len(server.keys("refund")), 1)

    def stop_and_continue(self, turn):
        pawl.cancel(self.chat)
        self.assertEqual(turn.result(), "stopped")
        server.play(Reply("Yes."))
        self.assertEqual(self.send("Still there?").result(), "Yes.")
        first, *between, last = self.history()
        self.assertEqual([first, last], ["user: Where is order 17?", "user: Still there?"])
        return between

    def test_a_stop_in_a_sentence(self):
        for way in "", "streamed":
            with self.subTest(way):
                self.use(way)
                server.play(Reply("Let me look.", "find_order"), Reply("It is", end="hold"))
                turn = self.send()
                self.see("Let me look.It is")
                kept = ["assistant: Let me look.", "tool: find_order is done", "assistant: It is"]
                self.assertEqual(self.stop_and_continue(turn), kept)

    def test_a_stop_that_the_method_does_not_catch(self):
        self.use("uncaught")
        server.play(Reply("It is", end="hold"))
        turn = self.send()
        self.see("It is")
        pawl.cancel(self.chat)
        with self.assertRaises(pawl.PawlError) as raised:
            turn.result()
        self.assertEqual(raised.exception.code, "canceled")

    def test_a_stop_in_a_tool(self):
        server.play(Reply("One.", "find_order"), Reply("Two.", "track_parcel"), track_parcel=["hold"])
        turn = self.send()
        self.held("track_parcel")
        *finished, stopped = self.stop_and_continue(turn)
        self.assertEqual(finished, ["assistant: One.", "tool: find_order is done", "assistant: Two."])
        self.assertIn(STOPPED, stopped)

    def test_a_stop_in_a_plain_tool_and_beside_a_call_that_needs_an_approval(self):
        for tools in ["wait"], ["track_parcel", "refund"]:
            with self.subTest(tools):
                self.use("")
                server.play(Reply("One.", *tools), **{tools[0]: ["hold"]})
                turn = self.send()
                self.held(tools[0])
                self.assertEqual(len(self.stop_and_continue(turn)), 1 + len(tools))

    def test_a_stop_in_an_approval(self):
        server.play(Reply("It is broken.", "refund"))
        turn = self.send()
        self.see("approval")
        self.assertEqual(len(self.stop_and_continue(turn)), 2)

    @unittest.skipUnless(GUIDE_PROGRAM, "the guide is for another version")
    def test_the_program_of_the_guide(self):
        guide = (HERE / "../../../docs/guides/agents.md").read_text()
        source = re.search(rf"```\w+\n((?:#|//) {GUIDE_PROGRAM}\n.*?)```", guide, re.DOTALL)[1]
        self.refunds(source, "")

    @unittest.skipUnless(GUIDE_PROGRAM, "the guide is for another version")
    def test_the_conversation_of_the_guide(self):
        source = (HERE / "../../../examples/guides/conversation" / GUIDE_PROGRAM).read_text()
        self.refunds(source, r"approve refund\?\n")

    def refunds(self, source, question):
        server.play(Reply("It is broken.", "refund"), Reply("You have your money back."))
        with scratch_directory() as project:
            Path(project, GUIDE_PROGRAM).write_text(source)
            Path(project, "node_modules").symlink_to(HERE / "node_modules")
            env = os.environ | {"PAWL_ENGINE": project + "/data"}
            out = subprocess.check_output([WORKER[0], GUIDE_PROGRAM], cwd=project, env=env, text=True, timeout=PATIENCE)
        self.assertRegex(out, rf"^{question}refunding order 17 with the key \S+\nYou have your money back.\n$")


if __name__ == "__main__":
    unittest.main()
