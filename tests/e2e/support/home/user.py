"""The commands of a home user, as the manual has them, against a devnet with the periods of the real network."""
import contextlib
import json
import os
import pathlib
import shutil
import subprocess
import time
from collections.abc import Callable, Iterator

from support.accounts.users import As
from support.harness import DEADLINE, WEIR, Api, Failure, Process, check
from support.home.link import Link, OutsideApi
from support.polling import eventually_strict
from support.values import Json
from support.warm.devnet import WarmDevnet

HOUR, DAY = 120, 2880
COLLECTION = "photos"
BUSY_BYTES_PER_SECOND = 200_000


class Command:
    """A command that runs in the background. Its output goes to files."""

    def __init__(self, folder: pathlib.Path, words: list[str], environment: dict[str, str], typed: str) -> None:
        self.words, self.output, self.errors = words, folder / f"{words[0]}.out", folder / f"{words[0]}.err"
        with open(self.output, "w") as output, open(self.errors, "w") as errors:
            self.child = subprocess.Popen([WEIR, *words, "--json"], stdin=subprocess.PIPE, stdout=output, stderr=errors, env=environment)
        with self.child.stdin as keyboard:
            keyboard.write(typed.encode())

    def has_ended(self) -> bool:
        return self.child.poll() is not None

    def result(self) -> Json:
        """The last line of a command that must succeed."""
        status, lines = self.child.wait(DEADLINE), self.output.read_text().splitlines()
        check(status == 0, f"weir {' '.join(self.words)} ended with {status}: {lines[-1:]} {self.errors.read_text()[-1500:]}")
        return json.loads(lines[-1]) if lines else {}


class HomeUser:
    """`disk` is the home directory. The default ports are free, because the network namespace is new."""

    def __init__(self, folder: pathlib.Path, disk: pathlib.Path, stack: contextlib.ExitStack, profile: str) -> None:
        self.folder, self.disk, self.stack, self.link = folder, disk, stack, Link()
        self.environment = dict(os.environ, HOME=str(disk), XDG_CONFIG_HOME="", XDG_DATA_HOME="", WEIR_API="", WEIR_TOKEN="")
        self.node = Process("node", disk / ".local/share/weir", ["node"], self.environment)
        self.node.log = folder / "node.log"
        stack.callback(self.node.kill)
        self.api, self.words, self.settings, self.backups = Api(""), "", [], 0
        self.pending, self.pending_since = set(), 0.0
        self.max_arranging_seconds = 5
        (folder / "devnet").mkdir()
        devnet = Process("devnet", folder / "devnet", ["devnet", "--data", folder / "devnet", "--profile", profile, "--clock", "still"])
        self.devnet = devnet
        stack.callback(devnet.kill)
        with self.link.outside():
            check(devnet.start().wait_ready(), devnet.tail())
        self.chain, self.control = devnet.addresses["rpc"], OutsideApi(self.link, devnet.addresses["control"])
        self.net = WarmDevnet(self.control, "")
        self.control.post("/devnet/gateway", {"callsPerMinute": 1_000_000})  # a minute of the test holds days

    def start(self, *words: object, typed: str = "") -> Command:
        command = Command(self.folder, [str(word) for word in words], self.environment, typed)
        self.stack.callback(command.child.kill)
        return command

    def run(self, *words: object, typed: str = "") -> Json:
        return self.start(*words, typed=typed).result()

    def start_node(self) -> None:
        check(self.node.start().wait_ready(), self.node.tail())
        self.api = As(Api(self.node.addresses["api"]), (self.node.folder / "admin-token").read_text().strip())

    def set_up(self, storage: str, keep_free: int | None = None, vault: pathlib.Path | None = None, **settings: object) -> None:
        """All that the user types before the first backup. An underscore in a setting's name stands for a hyphen."""
        self.settings = [f"--set={name.replace('_', '-')}={value}" for name, value in {"private_providers": "true", **settings}.items()]
        cache = [f"--keep-free={keep_free or 0}"]
        payment = ["--budget", "5USDFC", "--auto-deposit"] if storage == "warm" else ["--storage", storage, "--budget", "1000FIL/30d"]
        made = self.run("init", "--network", "calibration", "--chain", self.chain, "--yes", *payment, *cache, f"--vault={vault or 'none'}",
                        *self.settings)
        self.words = made["words"]
        self.settings += [f"--set=keep-free={keep_free}"] if keep_free else []
        self.net.fund(made["address"], "1000FIL")
        if storage == "warm":
            self.net.fund(made["address"], "100USDFC")
        self.start_node()
        if storage == "market":
            self.run("collection", "create", COLLECTION, "--copies", 2)
        self.until(lambda: self.run("status")["nextStep"]["code"] == "data", "the funds", lambda: self.advance(5))

    def start_backup(self, source: pathlib.Path) -> None:
        """The node's clock does not follow the devnet's, so repeating the command stands for the daily timer."""
        self.run("backup", source, COLLECTION)
        self.backups += 1

    def has_backed_up(self) -> bool:
        """Each backup must succeed in one run."""
        runs = self.api.get(f"/api/v1/queue/jobs/{COLLECTION}/runs")["items"]
        check(all(run["state"] in ("running", "done") for run in runs), f"a run of the backup has failed: {runs}")
        return sum(run["state"] == "done" for run in runs) == self.backups

    def is_safe(self) -> bool:
        summary = self.api.get("/api/v1/summary")
        return summary["byState"]["active"]["count"] == summary["contents"]["count"] and self.run("status")["verdict"] == "safe"

    def lose_node(self) -> None:
        self.node.kill()
        for folder in self.disk.iterdir():
            shutil.rmtree(folder)

    def recover(self) -> Json:
        report = self.run("recover", "--chain", self.chain, "--explorer", self.control.base, "--private-providers", *self.settings,
                          typed=self.words)
        self.start_node()
        self.run("resume")
        return report

    def warm_provider_of(self, deal: Json) -> str:
        """Its name in the devnet."""
        return next(found["provider"] for found in self.net.sets() if found["id"] == deal["warm"]["dataSet"])

    def head(self) -> int:
        return self.control.get("/devnet/status")["head"]

    def is_busy(self, seconds: float = 0.03) -> bool:
        carried, free = sum(self.link.traffic()), shutil.disk_usage(self.disk).free
        time.sleep(seconds)
        return sum(self.link.traffic()) - carried + abs(shutil.disk_usage(self.disk).free - free) > BUSY_BYTES_PER_SECOND * seconds

    def advance(self, epochs: int, skip: bool = False) -> None:
        """Returns when the node has seen the new head."""
        head = self.control.post("/devnet/advance", {"epochs": epochs, "skip": skip})["head"]
        eventually_strict(lambda: self.api.get("/api/v1/node")["epoch"] >= head, "the node to follow the chain", interval=0.01)

    def deals_in(self, *states: str) -> set[str]:
        return {deal["uuid"] for state in states for deal in self.api.everything("/api/v1/deals", state=state)}

    def pass_time(self) -> None:
        """Only waiting is skipped. The chain is slow while bytes move or copies are arranged, because those take real time."""
        if (pending := self.deals_in("intended", "proposed")) != self.pending:
            self.pending, self.pending_since = pending, time.monotonic()
        is_working = self.is_busy() or (pending and time.monotonic() - self.pending_since < self.max_arranging_seconds)
        self.advance(1 if is_working else HOUR if pending else 5 * HOUR)

    def until(self, probe: Callable[[], object], what: str, step: Callable[[], None] | None = None) -> None:
        """Fails when the link has carried no data for the length of the deadline, or after two years of the chain."""
        carried, end, last_epoch = sum(self.link.traffic()), time.monotonic() + DEADLINE, self.head() + 730 * DAY
        while not probe():
            (step or self.pass_time)()
            if (now := sum(self.link.traffic())) > carried + (8 << 20):
                carried, end = now, time.monotonic() + DEADLINE
            if time.monotonic() > end or self.head() > last_epoch or self.node.child.poll() is not None:
                raise Failure(f"timed out waiting for {what}: {self.run('status')}\n{self.node.tail()}")


@contextlib.contextmanager
def home_user(folder: pathlib.Path, disk: pathlib.Path, profile: str = "public") -> Iterator[HomeUser]:
    disk.mkdir(exist_ok=True)
    with contextlib.ExitStack() as stack:
        try:
            yield HomeUser(folder, disk, stack, profile)
        except Failure:
            shutil.copytree(disk, folder / "disk-at-failure", ignore=shutil.ignore_patterns("*.sock"))
            raise
