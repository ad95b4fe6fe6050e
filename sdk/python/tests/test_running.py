"""Methods that wait, and their mistakes, on the real engine."""

import asyncio
import contextlib
import importlib.util
import inspect
import socket
import tempfile
import threading
import unittest
import urllib.request
import warnings
from concurrent.futures import ThreadPoolExecutor
from dataclasses import field
from unittest import mock

import pawl
from pawl import act
from pawl.testing import explore

scripts = {}
pool = ThreadPoolExecutor(2)


class Case(pawl.Actor):
    """Runs functions of the test as its methods."""

    n: int = 0
    items: list[int] = field(default_factory=list)

    def run(self, name: str):
        return scripts[name](self)

    async def arun(self, name: str):
        return await scripts[name](self)

    @pawl.read_only
    def peek(self):
        return [self.n, self.items]

    def add(self, n: int):
        self.n += n
        return self.n

    def add_in_thread(self):
        return pool.submit(self.add, 1).result()


def inside(id, script):
    scripts[repr(script)] = script
    if inspect.iscoroutinefunction(script):
        return asyncio.run(Case.ref(id).arun(repr(script)))
    return Case.ref(id).run(repr(script))


def unavailable(key):
    raise pawl.Retry("503", after=3600)


class Running(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        data = tempfile.TemporaryDirectory()
        cls.addClassCleanup(data.cleanup)
        cls.addClassCleanup(pawl.close, 0.001)
        pawl.connect(f"local:{data.name}?durability=process")
        pawl.serve(Case)

    def setUp(self):
        warnings.simplefilter("ignore")

    def test_actions_that_wait_for_their_next_try_stop_no_other_call(self):
        scripts["down"] = lambda case: act(case, "a", unavailable)
        for n in range(80):
            pawl.start(Case.ref(f"down {n}").run, "down")
        self.assertEqual(inside("quiet", lambda _: 1), 1)
        self.assertEqual(Case.ref("down 0").peek(), [0, []])

    def test_a_method_without_a_thread_runs_later(self):
        workers = pawl._calls.process.Process.link.workers
        refusals = [False]
        in_thread = workers.in_thread
        with mock.patch.object(workers, "in_thread", lambda job: refusals.pop() if refusals else in_thread(job)):
            self.assertEqual(inside("later", lambda _: pawl.current().attempt), 2)

    def test_a_method_ends_only_after_its_calls_and_the_tasks_that_await_them(self):
        async def calling(case):
            case.n = await pawl.call(Case.ref("callee").add, 5)

        async def script(case):
            asyncio.create_task(calling(case))

        inside("waits", script)
        self.assertEqual(Case.ref("waits").peek(), [5, []])

    def test_an_action_that_changes_a_field_fails_its_method(self):
        def caught(case):
            with contextlib.suppress(pawl.PawlError):
                act(case, "a", lambda key: case.add(1))

        async def appending(case):
            async def code(key):
                await asyncio.sleep(0)
                case.items.append(1)

            await asyncio.gather(act(case, "a", code), act(case, "b", code))

        async def threaded(case):
            await act(case, "a", lambda key: asyncio.to_thread(case.add, 1))

        text = r'the action "[ab]" changes Case\.'
        changing = caught, appending, threaded, lambda case: act(case, "a", lambda key: case.items.append(1))
        for n, script in enumerate(changing):
            with self.assertRaisesRegex(AssertionError, text):
                explore([Case], lambda script=script: inside("acting", script), failures=0)
            self.assertRaisesRegex(pawl.PawlError, text, inside, f"acting {n}", script)
            self.assertEqual(Case.ref(f"acting {n}").peek(), [0, []])

    def test_a_method_changes_its_fields_beside_its_actions_and_in_its_threads(self):
        async def script(case):
            begun, done = asyncio.Event(), asyncio.Event()

            async def slow(key):
                begun.set()
                await done.wait()

            async def beside():
                await begun.wait()
                case.items.append(1)
                done.set()

            await asyncio.gather(act(case, "slow", slow), beside())

        inside("beside", script)
        Case.ref("beside").add_in_thread()
        self.assertEqual(Case.ref("beside").peek(), [1, [1]])

    def test_the_changes_of_other_threads_are_dropped_and_logged(self):
        kept = []
        inside("timer", kept.append)
        with self.assertLogs("pawl") as logs:
            kept[0].items.append(1)
            inside("timer", lambda _: None)
            self.assertIsInstance(pool.submit(kept[0].add, 1).exception(), pawl.PawlError)
        self.assertEqual(Case.ref("timer").peek(), [0, []])
        self.assertRegex(str(logs.output), "Case.items is changed while no method runs.*Case.n is changed by a thread")

    def test_a_server_that_closes_before_or_in_its_answer_is_an_error_of_the_network(self):
        server = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(server.close)
        url, answers = f"http://127.0.0.1:{server.getsockname()[1]}", []

        def serve():
            with contextlib.suppress(OSError):
                while True:
                    with server.accept()[0] as conn:
                        conn.recv(1 << 16)
                        conn.sendall(answers.pop(0))

        async def with_aiohttp():
            async with importlib.import_module("aiohttp").request("POST", url) as response:
                return await response.text()

        clients = {
            "urllib": lambda _: urllib.request.urlopen(url).read().decode(),
            "httpx": lambda httpx: httpx.get(url, verify=False).text,
            "requests": lambda requests: requests.get(url).text,
            "aiohttp": lambda _: asyncio.run(with_aiohttp()),
            "openai": lambda openai: openai.OpenAI(base_url=url, api_key="k", max_retries=0).get("/", cast_to=str),
        }
        threading.Thread(target=serve, daemon=True).start()
        head = b"HTTP/1.1 200 OK\r\nConnection: close\r\n"
        cuts = (
            b"",
            b"HTTP/1.1 2",
            head + b"Content-Length: 9\r\n\r\no",
            head + b"Transfer-Encoding: chunked\r\n\r\n9\r\no",
        )
        for name, client in clients.items():
            for cut in cuts if importlib.util.find_spec(name) else ():  # the clients that are installed
                with self.subTest(client=name, cut=cut):
                    answers[:] = cut, head + b"Content-Length: 2\r\n\r\nok"
                    module = importlib.import_module(name)
                    self.assertEqual(
                        inside("client", lambda case, c=client, m=module: act(case, "get", lambda key: c(m))), "ok"
                    )

    def test_explore_ends_if_an_action_calls_from_outside(self):
        def add_once(key):
            with pawl.outside():
                return pawl.start(Case.ref("b").add, 1, key=key).result()

        def scenario():
            assert inside("a", lambda case: act(case, "a", add_once)) == 1

        report = explore([Case], scenario, failures=1)
        self.assertTrue(report.complete and report.runs > 5)
