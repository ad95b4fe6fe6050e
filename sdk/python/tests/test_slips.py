"""`explore` and the check name the usual slips."""

import contextlib
import http.server
import logging
import re
import sys
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from unittest import mock

import pawl
import slipping
from pawl.testing import advance, explore
from program import Program

LIST = (Path(__file__).parent / "../../conform/slips.txt").read_text().splitlines()
SLIPS = {row[0]: row[3] for row in map(str.split, LIST) if row and row[0] != "#"}
SOURCE = Path(slipping.__file__).read_text().splitlines()
ADVICE = {"clock": "pawl.now()", "random": "pawl.random()", "uuid": "pawl.uuid()", "order": "sorted("}
ADVICE |= {"timer": "pawl.sleep(", "thread": "asyncio.gather", "http": "act_on", "database": "transact_on"}


class Partner(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response_only(204)
        self.end_headers()


def report_of(function: Callable[[], object]) -> str:
    """Returns the failure of a test like the tutorial's, or an empty text."""
    order = pawl.workflow(name="order")(function)

    def scenario() -> None:
        pawl.start(order.ref("1"))
        advance("4d")

    try:
        explore([order], scenario, failures=1)
    except AssertionError as e:
        return str(e)
    return ""


class Slips(Program):
    @classmethod
    def setUpClass(cls) -> None:
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Partner)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        cls.addClassCleanup(server.server_close)
        cls.addClassCleanup(server.shutdown)
        slipping.partner = server.server_address

    def test_each_slip_of_the_list_is_named_with_its_line_and_advice(self) -> None:
        for slip, promise in SLIPS.items():
            with self.subTest(slip):
                reports = "\n".join(report_of(f) for name, f in vars(slipping).items() if name.startswith(f"{slip}_"))
                named = re.findall(r"(?m)^\S*slipping.py:(\d+): the workflow order (.*)", reports)
                marked = [n for n, line in enumerate(SOURCE, 1) if line.endswith(f"# {slip}")]
                self.assertEqual((promise, bool(marked)), ("named", True))
                self.assertEqual(sorted(int(n) for n, _ in named), marked, reports)
                for _, text in named:
                    self.assertIn(ADVICE[slip], text)

    def test_actions_loggers_and_hooks_are_not_named(self) -> None:
        class Shipper(logging.Handler):
            def emit(self, record: logging.LogRecord) -> None:
                slipping.stamp()
                slipping.post()

        @contextlib.contextmanager
        def timed(_: pawl.Operation) -> Iterator[None]:
            slipping.stamp()
            yield
            slipping.stamp()

        with mock.patch.object(slipping.log, "handlers", [Shipper()]), mock.patch("pawl._running.context._hooks", []):
            pawl.around(timed)
            self.assertEqual(report_of(slipping.repeatable), "")

    def test_a_fake_in_the_scenario_hides_no_call(self) -> None:
        order = pawl.workflow(slipping.http_in_a_helper)
        scenario = mock.patch("slipping.post", int)(lambda: order.ref("1")())
        self.assertRaisesRegex(AssertionError, "uses the network", explore, [order], scenario)

    def test_a_tracer_and_a_profiler_keep_their_events(self) -> None:
        for install, earlier in (
            (threading.settrace, threading.gettrace()),
            (threading.setprofile, threading.getprofile()),
        ):
            self.effects.clear()
            install(lambda frame, event, argument: self.effects.append(frame.f_code.co_name))
            try:
                self.assertIn("pawl.random()", report_of(slipping.random_behind_a_value))
            finally:
                install(earlier)
            self.assertIn("unseen", self.effects)

    def test_the_wall_clock_moves_between_replays(self) -> None:
        def order() -> None:
            hour = time.time() // 3600  # pawl:ignore the replay has to find it
            pawl.act_on("note", slipping.echo, str(hour))
            pawl.sleep("pause", "1h")

        clock = time.time
        self.assertRegex(report_of(order), '"note".*input')
        self.assertIs(time.time, clock)

    def test_the_check_names_slips_and_production_does_not_look(self) -> None:
        def waits() -> None:
            self.effects.append(sys.getprofile())
            slipping.unseen(time.time)()
            pawl.receive("go", bool)
            slipping.uuid_in_an_input()

        order = self.release("v1", waits)
        pawl.start(order.ref("1"))
        self.settled(order, "waiting")
        self.assertEqual((set(self.effects), self.lines()), ({None}, []))
        findings = pawl.check(order)
        self.assertRegex("\n".join(findings), r"slipping.py:\d+: .*uuid4.*\n.*test_slips.py:\d+: .*time.time")
        self.assertEqual(pawl.rehearse(order).misfits, findings)
