"""A release for TestRetriesFollowARollBack, whose action always fails in v2; canary.mjs has the same."""

import os

import pawl

VERSION = os.environ["PAWL_APP_VERSION"]


def pay(caller: str, key: str) -> str:
    print(f"{caller} pays", flush=True)
    if VERSION == "v2":
        raise pawl.Retry(OSError("wrong address"), after=0.1)
    return VERSION


class Till(pawl.Actor):
    def pay(self) -> str:
        return pawl.act_on(self, "pay", pay, "method")


@pawl.workflow
async def canary(caller: str) -> str:
    return await pawl.act_on("pay", pay, caller)


pawl.serve(Till, canary)
pawl.schedule("yearly", f"0 {VERSION[1]} 1 1 *", canary.ref("report"), "schedule")
print("hosting", flush=True)
pawl.wait()
