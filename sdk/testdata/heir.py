"""The continuations of the archive in continuations. heir.mjs and Heir.java have the same."""

import pawl


def text_of(answer: pawl.Answer[str]) -> str:
    return answer.error.code if answer.error else answer.value


class Desk(pawl.Actor):
    def heard(self, news: pawl.Answer[str]) -> str:
        if text_of(news) == "again" and pawl.current().attempt == 1:
            raise pawl.Retry("busy")
        return text_of(news)

    def plain(self, news: str) -> str:
        return news

    def won(self, first: pawl.Answer[str]) -> str:
        return f"{first.name}={text_of(first)}"

    def gathered(self, answers: list[pawl.Answer[str]]) -> str:
        return " ".join(map(self.won, answers))


pawl.serve(Desk)
print("hosting", flush=True)
pawl.wait()
