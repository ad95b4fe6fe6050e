"""Calls and starts through references."""

import asyncio

import pawl
from program import Program


class Counter(pawl.Actor):
    count: int = 0

    def add(self, n: int) -> int:
        self.count += n
        return self.count

    async def add_to_other(self, n: int) -> int:
        return await Counter.ref("other").add(n) + await pawl.once("again", Counter.ref("other").add, n)

    async def forget(self) -> bool:
        total = Counter.ref("other").add(1)
        return total is None

    def labels(self) -> list[str | None]:
        return [pawl.label(name) for name in ("tenant", "user", "priority")]


class Awaiting(Program):
    def test_await_works_on_a_plain_method_and_a_plain_workflow(self) -> None:
        async def client() -> list[object]:
            counter = Counter.ref("c")
            both = await asyncio.gather(counter.add(1), counter.add(1))
            return [sorted(both), await counter.add(1), await counter.add_to_other(2), await order.ref("1")()]

        order = self.release("v1", lambda: "done", Counter)
        self.assertEqual(asyncio.run(client()), [[1, 2], 3, 6, "done"])

    def test_a_call_that_nothing_awaits_is_an_error(self) -> None:
        def helper() -> int:
            return Counter.ref("c").add(1) + 1

        async def discards() -> None:
            Counter.ref("c").add(1)

        async def blocks() -> None:
            helper()

        self.deploy(Counter)
        for client in discards, blocks:
            self.assertRaisesRegex(pawl.PawlError, r"write await Counter.ref\(id\).add", asyncio.run, client())
        self.assertRaisesRegex(pawl.PawlError, "await", asyncio.run, Counter.ref("c").forget())
        self.assertEqual([Counter.ref(id).add(0) for id in ("c", "other")], [0, 0])


class Labels(Program):
    def test_start_adds_labels_and_a_priority_to_those_of_its_caller(self) -> None:
        async def client() -> list[str | None]:
            return await (await pawl.start(labels, labels={"tenant": "acme"})).aresult()

        self.deploy(Counter)
        labels = Counter.ref("c").labels
        with pawl.with_label("user", "eve"), pawl.with_label("tenant", "zeta"):
            started = pawl.start(labels, labels={"tenant": "acme"}, priority="high")
            self.assertEqual([started.result(), labels()], [["acme", "eve", "high"], ["zeta", "eve", None]])
        self.assertEqual(asyncio.run(client()), ["acme", None, None])

    def test_a_workflow_starts_with_labels_and_a_run_is_found_by_them(self) -> None:
        def order() -> list[str | None]:
            return pawl.start(Counter.ref("c").labels, priority="low").result()

        workflow = self.release("v1", order, Counter)
        self.assertEqual(pawl.start(workflow.ref("1"), labels={"tenant": "acme"}).result(), ["acme", None, "low"])
        self.assertEqual([run.id for run in workflow.runs(labels={"tenant": "acme"})], ["1"])

    def test_an_unknown_priority_is_refused(self) -> None:
        with self.assertRaisesRegex(ValueError, "'urgent'.*high"):
            pawl.start(Counter.ref("c").labels, priority="urgent")
