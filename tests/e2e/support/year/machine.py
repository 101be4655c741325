"""A home computer with the node of the guide to a home backup."""
import contextlib
import json
import pathlib
import socket
import subprocess
from collections.abc import Iterator, Sequence

from support.accounts.users import As
from support.harness import DEADLINE, WEIR, Api, Process, check
from support.model.timeline import HOUR, get_unchecked, is_idle
from support.node.set_up import FREE_PORTS, home_in
from support.polling import eventually
from support.values import Json
from support.year.files import NODE_FOLDER
from support.year.network import Network

MAX_STEP = 4 * HOUR


class Machine:
    """`launcher` is put before each command, to run it as another user."""

    def __init__(self, home: pathlib.Path, network: Network, launcher: Sequence[str] = ()) -> None:
        self.home, self.network, self.launcher = home, network, launcher
        self.node = Process("node", home / NODE_FOLDER, ["node"], home_in(home))
        self.node.arguments[:0] = launcher
        self.node.log = home.with_suffix(".log")
        self.api = Api("")
        self.started_ms = 0

    def run(self, *words: object, typed: str = "", **variables: str) -> Json:
        """Returns the last line of a command that must succeed."""
        done = subprocess.run([*self.launcher, WEIR, *map(str, words), "--json"], input=typed, capture_output=True, text=True,
                              env=home_in(self.home) | self.network.clock() | variables, cwd=self.home, timeout=DEADLINE,
                              check=False)
        check(done.returncode == 0, f"weir {' '.join(map(str, words))} ended with {done.returncode}: {done.stdout[-1500:]}{done.stderr}")
        return json.loads(done.stdout.splitlines()[-1]) if done.stdout else {}

    def init(self, *options: str) -> Json:
        """The guide's `keep-free` is left out, because its effect depends on the disk of the test's machine."""
        return self.run("init", "--network", "calibration", "--chain", self.network.rpc, "--yes", "--budget", "5USDFC", "--auto-deposit",
                        "--keep-free", "none", "--set", "private-providers=true", *FREE_PORTS, *options)

    def recover(self, words: str) -> Json:
        return self.run("recover", "--chain", self.network.rpc, "--private-providers", "--set", "heartbeat=none", "--set", "alert-url=none",
                        *FREE_PORTS, typed=words)

    def get(self, path: str) -> Json:
        return get_unchecked(self.api, f"/api/v1{path}")

    def boot(self) -> None:
        self.started_ms = self.network.seconds() * 1000
        check(self.node.start(**self.network.clock()).wait_ready(), f"the node ended: {self.node.tail()}")
        self.api = As(Api(self.node.addresses["api"]), (self.node.folder / "admin-token").read_text().strip())

    def start(self) -> None:
        self.boot()
        self.await_idle()

    @contextlib.contextmanager
    def without_network(self) -> Iterator[None]:
        """Starts and stops the node. Its endpoint is a port that takes no connections."""
        with socket.socket() as closed:
            closed.bind(("127.0.0.1", 0))
            self.node.arguments += ["--chain", f"http://127.0.0.1:{closed.getsockname()[1]}/rpc/v1"]
            self.boot()
            del self.node.arguments[-2:]
            yield
            self.stop()

    def stop(self) -> None:
        check(self.node.stop() == 0, f"the node did not stop cleanly: {self.node.tail()}")

    def await_idle(self) -> None:
        def are_idle() -> bool:
            return is_idle(self.node) and is_idle(self.network.process)
        eventually(lambda: are_idle() and (self.get("/node")["epoch"] or 0) >= self.network.head and are_idle(), "the node to catch up")

    def backups(self) -> dict[str, Json]:
        return {job["name"]: job for job in self.get("/queue/jobs")["items"] if job["kind"] == "folder" and not job["paused"]}

    def await_runs(self) -> dict[str, Json]:
        """Waits until no backup runs, or was due at the node's start. Returns the last run of each."""
        def last_runs() -> dict[str, Json] | None:
            jobs = self.backups()
            is_busy = any(job["running"] or 0 < job["due"] <= self.started_ms or not job["lastRun"] for job in jobs.values())
            return None if is_busy else {name: job["lastRun"] for name, job in jobs.items()}
        return eventually(last_runs, "the runs that are due", interval=0.05)

    def is_arranging(self) -> bool:
        return self.network.has_messages() or any(self.get(f"/deals?state={state}&limit=1")["items"] for state in ("intended", "proposed"))

    def run_until(self, end: int) -> None:
        """Moves the chain to that epoch. The steps are small while copies are arranged, because that takes real time."""
        step = 2
        while self.network.head < end:
            self.await_idle()
            is_arranging = self.is_arranging()
            self.network.advance(min(end - self.network.head, step if is_arranging else MAX_STEP))
            step = min(2 * step, MAX_STEP) if is_arranging else 2
            if not is_arranging:
                self.run_due_retries()
        self.await_idle()

    def run_due_retries(self) -> None:
        """A node's clock follows the chain only at a start, so a failed backup needs a restart to be tried again in time."""
        if any(0 < job["due"] <= self.network.seconds() * 1000 for job in self.backups().values()):
            self.await_idle()
            self.stop()
            self.start()
            self.await_runs()
