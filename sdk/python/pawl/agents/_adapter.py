"""Decides where the steps of a run are recorded: in the method, or in the step around the run."""

from dataclasses import dataclass, field

from .._calls.actor import Actor
from .._running.context import context, leave_action, running, within
from .._running.guard import context_of
from .._values import stored_texts
from ._actions import AgentActions, digest_of, in_plain_code
from ._identity import Identity
from ._lanes import Lane, namesakes_in
from ._options import Options
from ._steps import Step, running_step


@dataclass
class Adapter(Options):
    _lanes: list[Lane] = field(default_factory=list[Lane])

    def __post_init__(self) -> None:
        run = context.get().run
        if not (isinstance(self.actor, Actor) or (self.actor is None and run and (run.is_workflow or running_step()))):
            raise TypeError(
                "the first argument must be the actor whose method runs the agent: pass self. Only a workflow needs none"
            )
        if isinstance(self.plain_tools, str):
            raise TypeError(f"plain_tools must be a list of names: write plain_tools=[{self.plain_tools!r}]")
        if isinstance(self.at_most_once, str):
            raise TypeError(f"at_most_once must be a list of names: write at_most_once=[{self.at_most_once!r}]")
        for tool in sorted(set(self.at_most_once) & set(self.plain_tools)):
            raise TypeError(f"the plain tool {tool} is no action: give AT_MOST_ONCE to the action inside it")
        self.tool_names.add(may_grow=bool(self.plain_tools))  # a plain tool may run another agent with this adapter

    def begin(self, prompt: str, identity: Identity) -> AgentActions:
        """Begins a run for which the application has named this adapter. The caller must end the run."""
        leave_action()
        if (step := running_step()) and (context.get().action or not step.journal.may_leave):
            return AgentActions.inside(self, step, prompt)
        with within(context_of(self.actor, "an agent", context.get()) if self.actor is not None else context.get()):
            run = running("an agent")
        namesakes = namesakes_in(run, self.name)
        if (outer := step.owner if step else in_plain_code.get()) and outer.adapter is self:
            return AgentActions(self, run, outer.lane, namesakes, prompt, identity)
        namesakes.begin()
        if not (lane := next((lane for lane in self._lanes if lane.is_free), None)):
            n = namesakes.lanes = namesakes.lanes + 1
            self._lanes.append(lane := Lane(self.name if n == 1 or run.is_workflow else f"{self.name}/run {n}", n))
            namesakes.unlisted.waiting[lane] = digest_of(prompt)
        return AgentActions(self, run, lane, namesakes, prompt, identity)


def enclosing_step() -> Step | None:
    """Returns the step that records an agent which begins here without an adapter."""
    step, c = running_step(), context.get()
    if not step and in_plain_code.get() and c.run and not c.action:
        c.run.complain("bad_method", stored_texts.agent_in_plain_tool(c.run.name))
    return step
