"""The snippets about the log of a run."""

import pawl
from stand_ins import stream_model


# snippet: summary
@pawl.workflow
def summary(notes: str) -> None:
    pawl.append(pawl.act_on("summarize", summarize, notes, pawl.READ_STEP))


def summarize(notes: str) -> str:
    return stream_model(notes, pawl.preview)
    # end of snippet


def follow_summary() -> None:
    def show(update: pawl.Update[str]) -> None:
        print(update.value)

    cursor = ""
    summary.ref("17")("notes")
    # snippet: follow-run
    for update in pawl.follow(summary.ref("17"), cursor, of=str):  # ends with the run
        show(update)
    # end of snippet
