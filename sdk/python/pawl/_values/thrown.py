"""Records the exception of an action with its class, attributes and causes, and makes it again from that record."""

import contextlib
import functools
import types
from collections.abc import Callable, Mapping
from typing import Any, cast

from .._wire.errors import PROBLEM, Failure, PawlException, RemoteTraceback, Unexpected, error_of, set_doubt
from .._wire.messages import Message
from .classes import MAIN_MODULES, class_name, class_named, copies_of, main_name, present_name
from .codec import FAULTS
from .snapshot import Snapshot, rebuilt

_TEXT_LIMIT = 1 << 16
_TEXT = "_pawl_text"  # the attribute with the result of str


class Attributes(dict[str, Any]):
    """Stands for an attribute of an exception that is not data, such as a response."""

    def __getattr__(self, name: str) -> Any:
        if name not in self:
            raise AttributeError(f"{name} is not recorded with the exception: read it inside the action")
        value = self[name]
        return Attributes(value) if value.__class__ is dict else value


class _Thrown(Snapshot):
    """Foreign objects may raise anything while they are read. Their parts are then left out."""

    def of_object(self, value: Any) -> list[Any]:
        kind: Any = value.__class__
        if isinstance(value, Exception):
            return ["exception", self._of_exception(value)]
        with contextlib.suppress(Exception):
            return super().of_object(value)
        if issubclass(kind, Mapping):
            return ["object", self.of(dict(value))]
        if hasattr(value, "to_dict"):
            return ["object", self.of(dict(value.to_dict()))]
        # Only numbers, such as a status: the texts of a request or a client may be credentials.
        members: Message = getattr(value, "__dict__", {})
        return ["object", self.of({n: v for n, v in members.items() if n[0] != "_" and isinstance(v, (int, float))})]

    def _of_exception(self, e: Exception) -> Message:
        return {
            "classes": _classes_of(e),
            "main": main_name(),
            "text": str(e)[:_TEXT_LIMIT],
            "attributes": {name: self.or_none(value) for name, value in _attributes(e).items()},
            "args": list(map(self.or_none, e.args)),
            "cause": self.or_none(e.__cause__),
        }

    def or_none(self, value: object) -> Any:
        room = self.room
        with contextlib.suppress(Exception):
            return self.of(value)
        self.room = max(self.room, room // 2)  # a large attribute leaves room for the others
        return None


def _classes_of(e: Exception) -> list[str]:
    """Leaves out the classes that no name leads to, such as those of a function. So a replay needs the first one."""
    return [name for c in type(e).__mro__ if issubclass(c, Exception) and class_named(name := class_name(c))]


def _attributes(e: Exception) -> Message:
    """Includes the slots, such as errno, but not the object of an AttributeError."""
    slots = [n for c in type(e).__mro__ for n, slot in vars(c).items() if isinstance(slot, types.MemberDescriptorType)]
    found = {n: v for n in slots if n[:2] != "__" and n != "obj" and (v := getattr(e, n, None)) is not None}
    private = "_" if isinstance(e, PawlException) else "_pawl"
    return {name: value for name, value in (found | vars(e)).items() if not name.startswith(private)}


def thrown_of(e: Exception, in_workflow: bool = False) -> Message:
    """Returns the field `thrown` of an error, unless the other fields have all of the exception.

    The code of a Failure names its class. A workflow must also notice that the class is gone, and a handler of one of
    its bases needs the module.
    """
    if isinstance(e, PawlException) and not e.__cause__ and e.args in ((), (str(e),)):
        scalars = (str, int, bool, types.NoneType)
        if all(value.__class__ in scalars for value in _attributes(e).values()):
            kind = type(e)
            is_needed = bool(e.code) and not kind.__module__.startswith("pawl.")
            is_needed &= in_workflow or kind.__bases__ != (Failure,)
            return {"thrown": {"python": {"classes": _classes_of(e), "main": main_name()}}} if is_needed else {}
    form = _Thrown().or_none(e)
    return {"thrown": {"python": form[1]}} if form else {}


def located(problem: Message, home: str, lose: Callable[[str], None]) -> Message:
    """Returns a recorded error with the names that its classes have in this process. Home is the module of the code.

    It passes each class that the recording process had, and this one lacks, to `lose`.
    """
    lost: list[str] = []

    def exception(thrown: Message, by_code: bool = False) -> Message:
        main = thrown.get("main")
        classes = [present_name(name, main, home) for name in thrown["classes"]]
        # Pawl 0.10 and earlier also recorded classes that no name led to, and no `main`.
        needed = [n for n in classes[:1] if main is not None or (n.startswith(MAIN_MODULES) and "<locals>" not in n)]
        missing = [name for name in needed if not class_named(name)]  # an import makes a Failure known by its code
        if not by_code or type(error_of(problem)) is Failure:
            lost.extend(missing)
        found = thrown | {"classes": classes}
        if "args" not in thrown:
            return found
        attributes = {name: part(value, main) for name, value in thrown["attributes"].items()}
        args = [part(value, main) for value in thrown["args"]]
        return found | {"attributes": attributes, "args": args, "cause": part(thrown["cause"], main)}

    def part(plain: Any, main: str | None) -> Any:
        match plain:
            case ["exception", dict()]:
                return ["exception", exception(cast("dict[str, Any]", plain[1]))]
            case ["dict", *items]:
                return ["dict", *([part(key, main), part(item, main)] for key, item in items)]
            case ["model" | "dataclass" | "data" as form, str() as recorded, value]:
                if not class_named(name := present_name(recorded, main, home)):
                    lost.append(name)
                return [form, name, part(value, main)]
            case [form, *items]:
                return [form, *(part(item, main) for item in items)]
            case _:
                return plain

    found, is_declared = dict(problem), bool(problem.get("code"))
    for field in "thrown", "last_thrown":
        with contextlib.suppress(*FAULTS, AttributeError):  # it is absent, or another language has recorded it
            found[field] = {"python": exception(problem[field]["python"], field == "thrown" and is_declared)}
    for name in lost:
        lose(name)
    return found


def raised_by(problem: Message, exact: bool) -> Exception:
    """Returns the exception of an action's recorded error.

    Unless it is exact, an unexpected exception is also a PawlException, whose text begins with the name of the class.
    """
    failure = error_of(problem)
    try:
        thrown = problem["thrown"]["python"]
        if failure.code:
            failure.__class__ = _class_of(failure, thrown)
            return _filled(failure, thrown) if "args" in thrown else failure
        e = _exception(thrown, None if exact else str(failure))
    except (*FAULTS, AttributeError):  # another language or release has recorded the error
        return failure
    vars(e)[PROBLEM] = {name: problem[name] for name in ("message", "stack") if name in problem}
    set_doubt(e, problem.get("unknown"))
    if "stack" in problem:
        first: BaseException = e
        while first.__cause__:
            first = first.__cause__
        first.__cause__ = RemoteTraceback(problem["stack"])
    return e


def _class_of(failure: PawlException, thrown: Message) -> Any:
    """Of several classes with one code, returns the recorded one. Older records have always had the last one imported."""
    copies = copies_of(thrown["classes"][0]) if "main" in thrown else []
    fitting: list[type] = [cls for cls in copies if issubclass(cls, Failure) and cls.code == failure.code]
    return _all_of(*fitting) if fitting else type(failure)


def with_last_try(given_up: Exception, thrown: Message) -> Exception:
    """Returns the error of an action whose attempts are spent, also as an instance of the last attempt's exception,
    which is its cause.
    """
    with contextlib.suppress(Exception):  # another language has recorded the attempt, or the two classes do not combine
        last = _exception(thrown["python"], None)
        if isinstance(last, PawlException):  # its class is gone
            return given_up
        classes: tuple[Any, Any] = type(last), type(given_up)
        both = _also(*classes)
        e = _filled(both.__new__(both, *last.args), thrown["python"])
        vars(e).update({PROBLEM: {"message": str(given_up)}, _TEXT: str(given_up)} | vars(given_up))
        e.__cause__ = last
        return e
    return given_up


@functools.cache
def _also(cls: type, kind: type) -> Any:
    bases = (kind,) if cls is Exception else (cls, kind)

    def text(e: BaseException) -> str:
        return str(vars(e).get(_TEXT, ""))

    members: dict[str, object] = {"__str__": text, "__module__": cls.__module__, "__qualname__": cls.__qualname__}
    return type(cls.__name__, bases, members)


def _part(plain: Any) -> Any:
    form = plain[0] if plain.__class__ is list else ""
    with contextlib.suppress(Exception):  # a release has changed the class of this part
        if form == "exception":
            return _exception(plain[1], None)
        return Attributes(_part(plain[1])) if form == "object" else rebuilt(plain, _part)
    return None


def _exception(thrown: Message, failure_text: str | None) -> Exception:
    """Makes an exception of the recorded class, or of its nearest base that can be made without its constructor."""
    args = tuple(map(_part, thrown["args"]))
    for copies in map(copies_of, thrown["classes"]):
        if not copies or not all(issubclass(copy, Exception) for copy in copies):
            continue
        cls = _all_of(*copies)
        with contextlib.suppress(Exception):
            if failure_text is None and str(e := _filled(cls.__new__(cls, *args), thrown)) == thrown["text"]:
                return e
        with contextlib.suppress(Exception):
            subclass = _with_recorded_text(cls, failure_text is not None)
            e = _filled(subclass.__new__(subclass, *args), thrown)
            vars(e)[_TEXT] = failure_text or thrown["text"]
            return e
    return error_of({"message": failure_text or thrown["text"]})


@functools.cache
def _all_of(cls: type, *copies: type) -> Any:
    """Returns a class that the handlers in each copy of a module catch."""
    with contextlib.suppress(TypeError):  # classes with slots do not combine
        if copies:
            code: dict[str, Any] = {"code": cls.code} if issubclass(cls, Failure) else {}
            bases: Any = (cls, *copies)
            return type(cls.__name__, bases, {"__module__": cls.__module__, "__qualname__": cls.__qualname__} | code)
    return cls


def _filled(e: Exception, thrown: Message) -> Exception:
    cause = _part(thrown["cause"])
    args = tuple(map(_part, thrown["args"]))
    members = {name: _part(value) for name, value in thrown["attributes"].items()}
    for name, value in (members | {"args": args, "__cause__": cause}).items():
        with contextlib.suppress(AttributeError, TypeError):  # a slot may be read-only
            Exception.__setattr__(e, name, value)
    return e


@functools.cache
def _with_recorded_text(cls: type, is_unexpected: bool) -> Any:
    def text(e: Exception) -> str:
        return str(vars(e).get(_TEXT, ""))

    bases = (cls,) if not is_unexpected else (Unexpected,) if issubclass(Unexpected, cls) else (cls, Unexpected)
    return type(cls.__name__, bases, {"__str__": text, "__module__": cls.__module__, "__qualname__": cls.__qualname__})
