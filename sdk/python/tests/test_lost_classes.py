"""A replay finds the class of a recorded exception however its program is started, or else the run is parked."""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any
from unittest import mock

import pawl
from pawl._values import thrown
from program import Program

SHOP = """
import enum, sys, threading
import bases, pawl

print("loaded")
caught = threading.Event()

class Reason(enum.Enum):
    FUNDS = 1

class Declined(Exception): ...

def decline(key):
    e = Declined()
    e.reason = Reason.FUNDS
    raise e

def refuse(key):
    from refusals import SoldOut
    raise SoldOut("no")

@pawl.workflow
def order() -> list[str]:
    branches = []
    for code in decline, refuse:
        try:
            pawl.act(code.__name__, code, pawl.backoff(attempts=1, on=Declined), pawl.READ_STEP)
        except Declined as e:
            branches.append("funds" if e.reason is Reason.FUNDS else "declined")
        except bases.Refused:
            branches.append("refused")
        except Exception:
            branches.append("other")
    caught.set()
    pawl.receive("go", bool)
    return branches

def main():
    pawl.connect("local:data?durability=process")
    pawl.serve(order)
    run = pawl.start(order.ref("1"))
    if sys.argv[1] == "begin":
        caught.wait()
    else:
        pawl.offer(order.ref("1"), "go", True)
        print(*run.result())
    pawl.close()

if __name__ == "__main__":
    if sys.argv[2:]:
        import multiprocessing
        child = multiprocessing.get_context("spawn").Process(target=main)
        child.start()
        child.join()
    else:
        main()
"""

# The file runs as the main module, and something has also imported it.
BOTH = "import pkg.shop, runpy; runpy._run_module_as_main('pkg.shop')"

STARTS = {
    "script": ["pkg/shop.py", "PHASE"],
    "module": ["-m", "pkg.shop", "PHASE"],
    "child": ["pkg/shop.py", "PHASE", "spawn"],
    "both": ["-c", BOTH, "PHASE"],
    "import": ["-c", "import pkg.shop; pkg.shop.main()", "PHASE"],
    "short import": ["-c", "import sys; sys.path.append('pkg'); import shop; shop.main()", "PHASE"],
}


class Starts(unittest.TestCase):
    def follow(self, first: str, second: str) -> None:
        """Only the action imports the module of SoldOut. The module of the workflow must run once in each process."""
        with self.subTest(first=first, second=second), tempfile.TemporaryDirectory() as folder:
            Path(folder, "pkg").mkdir()
            Path(folder, "pkg/shop.py").write_text(SHOP)
            Path(folder, "bases.py").write_text("import pawl\nclass Refused(pawl.Failure): ...")
            Path(folder, "refusals.py").write_text("import bases\nclass SoldOut(bases.Refused): ...")
            env = os.environ | {"PYTHONPATH": os.pathsep.join([folder, str(Path(pawl.__file__).parent.parent)])}
            for start, phase in (first, "begin"), (second, "end"):
                command = [sys.executable, *(part.replace("PHASE", phase) for part in STARTS[start])]
                done = subprocess.run(
                    command, cwd=folder, env=env, capture_output=True, text=True, timeout=120, check=False
                )
            want = ["loaded"] * (2 if second in ("child", "both") else 1) + ["funds refused"]
            self.assertEqual(sorted(done.stdout.splitlines()), sorted(want), done.stderr)

    def test_a_run_of_the_main_module_continues_where_that_is_imported(self) -> None:
        for first in "script", "module", "child":
            self.follow(first, "import")

    def test_a_run_of_an_imported_module_continues_where_that_is_the_main_module(self) -> None:
        self.follow("short import", "script")
        self.follow("import", "module")
        self.follow("import", "child")

    def test_a_run_continues_where_its_file_is_both_started_and_imported(self) -> None:
        self.follow("import", "both")

    def test_a_run_of_a_child_process_continues_in_a_script(self) -> None:
        self.follow("child", "script")


class Declined(Exception): ...


class NoSeatLeft(pawl.Failure): ...


class Releases(Program):
    def begin(self, error: Exception) -> None:
        """Leaves a run that has caught the error, and waits."""
        once = pawl.backoff(attempts=1, on=KeyError if isinstance(error, pawl.Failure) else type(error))

        def charge(key: str) -> None:
            raise error

        def order() -> str:
            try:
                pawl.act("charge", charge, once, pawl.READ_STEP)
            except Exception as e:  # noqa: BLE001 - the test asks for its class
                caught = e
            pawl.receive("go", bool)
            return type(caught).__name__

        self.code, flow = order, self.release("v1", order)
        pawl.start(flow.ref("1"))
        self.settled(flow, "waiting")

    def resume(self) -> Any:
        self.flow = self.release("v2", self.code)
        pawl.offer(self.flow.ref("1"), "go", True)
        return self.settled(self.flow)

    def check_parked_without(self, cls: type, error: Exception) -> None:
        self.begin(error)
        with mock.patch.dict(globals()), mock.patch.dict(pawl._wire.errors._classes):
            del globals()[cls.__name__]
            pawl._wire.errors._classes.pop(cls.__name__, None)
            self.assertEqual(self.resume().status, "parked")
            with self.assertRaisesRegex(pawl.PawlError, f"test_lost_classes.{cls.__name__}.*restore the class"):
                pawl.start(self.flow.ref("1")).result()
        self.assertEqual(self.settled(self.release("v3", self.code), "done").status, "done")

    def test_a_lost_class_parks_the_run(self) -> None:
        self.check_parked_without(Declined, Declined())

    def test_a_lost_failure_parks_the_run(self) -> None:
        self.check_parked_without(NoSeatLeft, NoSeatLeft("no"))

    def test_a_failure_keeps_its_class_if_a_later_import_has_the_same_code(self) -> None:
        self.begin(NoSeatLeft("no"))
        with mock.patch.dict(pawl._wire.errors._classes):
            type("Other", (pawl.Failure,), {"code": "NoSeatLeft"})
            self.resume()
        self.assertEqual(pawl.start(self.flow.ref("1")).result(), "NoSeatLeft")

    def test_a_lost_cause_parks_the_run(self) -> None:
        error = KeyError()
        error.__cause__ = Declined()
        self.check_parked_without(Declined, error)

    def test_a_class_that_never_had_a_name_parks_nothing(self) -> None:
        self.begin(type("NoSuchKey", (KeyError,), {"__module__": "botocore.errorfactory"})())
        self.assertEqual(self.resume().status, "done")

    def check_old_record(self, classes: list[str], want: str) -> None:
        """Pawl 0.10 recorded every class of the exception, and not the name of the main module."""
        old = {"classes": [*classes, "builtins:Exception"], "text": "", "attributes": {}, "args": [], "cause": None}
        with mock.patch.object(thrown._Thrown, "_of_exception", lambda *_: old):
            self.begin(KeyError())
        self.assertEqual(self.resume().status, "done")
        self.assertEqual(pawl.start(self.flow.ref("1")).result(), want)

    def test_an_old_record_of_the_main_module_has_the_class_beside_the_workflow(self) -> None:
        self.check_old_record(["__main__:Declined"], "Declined")

    def test_an_old_record_of_a_class_without_a_name_has_its_base(self) -> None:
        self.check_old_record(
            ["__main__:f.<locals>.Gone", "botocore.errorfactory:NoSuchKey", "builtins:KeyError"], "KeyError"
        )
