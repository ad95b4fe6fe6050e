"""The code that the tests of this folder host."""

import pawl


class Till(pawl.Actor):
    count: int = 0

    def add(self) -> int:
        self.count += 1
        return self.count

    @pawl.read_only
    def read(self) -> int:
        return self.count


@pawl.workflow
async def invoice() -> str:
    try:
        return await pawl.receive("paid", str, within="30d")
    except pawl.Expired:
        return "overdue"
