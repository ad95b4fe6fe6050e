"""The tests of an application, which run with the environment of production."""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SHOP = """
import os, pawl
pawl.connect(os.environ["SHOP_ENGINE"], outbox=os.environ.get("PAWL_OUTBOX"))
class Stock(pawl.Actor):
    left: int = 3
    def take(self) -> int:
        self.left -= 1
        return self.left
@pawl.workflow
async def order() -> str:
    try:
        return await pawl.receive("packed", str, within="3d")
    except pawl.Expired:
        return "expired"
"""

TESTS = """
import os, subprocess, sys, unittest
from datetime import datetime, timedelta, timezone
import pawl.testing
pawl.testing.isolate()
from shop import Stock, order
pawl.serve(Stock, order)  # once, as in wsgi.py

class Shop(unittest.TestCase):
    def test_1_has_empty_data(self):
        self.assertTrue(pawl.ready())
        self.assertEqual((Stock.ref("vase").take(), order.runs()), (2, []))
        pawl.start(order.ref("1"))

    test_2_has_empty_data = test_4_has_empty_data = test_1_has_empty_data

    @pawl.testing.virtual_time()
    def test_3_has_virtual_time(self):
        pawl.start(order.ref("1"))
        pawl.testing.advance("2d")
        self.assertEqual(order.runs()[0].status, "waiting")
        pawl.testing.explore([Stock], lambda: self.assertEqual(Stock.ref("vase").take(), 2))
        pawl.testing.advance("2d")
        self.assertEqual(order.runs()[0].status, "done")
        self.assertGreater(pawl.now(), datetime.now(timezone.utc) + timedelta(days=3))

    def test_5_has_real_time(self):
        self.assertLessEqual(pawl.now(), datetime.now(timezone.utc))
        self.assertRaisesRegex(RuntimeError, "virtual_time", pawl.testing.advance)

    def test_6_shares_its_engine_with_its_children(self):
        subprocess.run([sys.executable, "-c", "import shop; shop.pawl.start(shop.order.ref('job'))"], check=True)
        self.assertTrue(pawl.ready())
        subprocess.run([os.environ["PAWL_BIN"], "start", "order/command"], check=True)
        self.assertEqual(sorted(run.id for run in order.runs()), ["command", "job"])

    def test_7_closes(self):
        pawl.close()

    def test_8_hosts_nothing(self):
        self.assertFalse(pawl.ready())
"""

CARELESS = """
import concurrent.futures, unittest, pawl
from shop import Stock, order
class Shop(unittest.TestCase):
    def test_serves_in_a_thread(self):
        with concurrent.futures.ThreadPoolExecutor() as pool:
            pool.submit(pawl.serve, Stock).result()

    def test_starts_a_run(self):
        pawl.start(order.ref("1"))
"""


class Isolation(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name).resolve()
        (self.folder / "tmp").mkdir()
        (self.folder / "shop.py").write_text(SHOP)

    def python(self, program: str, *arguments: str, status: int = 0, **variables: str) -> str:
        (self.folder / "test_shop.py").write_text(program)
        env = os.environ | {"TMPDIR": str(self.folder / "tmp"), "PYTHONDONTWRITEBYTECODE": "1"}
        env |= {"SHOP_ENGINE": "real", "PAWL_ENGINE": "real", "PAWL_TEST_REAL_ENGINE": ""} | variables
        line = [sys.executable, *arguments]
        done = subprocess.run(line, cwd=self.folder, env=env, capture_output=True, text=True, timeout=300, check=False)
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stderr

    def test_each_test_has_its_own_engine(self) -> None:
        said = self.python(TESTS, "-m", "unittest", PAWL_OUTBOX="no database", PAWL_WEBHOOK="no address")
        self.assertIn("Ran 8 tests", said)
        self.assertEqual(sorted(path.name for path in self.folder.rglob("*")), ["shop.py", "test_shop.py", "tmp"])

    def test_a_test_without_that_fails(self) -> None:
        said = self.python(CARELESS, "-m", "unittest", status=1)
        self.assertIn("errors=2", said)
        self.assertIn(f"the engine {self.folder / 'real'}, which may have real work", said)
        self.assertIn("pawl.testing.isolate()", said)
        self.assertFalse((self.folder / "real").exists())

    def test_the_error_has_no_password(self) -> None:
        engine = f"postgres://shop:se/cret@/shop?host={self.folder}/nobody&password=secret"
        self.assertIn(
            "the engine postgres:///shop,", self.python(CARELESS, "-m", "unittest", status=1, SHOP_ENGINE=engine)
        )

    def test_a_temporary_engine_is_allowed(self) -> None:
        self.python(CARELESS, "-m", "unittest", SHOP_ENGINE="local:tmp/data?durability=process")

    def test_a_test_may_ask_for_a_real_engine(self) -> None:
        self.python(CARELESS, "-m", "unittest", PAWL_TEST_REAL_ENGINE="1")
        self.assertTrue((self.folder / "real").exists())

    def test_a_program_that_only_imports_unittest_is_no_test(self) -> None:
        self.python(CARELESS + "pawl.serve(Stock)", "test_shop.py")
