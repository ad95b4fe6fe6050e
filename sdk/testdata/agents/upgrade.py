"""Continues the runs that the adapters of a release have begun: python upgrade.py RELEASED_SOURCE RELEASED_COMMAND ITS_PACKAGES.

One run of each framework waits on disk after its agent has ended. The process dies while the other is in a sub-agent's tool.
"""

import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from patterns.model import Model
from scripted_model import PATIENCE, environment

HERE = Path(__file__).resolve().parent
source, command = map(Path, sys.argv[1:3])


def released_project(project):
    """Lets Node find the released package in a directory."""
    package, tools = project / "node_modules/pawl", HERE / "../../typescript/node_modules"
    shutil.copytree(source / "sdk/typescript", package, ignore=shutil.ignore_patterns("node_modules"))
    (package / "node_modules").symlink_to(tools)
    subprocess.run([tools / ".bin/tsc", "--noCheck"], cwd=package, check=True)
    for name in "ai", "@ai-sdk", "zod":
        (project / "node_modules" / name).symlink_to(HERE / "node_modules" / name)
    for name in "upgrade_worker.mjs", "upgrade_worker.py":
        shutil.copy(HERE / name, project)


def upgrade(project, worker, frameworks):
    server = Model()
    server.play(pay=["hold"] * frameworks)
    env = (
        os.environ
        | environment(server)
        | {"PAWL_ENGINE": str(project / f"data{frameworks}"), "SHOP": server.url + "/tool"}
    )
    released = {"PAWL_BIN": str(command), "PYTHONPATH": f"{source}/sdk/python{os.pathsep}{sys.argv[3]}"}
    with subprocess.Popen([*worker, "begin"], cwd=project, env=env | released, stderr=subprocess.PIPE) as old:
        try:
            for _ in range(frameworks):
                server.held.get(timeout=PATIENCE)
        finally:
            old.kill()
            sys.stderr.buffer.write(old.stderr.read())  # the engine closes the pipe as it ends
    calls, requests = set(server.tool_calls), set(server.requests)
    server.play()
    results = subprocess.check_output([*worker, "end"], cwd=HERE, env=env, text=True, timeout=PATIENCE)
    assert results.split() == ["Done."] * 2 * frameworks, results
    assert sorted(server.tool_calls) == sorted(call for call in calls if call[0] == "pay"), (server.tool_calls, calls)
    repeated = [request for request in server.requests if request in requests and "pay | say" not in request]
    assert not repeated, repeated


with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as directory:
    released_project(Path(directory))
    upgrade(Path(directory), ["node", "upgrade_worker.mjs"], 1)
    upgrade(Path(directory), [sys.executable, "upgrade_worker.py"], 2)
