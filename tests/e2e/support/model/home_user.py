"""The user in the model of the home node: nights of `weir backup`, the wait until they are safe, pruning and offloading."""
import pathlib
import random
import shutil
import urllib.error
import urllib.parse
from collections.abc import Callable

from support.harness import Failure, check, weir
from support.model.home_costs import Costs
from support.model.home_promises import NAME, Night, Promises, rule
from support.model.home_setup import Home
from support.model.home_source import LARGE, Source, tree_of
from support.model.owner import KEEPS_GOING
from support.model.timeline import DAY, HOUR
from support.values import MIB, Json

SAFE_TIME = 4 * DAY
RUN_TIME = 20 * DAY  # a file in stretches waits for room several times
REPAIR_TIME = 21 * DAY  # a copy is replaced when it has failed for a week
REPLACEMENT_GAP = 30 * DAY  # between two replacements of a piece's copies


class HomeUser:
    """The user types `weir backup` and `weir status`, and no command that repairs anything. The machine is off between two nights."""

    def __init__(self, home: Home, seed: int) -> None:
        self.home, self.random = home, random.Random(seed)
        self.dice = random.Random(f"dice {seed}")  # for choices that depend on the node, so that they do not shift the others
        self.source = Source(home.cluster.folder / "source", random.Random(f"source {seed}"))
        self.costs = Costs(home)
        self.promises = Promises(home, self.costs)
        self.nights = self.promises.nights
        self.earlier_runs = 0  # of the job, before the run that was last requested
        self.trouble = ""  # of providers; while there is one, the deadline for a safe run does not apply
        self.calm_since, self.has_replaced_copies = 0, False
        self.pruned = -1  # the newest night that may have lost a version to the user, and then never becomes safe
        self.history: list[str] = []
        self.violations: list[str] = []

    def log(self, text: str) -> None:
        self.history.append(f"day {(self.home.now - self.home.first_head) / DAY:.2f}: {text}")

    # Nights

    def begin_night(self, *changes: Callable[[], object]) -> None:
        """Leaves the node stopped."""
        self.home.stop()
        self.source.begin_day()
        for change in changes:
            change()
        self.note_night(", ".join(self.source.changes) or "unchanged")

    def note_night(self, text: str) -> None:
        tree = tree_of(self.source.top)
        self.costs.allow(self.source.cost(tree, self.nights[-1].tree if self.nights else {}))
        self.log(f"night {len(self.nights)}: {text}")
        self.nights.append(Night(tree, self.home.clock_ms(), self.home.now))

    def request_run(self) -> None:
        """A start also makes up a scheduled run if one is due. Renames can replace most of the few paths."""
        jobs = self.home.get("/queue/jobs")["items"]
        self.earlier_runs = next((job["lastRun"]["number"] for job in jobs if job["name"] == NAME and job["lastRun"]), 0)
        weir(self.home.api, "backup", self.source.top, NAME, "--allow-deletions")

    def await_run(self) -> None:
        def ended_run() -> Json | None:
            job = self.home.get(f"/queue/jobs/{NAME}")
            run = job["lastRun"]
            is_new = run and run["number"] > self.earlier_runs and run["state"] != "running"
            check(not is_new or run["state"] == "done", f"the run has failed: {run}")
            return run if is_new and not job["running"] and job["due"] > run["finished"] + 60_000 else None

        with rule("the run does not end"):
            self.home.until(ended_run, "its end", RUN_TIME, 4 * HOUR)
        self.nights[-1].epoch = self.home.now
        self.promises.note_entries()
        self.read_status(weir(self.home.api, "status", NAME)[0])

    def night(self, *changes: Callable[[], object]) -> None:
        self.begin_night(*changes)
        self.home.start()
        self.request_run()
        self.await_run()

    def read_status(self, status: Json | None = None) -> bool:
        """Returns whether the last night is safe."""
        self.costs.note_pieces()
        safe = self.promises.night_of((status or self.home.get(f"/collections/{NAME}"))["runs"].get("safe"))
        if safe > self.promises.safe:
            self.promises.safe = safe
            self.log(f"night {safe} is called safe")
            if not self.promises.destroyed and self.dice.random() < 0.1:
                with rule("drill"):
                    self.log(f"a drill returns night {self.promises.drill()}")
        overdue = [number for number, night in enumerate(self.nights)
                   if number > max(self.promises.safe, self.pruned) and self.home.now > max(night.epoch, self.calm_since) + SAFE_TIME]
        if overdue and not self.trouble and self.home.has_outrun_copies:
            self.log("a step has outrun uploads")
            self.home.await_outrun_copies()
            self.calm_since, self.costs.may_upload_again, overdue = self.home.now, True, []
        check(self.trouble or not overdue, f"no progress: the nights {overdue} are not safe after {SAFE_TIME // DAY} days")
        return safe == len(self.nights) - 1

    def pass_time(self, epochs: int, idle_step: int = 12 * HOUR) -> None:
        for _ in self.home.passing(epochs, idle_step):
            self.read_status()

    def await_safe(self) -> None:
        """No further run helps. Without trouble, `read_status` has an earlier deadline."""
        with rule("no progress"):
            self.home.until(self.read_status, "the last night to be safe", REPAIR_TIME + self.has_replaced_copies * REPLACEMENT_GAP)

    def settle(self) -> set[str]:
        """Everything becomes safe, and has cost what changed. Returns the CIDs of the safe versions."""
        self.await_safe()
        figures, fits = self.costs.close_account()
        self.log(figures)
        self.expect(fits, f"bytes of a night{self.trouble and f' with {self.trouble}'}: {figures}")
        with rule("versions"):
            safe = self.promises.check_versions(is_calm=not self.trouble)
        self.promises.check_all_clear()
        self.trouble, self.calm_since = "", self.home.now
        return safe

    def expect(self, holds: object, violation: str) -> None:
        """For the violations that leave the model's state intact."""
        if not holds:
            check(KEEPS_GOING, violation)
            self.log(violation)
            self.violations.append(violation)

    # The user

    def remove_version(self, version: Json) -> None:
        self.pruned = len(self.nights) - 2
        query = urllib.parse.urlencode({"path": version["path"], "version": version["version"]}, quote_via=urllib.parse.quote)
        self.home.api.request("DELETE", f"/api/v1/collections/{NAME}/versions?{query}")

    def prune(self) -> None:
        for version in self.promises.versions():
            if not version["latest"] and self.dice.random() < (0.6 if version["size"] > MIB else 0.1):
                self.remove_version(version)

    def safe_contents(self) -> list[Json]:
        return list({content["id"]: content for _, content in self.promises.contents() if content["verdict"] == "safe"}.values())

    def offload_content(self, content: Json) -> None:
        """A content that has not yet given up its earlier piece stays."""
        try:
            self.home.api.post(f"/api/v1/contents/{content['id']}/offload")
        except urllib.error.HTTPError as refusal:
            check("is being repacked" in (detail := refusal.read().decode()), f"{content['name']} is safe, and not offloaded: {detail}")

    def offload(self) -> None:
        for content in self.safe_contents():
            if content["local"] and self.dice.random() < 0.8:
                self.offload_content(content)

    def tidy(self) -> None:
        for step in self.random.sample((self.prune, self.offload), self.random.choice((0, 1, 2))):
            self.log(step.__name__)
            step()

    def pick_large_file(self) -> pathlib.Path:
        """Returns one that can reuse pieces, after everything has become safe."""
        def candidates() -> list[pathlib.Path]:
            return [path for path in self.source.large_files() if path.stat().st_size >= LARGE]
        if not candidates():
            self.night(lambda: self.source.add_large(LARGE + 100_000))
        self.settle()
        return min(candidates(), key=lambda path: path.stat().st_size) if self.random.random() < 0.7 else self.random.choice(candidates())

    def pieces_of(self, path: pathlib.Path) -> list[str]:
        return self.promises.content_at(path)["pieces"]

    # The report

    def describe(self) -> str:
        """The node's view, for the report of a failure."""
        try:
            collection, job = self.home.get(f"/collections/{NAME}"), self.home.get(f"/queue/jobs/{NAME}")
            conditions = [(each["id"], each["severity"], each["problem"]["message"][:300])
                          for each in self.home.get("/conditions")["items"]]
            pieces = [(each["cid"][-8:], each["state"], each["payloadSize"], "local" if each["local"] else "offloaded")
                      for each in self.home.api.everything("/api/v1/pieces") if each["state"] != "retired"]
            large = [(each["path"], each["latest"], content["verdict"], content["local"], [piece[-8:] for piece in content["pieces"]])
                     for each, content in self.promises.contents() if each["size"] > 4 * MIB]
        except (OSError, Failure) as error:
            return f"the node does not answer: {error}\n{self.home.cluster.others[-1].tail()}"
        runs = {name: value["number"] if isinstance(value, dict) else value for name, value in collection["runs"].items()}
        return (f"verdict {collection['verdict']}, runs {runs}\nlast run {job['lastRun']}\nconditions {conditions}\n"
                f"pieces {pieces}\nlarge versions {large}\nfree disk {shutil.disk_usage(self.home.disk).free}")
