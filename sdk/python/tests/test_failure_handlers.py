"""What `except Failure` catches, in new runs and in those that an earlier release of Pawl has begun."""

import time
from collections.abc import Callable
from unittest import mock

import pawl
from program import Program


class Declined(pawl.Failure):
    pass


class Till(pawl.Actor):
    def decline(self) -> None:
        raise Declined("no")

    def crash(self) -> None:
        raise KeyError("a bug")


@pawl.workflow
def broken() -> None:
    raise KeyError("a bug")


def handler_of(step: Callable[[], object]) -> str:
    try:
        step()
    except pawl.Failure:
        return "Failure"
    except Exception:  # noqa: BLE001 - that is the other branch
        return "other"
    return "none"


class FailureHandlers(Program):
    def test_a_client_catches_only_declared_errors(self) -> None:
        waiting = self.release("v1", lambda: pawl.receive("never", str), Till, broken)
        canceled = pawl.start(waiting.ref("1"))
        canceled.cancel()
        steps = Till.ref("t").decline, Till.ref("t").crash, canceled.result, broken.ref("1")
        self.assertEqual(list(map(handler_of, steps)), ["Failure", "other", "other", "other"])

    def test_a_workflow_catches_a_timeout_and_no_cancellation(self) -> None:
        def order() -> None:
            self.effects[:] = [handler_of(lambda: pawl.receive("never", str, within="1ms"))]
            self.effects.append(handler_of(lambda: pawl.receive("packed", str)))

        run = pawl.start((workflow := self.release("v1", order)).ref("1"))
        self.eventually(lambda: workflow.runs()[0].at == ["packed"])
        run.cancel()
        self.settled(workflow)
        self.assertEqual(self.effects, ["Failure", "other"])

    def begin(self) -> pawl.Workflow[..., list[str]]:
        """Starts a run that takes the same steps in both branches, and waits until it has handled its first error."""

        def order() -> list[str]:
            handlers = list[str]()
            for gate in "first", "second":
                handlers.append(handler_of(Till.ref("t").crash))
                pawl.act("pause", lambda: time.sleep(0.005))  # moves the run's clock
                pawl.receive(gate, bool)
            return handlers

        pawl.start((workflow := self.release("v1", order, Till)).ref("1"))
        self.eventually(lambda: workflow.runs()[0].at == ["first"])
        pawl.close()
        return workflow

    def finish(self, workflow: pawl.Workflow[..., list[str]]) -> list[str]:
        self.deploy(workflow, Till, version="v1")
        pawl.offer(workflow.ref("1"), "first", True)
        self.eventually(lambda: workflow.runs()[0].at == ["second"])
        self.deploy(workflow, Till, version="v1")
        pawl.offer(workflow.ref("1"), "second", True)
        return workflow.ref("1")()

    def test_a_new_run_keeps_its_branches(self) -> None:
        self.assertEqual(self.finish(self.begin()), ["other", "other"])

    def test_an_old_run_keeps_the_branch_that_it_has_taken(self) -> None:
        with mock.patch("pawl._running.waivers.Waivers.note"):  # as Pawl 0.10, it records nothing about its errors
            workflow = self.begin()
        self.assertEqual(self.finish(workflow), ["Failure", "other"])
