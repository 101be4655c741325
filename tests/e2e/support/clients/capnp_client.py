"""pycapnp. Importing this module restarts the program in an environment that has it, or skips the test."""
import asyncio
import importlib
import importlib.util
import os
import sys

from support.harness import DEADLINE, ROOT, Failure

sys.path.append(str(ROOT / "tests/interop"))
if not importlib.util.find_spec("capnp"):
    python = importlib.import_module("packages").python_with("pycapnp==2.3.0")
    os.execv(python, [python, *sys.argv])
capnp = importlib.import_module("capnp")


def finish(work):
    async def in_a_task():  # pycapnp aborts if its loop ends in the step that got an error
        await asyncio.wait_for(asyncio.create_task(work), DEADLINE)

    try:
        asyncio.run(capnp.run(in_a_task()))
    except capnp.KjException as problem:
        raise Failure(problem.description) from problem
