"""The snippet of the guide to large values."""

from uuid import uuid4

import pawl
from pawl.testing import advance
from stand_ins import play


# snippet: document
class Document(pawl.Actor):
    current: str = ""  # the name of an object
    reserved: pawl.Map[str, bool]  # the uploads that may still be committed

    def reserve(self) -> str:
        name = str(uuid4())
        self.reserved[name] = True
        pawl.later("2h", self.expire, name)
        return name

    def commit(self, name: str) -> None:
        if name not in self.reserved:
            raise pawl.Failure("the upload has expired")
        del self.reserved[name]
        if self.current:
            pawl.later("2h", discard.ref(self.current), self.current)
        self.current = name

    def expire(self, name: str) -> None:
        if name in self.reserved:
            del self.reserved[name]
            pawl.tell(discard.ref(name), name)


@pawl.workflow
async def discard(name: str) -> None:
    await pawl.act_on("remove", remove_object, name)


# end of snippet

bucket: dict[str, str] = {}


async def remove_object(name: str, key: str) -> None:
    print("remove", bucket.pop(name))


def main() -> None:
    @play("documents", Document, discard)
    def _() -> None:
        film = Document.ref("film")

        def upload(content: str) -> str:
            name = film.reserve()
            bucket[name] = content
            return name

        film.commit(upload("draft"))
        film.commit(final := upload("final"))
        advance("3h")
        upload("abandoned")
        advance("3h")
        print(bucket[final])
