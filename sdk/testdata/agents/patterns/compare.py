"""Holds the table of patterns in docs/reference/agents.md: python -m patterns.compare FRAMEWORK [PART OF A NAME].

Each pattern runs without Pawl, in a workflow that replays at its end, and in a workflow and a method that replay before each step.
It is the same if it has the same result and effects and sends the same requests to the model, each effect with its own key.
"""

import json
import os
import re
import subprocess
import sys
from collections import Counter
from pathlib import Path

from patterns.model import Model
from scripted_model import environment

HERE = Path(__file__).resolve().parent
FRAMEWORKS = {
    "pydantic_ai": (1, [sys.executable, "-m", "patterns.pydantic_patterns"]),
    "openai_agents": (2, [sys.executable, "-m", "patterns.openai_patterns"]),
    "vercel_ai": (3, ["node", "patterns/vercel_patterns.mjs"]),
}


def promises(column):
    guide = (HERE / "../../../../docs/reference/agents.md").read_text()
    lines = re.search(r"\| pattern \|.*\n.*\n((?:\|.*\n)+)", guide)[1].splitlines()
    rows = [[cell.strip() for cell in line.split("|")[1:]] for line in lines]
    return {row[0]: row[column] for row in rows if row[column]}


def differences(name, plain, way, durable):
    if durable["attempts"] < (3 if "each step" in way else 2):
        yield f"only {durable['attempts']} attempts"
    if durable["results"] != plain["results"] * 2 or plain["results"][0].startswith("raised"):
        yield f"the results are {durable['results']}, and without Pawl {plain['results']}"
    effects = [tuple(effect) for effect in durable["effects"]]
    # A replay in the middle of a tool starts that tool again, with its key.
    effects = [e for i, e in enumerate(effects) if e[0] != "before the sub-agent" or e not in effects[:i]]
    if sorted(e[0] for e in effects) != sorted(e[0] for e in plain["effects"]):
        yield f"the effects are {effects}, and without Pawl {plain['effects']}"
    if len({key for _, key in effects}) < len(effects):
        yield f"effects share a key: {effects}"
    sent, wanted = Counter(durable["requests"]), Counter(plain["requests"])
    if set(sent) != set(wanted) if name == "a model that stays down" else sent != wanted:  # Pawl makes more tries
        yield f"the model got {list(sent - wanted)[:1]} in place of {list(wanted - sent)[:1]}"


def faults(name, promise, seen):
    if promise != "same":
        advice = promise.removeprefix("reported: ").replace("`", "")
        method = seen.get("method, each step", {})
        if advice not in str(seen.get("error") or method["results"][0]):
            yield f"no error says {advice!r}: {seen.get('error') or method['results']}"
    elif "error" in seen or not seen:
        yield seen.get("error", "it has not run")[:2000]
    else:
        plain = seen.pop("without Pawl")
        yield from (f"{way}: {text}" for way in seen for text in differences(name, plain, way, seen[way]))


def main(framework, part=""):
    column, command = FRAMEWORKS[framework]
    table = promises(column)
    names = [name for name in table if re.search(part, name)]
    # A report may end its exploration, so such a pattern has its own.
    groups = [[name for name in names if table[name] == "same"], *([name] for name in names if table[name] != "same")]
    env = os.environ | environment(Model())
    seen = json.loads(subprocess.check_output([*command, json.dumps(groups)], cwd=HERE.parent, env=env))
    found = [f"the guide lacks the pattern {name}" for name in seen if name not in table]
    found += [f"{name}: {fault}" for name in names for fault in faults(name, table[name], seen[name])]
    sys.exit("\n".join(found) or print(f"{len(groups[0])} of {len(names)} patterns are the same"))


if __name__ == "__main__":
    main(*sys.argv[1:])
