"""A program for the release a6e1fcd9, which upgrade.py runs with that release and then with this checkout."""

import asyncio
import json
import os
import sys
import threading
import urllib.request

import agents
import pawl
import pydantic_ai
from pawl.agents import tool_key
from pawl.agents.openai_agents import DurableRunner
from pawl.agents.pydantic_ai import Durable
from pydantic_ai.capabilities import Hooks

agents.set_default_openai_api("chat_completions")
waiting = threading.Semaphore(0)


async def post(tool, key):
    body = json.dumps({"tool": tool, "key": key}).encode()
    return await asyncio.to_thread(lambda: json.load(urllib.request.urlopen(os.environ["SHOP"], body)))


async def check(order: int) -> str:
    raise pydantic_ai.ModelRetry(await post("check", tool_key()))


async def refund(order: int) -> str:
    return await post("refund", tool_key())


async def pay(order: int) -> str:
    return await post("pay", tool_key())


async def greet(*_):
    await pawl.act("greet", lambda key: post("greet", key))


class Greeting(agents.RunHooks):
    on_agent_start = greet


async def with_pydantic_ai(prompt, tools, durable):
    capabilities = [Hooks(before_run=greet), Durable(plain_tools=["greet"])] if durable else []
    return (await pydantic_ai.Agent("openai-chat:a", tools=tools).run(prompt, capabilities=capabilities)).output


async def with_openai(prompt, tools, durable):
    agent = agents.Agent("shop", model="b", tools=list(map(agents.function_tool, tools)))
    runner = DurableRunner(plain_tools=["on_agent_start"])
    work = runner.run(agent, prompt, hooks=Greeting()) if durable else agents.Runner.run(agent, prompt)
    return (await work).final_output


@pawl.workflow
async def support(case: str) -> str:
    framework, tool = case.split()
    run = with_openai if framework == "openai" else with_pydantic_ai

    async def ask(order: int) -> str:
        return await run(f"{tool} | say Paid.", [refund, pay], False)

    await run(f"refund | say {tool}", [refund], True)
    result = await run(f"check | ask | say Done. | {tool}", [check, ask], True)
    question = await pawl.ask("go", bool)
    waiting.release()
    await question.aresult()
    return result


pawl.serve(support)
for case in "pydantic refund", "openai refund", "pydantic pay", "openai pay":
    started = pawl.start(support.ref(case), case)
    if sys.argv[1] == "end":
        pawl.offer(support.ref(case), "go", True)
        print(started.result())
    elif "refund" in case:
        waiting.acquire()
if sys.argv[1] == "begin":
    pawl.wait()
