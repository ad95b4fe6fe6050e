"""Lets a test deploy releases of a program on one data directory."""

import contextlib
import logging
import os
import tempfile
import time
import unittest
from unittest import mock

import pawl
from pawl._running.default_policy import Default


class Program(unittest.TestCase):
    """Each test begins as a new program does. `effects` is what the outside has seen, and `records` what was logged."""

    def setUp(self):
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        self.data = stack.enter_context(tempfile.TemporaryDirectory())
        stack.enter_context(mock.patch.dict(os.environ, PAWL_SUSPEND_AFTER="0"))
        stack.enter_context(mock.patch.multiple(Default, first_use="", policy=Default.policy))
        self.effects, self.records = [], []
        handler = logging.Handler()
        handler.emit = self.records.append
        logging.getLogger("pawl").addHandler(handler)
        stack.callback(logging.getLogger("pawl").removeHandler, handler)
        stack.callback(pawl.close)

    def do(self, what, key):
        self.effects.append(what)

    def deploy(self, *classes, version=None):
        pawl.close()
        pawl.connect(f"local:{self.data}?durability=process", version=version)
        pawl.serve(*classes)

    def release(self, version, function, *others):
        """Deploys a function as the workflow order."""
        self.deploy(order := pawl.workflow(name="order")(function), *others, version=version)
        return order

    def eventually(self, find):
        deadline = time.monotonic() + 60
        while not (found := find()):
            self.assertLess(time.monotonic(), deadline, f"effects: {self.effects}; log: {self.lines()}")
            time.sleep(0.005)
        return found

    def settled(self, workflow, *statuses):
        """Returns the only run, once it has one of these statuses or cannot go on."""
        ends = statuses or ("done", "failed", "parked", "canceled")
        return self.eventually(lambda: [run for run in workflow.runs() if run.status in ends])[0]

    def lines(self):
        return [record.getMessage() for record in self.records]

    def logged(self, text):
        return self.eventually(lambda: [record for record in self.records if text in record.getMessage()])[0]
