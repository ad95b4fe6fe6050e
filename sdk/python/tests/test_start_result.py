"""A wait for the result of a start gets the result of no other run."""

import pawl
from pawl.testing import advance, explore
from program import Program


class StartResult(Program):
    def wait_for(self, position: int) -> None:
        """Starts two runs with one id, and waits for the start at a position."""

        @pawl.workflow
        async def child(n: int) -> int:
            return n

        @pawl.workflow
        async def parent() -> int:
            first = await pawl.start(child.ref("c"), 0)
            await pawl.sleep("until the id is free", "8d")
            return await [first, await pawl.start(child.ref("c"), 1)][position].aresult()

        def scenario() -> None:
            run = pawl.start(parent.ref("a"))
            advance("9d")
            self.assertEqual(run.result(), position)

        explore([parent, child], scenario, failures=1)

    def test_the_start_of_the_present_run(self) -> None:
        self.wait_for(1)

    def test_the_start_of_a_replaced_run(self) -> None:
        self.assertRaisesRegex(Exception, "a later run has its id", self.wait_for, 0)
