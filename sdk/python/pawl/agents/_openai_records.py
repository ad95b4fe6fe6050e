"""The recorded forms of the answers and the events of a model of the OpenAI Agents SDK.

A record has named fields only, since the framework also keeps its own state in these objects.
"""

from collections.abc import Sequence
from typing import Any

from agents import Model, ModelResponse
from agents.items import TResponseStreamEvent
from agents.usage import Usage, _mark_request_completed_without_usage, deserialize_usage, serialize_usage
from openai._models import construct_type
from openai.types.responses import Response

Record = dict[str, Any]

_DETAILS = "response_id", "request_id", "raw_usage"
_DECISIONS = "end_turn", "checkpoint_reason"  # by which a model continues or pauses its run; version 0.28 has none
_DECIDED = "pawl decisions"  # in the record of an event


def _json_of(item: Any) -> Any:
    return item.model_dump(mode="json", by_alias=True, exclude_unset=True, warnings=False)


def _fields(of: object, names: Sequence[str]) -> Record:
    return {name: value for name in names if (value := getattr(of, name, None)) is not None}


def _decisions_in(event: object) -> Record:
    return _fields(getattr(event, "_agents_control", None), _DECISIONS)


def ends_answer(event: Any) -> bool:
    return event.type == "response.completed" or "checkpoint_reason" in _decisions_in(event)


def recorded_answer(response: ModelResponse) -> Record:
    # `output` lacks the provider's updates of the configuration, which belong to the history.
    items = response._ordered_output() if hasattr(response, "_ordered_output") else response.output
    record = {"output": [_json_of(item) for item in items], "usage": serialize_usage(response.usage)}
    return record | _fields(response, _DETAILS + _DECISIONS)


def recorded_stream(end: Any, items: Sequence[object]) -> Record:
    """Is `recorded_answer` for the event that ends an answer. Some servers send the items only in events of their own."""
    response = end.response
    usage = deserialize_usage({**(response.usage.model_dump() if response.usage else {}), "requests": 1})
    return {
        "output": [_json_of(item) for item in response.output or items],
        "usage": serialize_usage(usage),
        "response_id": response.id,
        "request_id": getattr(response, "_request_id", None),
    } | _decisions_in(end)


def restored_answer(record: Record) -> ModelResponse:
    """Builds the items as the client does, without validation: servers send fields and values that it does not know."""
    output = Response.model_construct(output=record["output"]).output
    if hasattr(ModelResponse, "_from_provider_output"):
        response = ModelResponse._from_provider_output(
            output=output, usage=Usage(), response_id=None, restored_program_output=True
        )
    else:
        response = ModelResponse([], Usage(), None)
        response.output = output
    response.usage = deserialize_usage(record["usage"])
    for name in _DETAILS + _DECISIONS:
        setattr(response, name, record.get(name))
    return response


def recorded_event(event: object) -> Record:
    record: Record = _json_of(event)
    record.pop(_DECIDED, None)  # a server cannot decide
    return record | {_DECIDED: decisions} if (decisions := _decisions_in(event)) else record


def restored_event(record: Record) -> Any:
    members = {name: value for name, value in record.items() if name != _DECIDED}
    event: Any = construct_type(type_=TResponseStreamEvent, value=members)
    if _DECIDED in record:
        event = Model.with_turn_decision(event, **record[_DECIDED])
    if ends_answer(event) and not event.response.usage:
        _mark_request_completed_without_usage(event.response)
    return event
