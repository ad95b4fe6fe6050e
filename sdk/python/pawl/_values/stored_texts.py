"""The texts that the record of a run holds as waivers, and that a replay builds again and compares.

A changed text would park the runs that have the former one, so each stays byte for byte. To reword a message, keep
its text here, and pass that to `Run.complain` as `cause`.
"""

import json
from typing import Any


def result_of_call() -> str:
    return "the result"


def result_of_action(action: str) -> str:
    return f'the result of the action "{action}"'


def lost_field(name: str) -> str:
    return f"member {name}"


def missing_class(name: str) -> str:
    return f"class {name}"


def narrow_failures(since: int | str) -> str:
    return f"only declared errors are failures since {since}"


def field_with_default(name: str, plain: Any) -> str:
    return f"default {name} {json.dumps(plain, sort_keys=True, default=str)}"


def question_as_condition(run: str) -> str:
    return (
        f"{run} tests a question, which is true whatever its answer: "
        "test its answer, from receive, wait or aresult, or write `is not None`"
    )


def thread_without_context(run: str, what: str) -> str:
    return (
        f"{run} uses {what} in a thread without its context, where each replay repeats it: "
        "write pool.submit(contextvars.copy_context().run, job), or put the job's code in `with outside()`"
    )


def change_in_action(action: str, actor_type: str, field: str) -> str:
    return (
        f'the action "{action}" changes {actor_type}.{field}, but an action is skipped once its result is recorded, '
        "so a retry of the method would lose the change: "
        "return the value from the action, and assign it after act returns"
    )


def changed_copy(map_name: str, key: object) -> str:
    return (
        f"{map_name}[{key!r}] is a copy, because a Map returns copies, so your change to it is not recorded: "
        "assign it to the Map again. For a temporary change, use a deepcopy"
    )


def step_in_atomic(run: str) -> str:
    return (
        f"{run} has an action or a wait inside atomic(). A crash or a long wait would roll the block back, "
        "and leave its steps recorded: move the statements into transact, and the steps out of the block"
    )


def answers_of_another_agent(name: str) -> str:
    return (
        f'one of the runs of agents with the name "{name}" has got the answers of another: '
        "put the added run under patched"
    )


def agent_in_plain_tool(run: str) -> str:
    return f"{run} runs an agent in a plain tool, which each replay repeats: give that agent an adapter of its own"


def agent_in_callback(run: str) -> str:
    return f"{run} runs an agent in a callback that each replay repeats: give that agent an adapter of its own"


def context_too_large(context_type: str, most_values: int) -> str:
    return f"a {context_type} has over {most_values} values, so a replay may lack an agent's changes"


def context_without_data(value_type: str, context_type: str) -> str:
    return (
        f"an agent has stored a {value_type} in a {context_type}. "
        "The value is too large or is not data, so a replay lacks that step's changes"
    )


def callback_changes_argument(name: str) -> str:
    return _repeated_callback(name, "changes an argument")


def callback_returns_no_data(name: str, result_type: str) -> str:
    return _repeated_callback(name, f"returns a {result_type}, which cannot be recorded")


def _repeated_callback(name: str, reason: str) -> str:
    return f"each replay repeats the callback {name}, since it {reason}: move its effect to another callback"
