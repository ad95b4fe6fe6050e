import inspect
import operator
from collections.abc import Callable, Mapping, Sequence
from typing import TYPE_CHECKING, Any, ClassVar, NamedTuple, TypeVar

from .._running.context import context
from .._running.guard import check_assignment
from .._running.log import Log
from .._running.map import Map
from .._running.method import method_of
from .._running.misuse import misuse
from .._running.state import entry_codec, public_hints
from .._values.codec import Codec
from .._values.index import Index
from .._wire.messages import Duration, Message, seconds, text
from .calls import Remote

A = TypeVar("A", bound="Actor")
F = TypeVar("F", bound=Callable[..., Any])


class Actor:
    """The base class of actors: objects that have an id, and whose fields survive crashes.

        class Counter(Actor):
            count: int = 0

            def add(self, n: int) -> int:
                self.count += n
                return self.count

        Counter.ref("visits").add(1)

    Annotated fields are durable: Pawl saves their changes when a method succeeds, and discards the changes if it
    raises. Fields named `_like_this` live only in memory. A public method takes at most one parameter.

    The methods of one actor run one at a time: plain methods in a thread, async methods on an event loop. If you define
    `activate` and `deactivate`, Pawl calls them when it loads and unloads the actor.

    The class statement takes options, as in `class Cart(Actor, idle="5m")`:

    - type: the name under which the actors are stored. Default: the name of the class. Set it if you rename the class.
    - was: maps the current names of fields and methods to their former names, so that stored data is still found. It
      also works inside a value: `{"account.amount": "cents"}`.
    - removed: the fields that the code lacks on purpose, as in `["note", "money.coupon", "deposit.source"]`: a durable
      field, a field inside its value, or a field of a method's input. Pawl does not run the class on a value with any
      other field that it lacks: the request goes to another release, or waits.
    - idle: how long an unused actor stays in memory.
    - indexes: the fields by which `find` and `count` can look up actors. For several fields or a condition, list an
      `Index`.
    - actions_only: your promise that the methods touch the outside world only in actions. A call then needs one commit
      instead of two.
    - conversions: maps each version of the state, from 2, to a function that converts stored state from the version
      before: `{2: to_cents}`. The function has a parameter for each field that it reads, and returns a dict of the
      fields that replace those. It runs when an actor with older state is loaded, perhaps many times, so it must
      depend only on its arguments. Code never runs on state of a newer version.
    - state_version: the version of the state. Declare it when you delete the last conversion.
    """

    id: str
    __pawl_type__: ClassVar[str]
    __pawl_options__: ClassVar[Message]
    __pawl_conversions__: ClassVar[Mapping[int, Callable[..., Mapping[str, object]]]]
    __pawl_reference__: ClassVar[type]

    def __init_subclass__(
        cls,
        type: str | None = None,
        was: dict[str, str] | None = None,
        idle: Duration = 0,
        indexes: Sequence[str | Index] = (),
        actions_only: bool = False,
        removed: Sequence[str] = (),
        conversions: Mapping[int, Callable[..., Mapping[str, object]]] | None = None,
        state_version: int | None = None,
    ) -> None:
        super().__init_subclass__()
        cls.__pawl_type__ = type or cls.__name__
        cls.__pawl_options__ = {"was": was, "idle": seconds(idle), "indexes": [indexes] if isinstance(indexes, str | Index) else list(indexes)}
        if actions_only:
            cls.__pawl_options__["actions_only"] = True
        if removed:
            cls.__pawl_options__["removed"] = [removed] if isinstance(removed, str) else list(removed)
        if state_version is not None:
            cls.__pawl_options__["state_version"] = operator.index(state_version)
        cls.__pawl_conversions__ = conversions or {}
        cls.__pawl_reference__ = _reference_class(cls)

    if not TYPE_CHECKING:  # a type checker would accept assignments to any name

        def __setattr__(self, name, value):
            if (old := self.__dict__.get(name)).__class__ in (Log, Map) and old is not value and name[0] != "_":
                field = f"{self.__pawl_type__}.{name} is a {old.__class__.__name__}"
                raise misuse("bad_payload", f"{field}, which cannot be assigned: to empty it, call self.{name}.clear()")
            c = context.get()
            if (c.run is None or c.action or c.run.ended) and name[0] != "_":
                check_assignment(self, name, c)
            super().__setattr__(name, value)

    @classmethod
    def ref(cls: type[A], id: str) -> A:
        """Returns a reference through which you call the actor with this id, in whichever process it runs.

        You never create an actor: the first call finds it with the default values of its fields. A reference has the
        actor's methods, and its logs for `follow`. To read any other field, add a method that returns it.
        """
        reference: A = cls.__pawl_reference__(text("the id of an actor", id))
        return reference


class RemoteLog(NamedTuple):
    """A log of a reference, which only `follow` takes."""

    to: list[str]
    cell: str
    entry: Codec


class _Reference:
    """Each class of actors has a subclass of this one, which gains a property for each method that is used."""

    __slots__ = ("id",)
    __pawl_type__: ClassVar[str]
    _class: ClassVar[type[Actor]]

    def __init__(self, id: str) -> None:
        self.id = id

    def __getattr__(self, name: str) -> Any:
        function = None if name[0] == "_" else getattr(self._class, name, None)
        if function is None and name[0] != "_" and (entry := entry_codec(self._class, name, public_hints(self._class).get(name))):
            was: dict[str, str] = self._class.__pawl_options__["was"] or {}
            cell = was.get(name, name)
            setattr(type(self), name, property(lambda ref: RemoteLog([ref.__pawl_type__, ref.id], cell, entry)))
            return getattr(self, name)
        if not inspect.isfunction(function):
            raise AttributeError(f"{name} is not a public method of the actor: to read a field, add a method that returns it")
        method = method_of(function)
        setattr(type(self), name, property(lambda ref: Remote([ref.__pawl_type__, ref.id], name, method)))
        return getattr(self, name)

    def __repr__(self) -> str:
        return f"{self._class.__name__}.ref({self.id!r})"


def _reference_class(cls: type[Actor]) -> type:
    return type(f"reference to {cls.__name__}", (_Reference,), {"__slots__": (), "_class": cls, "__pawl_type__": cls.__pawl_type__})


def read_only(method: F) -> F:
    """Marks a method that only reads, so that it does not queue behind the actor's other methods.

    The method runs at once, and sees the last recorded state. If it changes a field or sends a tell, it fails with the
    error `read_only`.
    """
    setattr(method, "__pawl_read_only__", True)
    return method
