#!/usr/bin/env python3
"""The remote API driven from Python (pycapnp), which nobody here wrote: the
lines of docs/remote-clients.md as they stand there, and a watch of jobs that
survives a restart of the node. Skipped with exit status 77 where the package cannot be had.
"""
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "e2e"))
from document import lines_of
from support.harness import ROOT, run_tests
from packages import python_with
from programs import operates, resumes, stored_and_done

PYCAPNP = "pycapnp==2.3.0"


def the_documents_python_stores_and_watches_the_job(folder):
    python = python_with(PYCAPNP)
    program = folder / "store.py"
    program.write_text(lines_of("python"))
    stored_and_done(folder, lambda socket, token, file: [
        python, program, ROOT / "messages/rpc/weir.capnp", socket, token, file])


def a_python_watch_goes_on_after_a_restart(folder):
    python = python_with(PYCAPNP)
    program = ROOT / "tests/interop/clients/resume.py"
    resumes(folder, lambda socket, token: [python, program, ROOT / "messages/rpc/weir.capnp", socket, token])


def a_python_program_operates_the_node(folder):
    python = python_with(PYCAPNP)
    program = ROOT / "tests/interop/clients/operate.py"
    operates(folder, lambda socket, file: [python, program, ROOT / "messages/rpc/weir.capnp", socket, file])


run_tests([the_documents_python_stores_and_watches_the_job, a_python_watch_goes_on_after_a_restart,
           a_python_program_operates_the_node])
