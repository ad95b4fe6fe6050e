"""The methods with which a workflow lists its runs, and reads their steps."""

from collections.abc import Callable, Mapping
from datetime import datetime
from typing import Any, Literal

from .._running.waiting import Work, block, tracked
from .run_pages import RunPage, page_of
from .runs import RunInfo, StepInfo, filter_of, runs_of, steps_of


class RunQueries:
    """A part of `Workflow`."""

    name: str
    _function: Callable[..., Any]

    def runs(
        self,
        *,
        id: str | None = None,
        status: str | None = None,
        labels: Mapping[str, str] | None = None,
        at: str | None = None,
        release: str | None = None,
        since: datetime | None = None,
        until: datetime | None = None,
        by: Literal["created", "ended"] | None = None,
        limit: int = 100,
    ) -> list[RunInfo]:
        """Lists runs of this workflow, most recently changed first.

        For example: `order.runs(labels={"customer": "ann"}, at="ship")`.

        In async code, use `aruns`. For paging, or for inputs and results, use `page`.

        - id: reads only this run.
        - status: one status, or several with commas between them, such as "parked,failed".
        - labels: selects the runs that have these labels. See `set_label`.
        - at: selects the runs that are at the step with this name.
        - release: selects the runs that this version of your application started, or continued with a tail call.
        - since: selects the runs that were created, ended or parked at this time or later.
        - until: selects the runs that were created before this time.
        - by: makes both `since` and `until` refer only to this time, so that adjacent ranges have no run in common.
        - limit: the most runs to return, up to 10,000.
        """
        selected = filter_of(
            self.name, labels, limit, id=id, status=status, at=at, release=release, since=since, until=until, by=by
        )
        return block(runs_of(selected), f"await {self.name}.aruns(...)")

    def aruns(
        self,
        *,
        id: str | None = None,
        status: str | None = None,
        labels: Mapping[str, str] | None = None,
        at: str | None = None,
        release: str | None = None,
        since: datetime | None = None,
        until: datetime | None = None,
        by: Literal["created", "ended"] | None = None,
        limit: int = 100,
    ) -> Work[list[RunInfo]]:
        """The async form of `runs`: lists runs of this workflow."""
        selected = filter_of(
            self.name, labels, limit, id=id, status=status, at=at, release=release, since=since, until=until, by=by
        )
        return runs_of(selected)

    def page(
        self,
        *,
        id: str | None = None,
        status: str | None = None,
        labels: Mapping[str, str] | None = None,
        at: str | None = None,
        release: str | None = None,
        since: datetime | None = None,
        until: datetime | None = None,
        by: Literal["created", "ended"] | None = None,
        limit: int = 100,
        cursor: str | None = None,
        values: bool = False,
    ) -> RunPage:
        """Returns one page of runs, with the filters of `runs`: `order.page(limit=20, cursor=last_page.next)`.

        With `values=True`, each run also has its input, result and error. A page ends early after 4 MiB. A run that
        changes while you are paging moves to the first page. A malformed cursor raises the error `bad_payload`.
        """
        selected = filter_of(
            self.name, labels, limit, id=id, status=status, at=at, release=release, since=since, until=until, by=by
        )
        return block(page_of(self._function, selected, cursor, values), f"await {self.name}.apage(...)")

    def apage(
        self,
        *,
        id: str | None = None,
        status: str | None = None,
        labels: Mapping[str, str] | None = None,
        at: str | None = None,
        release: str | None = None,
        since: datetime | None = None,
        until: datetime | None = None,
        by: Literal["created", "ended"] | None = None,
        limit: int = 100,
        cursor: str | None = None,
        values: bool = False,
    ) -> Work[RunPage]:
        """The async form of `page`: returns one page of runs."""
        selected = filter_of(
            self.name, labels, limit, id=id, status=status, at=at, release=release, since=since, until=until, by=by
        )
        return tracked("apage", page_of(self._function, selected, cursor, values))

    def steps(self, id: str) -> list[StepInfo]:
        """Returns the steps of a run, in the order in which they started.

        Raises `not_found` if there is no such run.
        """
        return block(self.asteps(id), f"await {self.name}.asteps(id)")

    def asteps(self, id: str) -> Work[list[StepInfo]]:
        """The async form of `steps`: returns the steps of a run."""
        return steps_of(self.name, id)
