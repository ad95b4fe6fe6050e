import asyncio
import os

import hypercorn.asyncio
import kar
from fastapi import FastAPI
from load import measure

# The client prepares TLS for each request, although it does not use TLS. Without certificates this is fast.
os.environ.update(SSL_CERT_FILE="", SSL_CERT_DIR=os.devnull)


class Counter(kar.KarActor):
    count = 0  # it stays in memory during the benchmark

    async def add(self, n):
        self.count += n
        await kar.actor_state_set(self, "count", self.count)
        return self.count


async def main():
    config = hypercorn.Config()
    config.bind = [f"127.0.0.1:{os.environ['KAR_APP_PORT']}"]
    server = hypercorn.asyncio.serve(kar.actor_runtime([Counter], FastAPI()), config, shutdown_trigger=asyncio.Future)
    await asyncio.gather(server, measure(lambda id: kar.actor_call(kar.actor_proxy("Counter", int(id)), "add", 1)))


asyncio.run(main())
