"""Runs the functions of a test as methods, and reads the database on a connection of its own."""

import os
import unittest
import uuid
from contextvars import ContextVar

import pawl
import psycopg

URL = os.environ["DATABASE"]
observer = psycopg.connect(URL, autocommit=True)
bodies = {}
_actor = ContextVar[pawl.Actor]("actor")


class Refused(pawl.Failure):
    pass


class Job(pawl.Actor):
    def plain(self) -> object:
        _actor.set(self)
        return bodies[self.id]()

    async def awaited(self) -> object:
        _actor.set(self)
        return await bodies[self.id]()


@pawl.workflow
def flow() -> object:
    return bodies[pawl.workflow_id()]()


def job(body, kind=Job):
    """Returns a new actor or run whose code is the body."""
    bodies[id := str(uuid.uuid4())] = body
    return kind.ref(id)


def owner() -> tuple[pawl.Actor, ...]:
    """Returns the arguments before the name of an action: the actor in a method, and none in a workflow."""
    return (actor,) if (actor := _actor.get(None)) else ()


def column(statement):
    return [row[0] for row in observer.execute(statement)]


def names():
    return column("SELECT name FROM entries ORDER BY n")


def told():
    return column("SELECT id FROM pawl_outbox")


class Case(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        pawl.serve(Job, flow)

    def setUp(self):
        observer.execute("DELETE FROM entries; DELETE FROM pawl_outbox")
