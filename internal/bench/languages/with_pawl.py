import asyncio
import sys

import pawl
from load import measure


class Plain(pawl.Actor):
    count: int = 0

    def add(self, n: int) -> int:
        self.count += n
        return self.count


class Async(pawl.Actor):
    count: int = 0

    async def add(self, n: int) -> int:
        self.count += n
        return self.count


async def main(counter):
    pawl.serve(counter)
    await measure(lambda id: counter.ref(id).add(1), threads=counter is Plain)


asyncio.run(main(Plain if sys.argv[1:] == ["plain"] else Async))
