"""Applications with lazy imports."""

import importlib
from decimal import Decimal
from types import LazyImportType

import lazily
import pawl
from program import Program
from test_slips import report_of


class LazyImports(Program):
    def setUp(self) -> None:
        super().setUp()
        importlib.reload(lazily)

    def test_a_type_may_be_imported_lazily(self) -> None:
        self.deploy(lazily.Till)
        self.assertEqual(lazily.Till.ref("1").open(Decimal("1.50")), Decimal("3.00"))

    def test_a_slip_is_named_in_code_that_no_test_reaches(self) -> None:
        self.assertRegex(report_of(lazily.order), r"(?s)(?=.*uuid\.uuid4)(?=.*datetime\.now)")

    def test_serve_imports_nothing(self) -> None:
        self.deploy(pawl.workflow(lazily.order))
        self.assertIs(type(vars(lazily)["uuid"]), LazyImportType)
