"""Methods of actors, and their signatures."""

import functools
import inspect
import json
import types
import typing
import warnings
from collections.abc import Callable, Sequence
from typing import Any, Generic, NoReturn, TypeVar, cast

from .._values.annotations import parameters_of
from .._values.data import Codec, at, codec, hints_of
from .._values.decoders import decoder_of
from .._values.hints import earlier_parsers_of, parser_of
from .._values.shape import shape_of
from .._wire.errors import Mismatch, PawlError, PawlException
from .._wire.marks import restored
from .._wire.messages import Message
from .raised import exception_of

T = TypeVar("T")

WORKFLOW = "@workflow"  # the only method of a workflow's actor type
UNDO = "@undo"  # that of an undo function's


class Answer(Generic[T]):
    """The outcome of one wait for an event, a timer or a child: either a `value` or an `error`.

    `all_of` returns a sequence of them. The method of `defer` can take one.
    """

    def __init__(self, value: T | None = None, error: PawlException | None = None, name: str = "") -> None:
        self._value = value
        self.name = name
        """The name of the wait or the child that this answer belongs to."""
        self.error = error
        """The error, or None. If the wait timed out, it is a PawlError with the code `expired`."""

    @property
    def value(self) -> T:
        """The value. If the wait ended with an error, reading `value` raises that error."""
        if self.error:
            raise self.error
        return cast(T, self._value)

    def __bool__(self) -> NoReturn:
        raise TypeError("an Answer has no truth value: test answer.value, which raises the error if there is one")


def _error_of(problem: Message) -> PawlException:
    """An InDoubt has the attribute `code` of a PawlException, so code that reads `Answer.error` can treat both alike."""
    return cast(PawlException, exception_of(problem, None, is_of_action=False))


def _is_answer(hint: object) -> bool:
    return (typing.get_origin(hint) or hint) is Answer


class Method:
    """The constructor raises an error for a function that cannot be a method of an actor."""

    def __init__(self, function: Callable[..., Any], is_workflow: bool = False) -> None:
        self.function, self.name = function, function.__qualname__
        self.is_async = inspect.iscoroutinefunction(function)
        self.is_workflow = is_workflow  # its function has no self
        parameters = parameters_of(function)[0 if is_workflow else 1 :]
        if len(parameters) > 1 or any(p.kind > p.POSITIONAL_OR_KEYWORD for p in parameters):
            raise TypeError(
                f"{self.name} may have one positional parameter at most: take a dataclass. If it is only a helper, "
                f"name it _{function.__name__}"
            )
        self._parameter = parameters[0] if parameters else None
        self.has_parameter = bool(parameters)
        hints = hints_of(function)
        hint = hints.get(parameters[0].name, Any) if parameters else Any
        is_list = typing.get_origin(hint) in (list, Sequence)
        self._takes_many = is_list or hint is Any
        if is_list and _is_answer((*typing.get_args(hint), Any)[0]):
            hint = typing.get_args(hint)[0]
        self._plain = not (_is_answer(hint) or hint in (Any, object))  # it takes the values of answers, and no errors
        if _is_answer(hint):
            hint = (*typing.get_args(hint), Any)[0]
        self._hint = hint
        for answer in (hint, *typing.get_args(hint)) if is_list else (hint,):  # for questions of earlier processes
            decoder_of(answer)
        self.parameter_codec: Codec = at(f"the parameter of {self.name}", codec, hint)
        self.parser = parser_of(hint) if is_workflow else ""
        self.result_type = hints.get("return", Any)
        self.result: Codec = at(f"the result of {self.name}", codec, self.result_type)
        if hints.get("return") is types.NoneType:  # its last step may return anything
            self.result = Codec(self.result.encode, lambda _: None)

    def parses_as(self, recorded: str) -> bool:
        """Reports whether the type of the input is the one whose digest a run has recorded."""
        return recorded == self.parser or recorded in earlier_parsers_of(self._hint)

    def schema(self) -> Message:
        """Returns the JSON Schema of the input, for the forms of the console; empty if it is not known."""
        try:
            with warnings.catch_warnings():
                warnings.simplefilter("ignore")  # pydantic warns of defaults that it cannot describe
                shape = shape_of(self._hint)
            json.dumps(shape, allow_nan=False, ensure_ascii=False).encode()
        except Exception:  # a form is no reason not to host the method
            return {}
        return shape

    def input(self, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Message:
        """Returns the fields of a message for the arguments of a call."""
        p, given = self._parameter, (*args, *kwargs.values())
        if p and len(given) == 1 and (args or p.name in kwargs):
            return {"input": at("input", self.parameter_codec.encode, given[0])}
        if given or p and p.default is p.empty:
            raise TypeError(f"{self.name} takes {f'one argument, {p.name}' if p else 'no argument'}")
        return {}

    def invoke(self, actor: object, arguments: tuple[Any, ...]) -> Any:
        return self.function(*arguments) if self.is_workflow else self.function(actor, *arguments)

    def arguments(self, run: Message) -> tuple[Any, ...]:
        p = self._parameter
        if p is None:
            return ()
        error, name = _error_of(run["error"]) if "error" in run else None, run.get("name", "")
        if "answers" in run:
            return (self._answers([restored(one) for one in run["answers"]]),)
        if "deferred" in run or (error and not self._plain):
            return (Answer[Any](error=error, name=name),)
        if error:
            raise error
        if "input" not in run and p.default is not p.empty:
            return ()
        value = at("input", self.parameter_codec.decode, run.get("input"))
        return (Answer(value, name=name) if "answer" in run and not self._plain else value,)

    def _answers(self, answers: list[Message]) -> Any:
        if not self._takes_many:
            raise PawlError("bad_payload", f"{self.name} continues after a wait for many, so it must take a list")
        if not self._plain:
            return [decode_answer(self.parameter_codec, one) for one in answers]
        for one in answers:
            if "error" in one:
                raise _error_of(one["error"])
        return at("the answers", self.parameter_codec.decode, [one.get("value") for one in answers])


def decode_answer(kind: Codec, one: Message) -> Answer[Any]:
    """Decodes one of many answers. One that does not fit must not hide the others."""
    if "error" in one:
        return Answer[Any](error=_error_of(one["error"]), name=one["name"])
    try:
        return Answer(at("the answer", kind.decode, one.get("value")), name=one["name"])
    except Mismatch as e:
        return Answer[Any](error=PawlError("bad_payload", str(e)), name=one["name"])


method_of = functools.cache(Method)
