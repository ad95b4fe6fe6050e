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
        """Lists up to 10,000 runs, the last changed first: `order.runs(labels={"customer": "ann"}, at="ship")`.

        Status may have several words with commas between them. With an id, only that run is read. `since` selects the
        runs that were created, ended or parked then or later, and `until` those created before then. With `by` both
        bound only that time, so that adjacent ranges have no run in common.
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
        """Is `runs` for an event loop."""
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
        """Returns one page of `runs`: `order.page(labels={"customer": "ann"}, limit=20, cursor=last_page.next)`.

        With `values` it has the inputs, results and errors too. A page ends early after 4 MiB. A run that changes
        between two pages moves to the first page. A malformed cursor raises `bad_payload`.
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
        """Is `page` for an event loop."""
        selected = filter_of(
            self.name, labels, limit, id=id, status=status, at=at, release=release, since=since, until=until, by=by
        )
        return tracked("apage", page_of(self._function, selected, cursor, values))

    def steps(self, id: str) -> list[StepInfo]:
        """Returns the steps of a run in the order of their beginnings. Raises `not_found` if there is no such run."""
        return block(self.asteps(id), f"await {self.name}.asteps(id)")

    def asteps(self, id: str) -> Work[list[StepInfo]]:
        """Is `steps` for an event loop."""
        return steps_of(self.name, id)
