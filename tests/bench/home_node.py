"""The node of `./dev bench home`, and what it and its commands use."""
import contextlib
import os
import pathlib
import re
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from node_bench import peak_memory
from support.harness import WEIR, check, check_no_invariant_violated
from support.model.timeline import EPOCH_SECONDS, HOUR, get_unchecked, is_idle
from support.polling import eventually_strict
from support.values import MIB
from support.warm.large_files import NAME, LargeFiles

POLL_SECONDS = 0.25  # the node's answers count as its CPU time
LOGGED_ALERT = re.compile(r"^\S+ (?:error |warn\w* (?:Content \S+ \S+ is lost|Data is at risk|Deal \S+ of piece)).*", re.MULTILINE)


class Usage(NamedTuple):
    cpu: float = 0
    wall: float = 0
    memory: int = 0


def run_measured(words: list[object], typed: str = "", **environment: str) -> tuple[Usage, str]:
    """Runs a command that must succeed, and returns its output too. Linux reports no less memory than this process had at its peak."""
    began = time.monotonic()
    with tempfile.TemporaryFile("w+") as output, tempfile.TemporaryFile("w+") as errors:
        child = subprocess.Popen([str(word) for word in words], stdin=subprocess.PIPE, stdout=output, stderr=errors, text=True,
                                 env=dict(os.environ, **environment))
        with child.stdin as keyboard:
            keyboard.write(typed)
        _, status, used = os.wait4(child.pid, 0)
        child.returncode = os.waitstatus_to_exitcode(status)
        output.seek(0)
        errors.seek(0)
        check(child.returncode == 0, f"{' '.join(child.args)} ended with {child.returncode}: {errors.read()[-3000:]}")
        return Usage(used.ru_utime + used.ru_stime, time.monotonic() - began, used.ru_maxrss * 1024), output.read()


class HomeNode(LargeFiles):
    """While the node works, the chain has its real pace. Only the time in which the node would wait is skipped."""

    commands: list[Usage]
    last_epoch_at = 0.0
    given_source: pathlib.Path | None = None

    @property
    def source(self) -> pathlib.Path:
        return self.given_source or super().source

    def wait_for(self, probe: Callable[[], Any], what: str) -> Any:
        def step() -> Any:
            check(self.node.is_running(), f"the node ended: {self.node.tail()}")
            if time.monotonic() > self.last_epoch_at + EPOCH_SECONDS:
                self.head = self.cluster.control.post("/devnet/advance", {"epochs": 1})["head"]
                self.last_epoch_at = time.monotonic()
            return probe()
        return eventually_strict(step, what, interval=POLL_SECONDS)

    def await_idle(self) -> None:
        def are_idle() -> bool:
            time.sleep(0.02)
            return is_idle(self.node) and is_idle(self.cluster.devnet)
        self.wait_for(lambda: are_idle() and get_unchecked(self.api, "/api/v1/node")["epoch"] >= self.head and are_idle() and are_idle(),
                      "the node to be idle")

    def command(self, *words: object, typed: str = "") -> str:
        usage, output = run_measured([WEIR, *words], typed, WEIR_API=self.api.base)
        self.commands.append(usage)
        return output

    def back_up(self) -> None:
        """The node's clock does not follow the devnet's, so repeating the command stands for the daily timer."""
        def last_run() -> Any:
            return next((job["lastRun"] for job in get_unchecked(self.api, "/api/v1/queue/jobs")["items"] if job["name"] == NAME), None)
        previous = last_run()
        self.command("backup", self.source, NAME)
        run = self.wait_for(lambda: (found := last_run()) != previous and found["state"] != "running" and found, "the run")
        check(run["state"] == "done", f"the backup has failed: {run}")

    def offload_all(self) -> None:
        """A part of the catalog that has a piece of its own stays."""
        def are_gone() -> bool:
            carriers = self.api.get("/api/v1/catalog")["pieces"]
            return not any(piece["local"] and piece["contents"] > (piece["cid"] in carriers)
                           for piece in self.api.everything("/api/v1/pieces"))
        self.command("offload", NAME)
        self.pass_until(are_gone, "the piece files to go", HOUR)

    def cpu_time(self) -> float:
        return time.clock_gettime(~self.node.child.pid << 3 | 2) if self.node.is_running() else 0  # as clock_getcpuclockid(3)

    @contextlib.contextmanager
    def measured(self, figures: dict[str, float]) -> Iterator[None]:
        """Adds what the node and the commands use until the node is idle. A node that is not running must be started meanwhile."""
        if self.node.is_running():
            self.await_idle()
            pathlib.Path(f"/proc/{self.node.child.pid}/clear_refs").write_text("5")  # resets the peak
        self.commands = []
        cpu, began, sent, served = self.cpu_time(), time.monotonic(), self.sent(), self.traffic("bytesServed")
        yield
        self.await_idle()
        commands = sum(usage.cpu for usage in self.commands)
        figures |= {"CPU s": self.cpu_time() - cpu + commands, "commands' CPU s": commands, "wall s": time.monotonic() - began,
                    "node's peak MiB": peak_memory(self.node.child.pid) / MIB,
                    "commands' peak MiB": max(usage.memory for usage in self.commands) / MIB,
                    "sent for each copy MiB": (self.sent() - sent) / MIB, "served MiB": (self.traffic("bytesServed") - served) / MIB}

    def check_no_alert(self) -> None:
        check_no_invariant_violated(self.cluster.folder)
        conditions = self.api.get("/api/v1/conditions")["items"]
        alerts = LOGGED_ALERT.findall(self.node.log.read_text(errors="replace"))
        check(not conditions and not alerts, f"the node needs attention: {conditions[:3]} {alerts[:3]}")
