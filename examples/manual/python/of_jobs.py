"""The snippets for jobs, which run on a real engine."""

from datetime import UTC, datetime, timedelta

import pawl
from of_workflows import trial


@pawl.workflow
async def invoice() -> bool:
    return await pawl.receive("paid", bool)


def job() -> None:
    # snippet: job
    pawl.start(trial.ref("bo"), "bo@example.org")  # a client needs no serve
    pawl.close()
    # end of snippet


# snippet: every-run
def reconcile(since: datetime, until: datetime, limit: int) -> None:
    page = invoice.page(since=since, until=until, by="created", limit=limit)
    if page.next:
        middle = since + (until - since) / 2
        reconcile(since, middle, limit)
        reconcile(middle, until, limit)
        return
    for run in page.runs:
        compare_with_books(run.id, run.status)
    # end of snippet


compared: list[str] = []


def compare_with_books(id: str, status: str) -> None:
    """Ends the oldest open run, which so moves to the first page."""
    oldest = invoice.ref(str(len(compared)))
    compared.append(id)
    pawl.offer(oldest, "paid", True)
    pawl.attach(oldest).result()


def main() -> None:
    print("# job")
    pawl.close()  # the earlier scenes host the trial
    job()
    for run in trial.runs(id="bo"):
        print(run.id, run.status)

    print("# every-run")
    pawl.serve(invoice)
    second = timedelta(seconds=1)
    since = datetime.now(UTC) - second
    for id in range(60):
        pawl.start(invoice.ref(str(id)))
    reconcile(since, datetime.now(UTC) + second, 20)
    print(len(compared), "comparisons of", len(set(compared)), "runs")
