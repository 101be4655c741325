"""A home computer whose node has vaults, and recoveries from them on other computers."""
import contextlib
import hashlib
import itertools
import json
import pathlib
import subprocess
import tempfile
from collections.abc import Iterator

from support.accounts.users import As
from support.harness import DEADLINE, WEIR, Api, Process, check
from support.node.set_up import FREE_PORTS, home_in
from support.polling import eventually
from support.values import Json

NAME = "files"
Tree = dict[str, bytes]


def tree_of(top: pathlib.Path) -> Tree:
    return {path.relative_to(top).as_posix(): path.read_bytes() for path in top.rglob("*") if path.is_file()}


def digests_of(top: pathlib.Path) -> dict[str, str]:
    return {name: hashlib.sha256(data).hexdigest() for name, data in tree_of(top).items()}


def flip_byte(path: pathlib.Path, share: float = 0.5) -> None:
    data = bytearray(path.read_bytes())
    data[int(len(data) * share)] ^= 0x10
    path.write_bytes(data)


def largest_piece(vault: pathlib.Path) -> pathlib.Path:
    return max((vault / "pieces").iterdir(), key=lambda path: path.stat().st_size)


@contextlib.contextmanager
def other_disk() -> Iterator[pathlib.Path]:
    """A folder on another file system than the test's own."""
    place = "/var/tmp" if tempfile.gettempdir().startswith("/dev/shm") else "/dev/shm"
    with tempfile.TemporaryDirectory(prefix="weir-e2e-", dir=place) as made:
        pathlib.Path(made).chmod(0o777)  # a terminal has another user
        yield pathlib.Path(made)


def worries(report: Json) -> list[Json]:
    """The warnings of a recovery, except the one that every backup job gives."""
    return [warning for warning in report["warnings"] if warning["code"] != "paused-job"]


class Computer:
    def __init__(self, home: pathlib.Path) -> None:
        home.mkdir()
        self.home, self.clock, self.words = home, {}, ""
        self.node = Process("node", home / ".local/share/weir", ["node"], home_in(home))
        self.node.log = home.with_suffix(".log")
        self.api = Api("")

    def call(self, *words: object, typed: str = "") -> subprocess.CompletedProcess[str]:
        return subprocess.run([WEIR, *map(str, words)], input=typed, capture_output=True, text=True, env=home_in(self.home) | self.clock,
                              cwd=self.home, timeout=DEADLINE, check=False)

    def run(self, *words: object, typed: str = "", expect: int = 0) -> Json:
        """Returns the last line."""
        done = self.call(*words, "--json", typed=typed)
        check(done.returncode == expect, f"weir {words} ended with {done.returncode}: {done.stdout[-2000:]}{done.stderr[-2000:]}")
        return json.loads(done.stdout.splitlines()[-1]) if done.stdout else {}

    def refuses(self, text: str, *words: object, typed: str = "") -> None:
        done = self.call(*words, typed=typed)
        check(done.returncode != 0 and text in done.stdout + done.stderr, f"{text!r} is not the error: {done}")

    def init(self, *options: object) -> Json:
        network = () if "--network" in options else ("--network", "none")
        made = self.run("init", "--yes", *network, *FREE_PORTS, *options)
        self.words = made["words"]
        return made

    def recover(self, words: str, *options: object) -> Json:
        self.words = words
        return self.run("recover", *options, *FREE_PORTS, typed=words)

    def start(self, **environment: str) -> bool:
        """Returns false if the node has ended at a crash point."""
        if not self.node.start(**self.clock, **environment).wait_ready():
            check("WEIR_CRASH_AT" in environment, f"the node ended: {self.node.tail()}")
            return False
        token = self.node.folder / "admin-token"
        self.api = Api(self.node.addresses["api"])
        self.api = As(self.api, token.read_text().strip()) if token.exists() else self.api
        return True

    def get(self, path: str) -> Json:
        return self.api.get(f"/api/v1{path}")

    def vault(self, name: str = "main") -> Json:
        return next(each for each in self.get("/vaults")["items"] if each["name"] == name)

    def named_run(self, name: str = "main") -> int:
        return next((run["run"] for run in self.vault(name)["runs"] if run["collection"] == NAME), 0)

    def conditions(self) -> dict[str, Json]:
        return {each["id"]: each for each in self.get("/conditions")["items"]}

    def start_backup(self, source: pathlib.Path, *options: object) -> int:
        """Returns the number of the job's last run before this one."""
        last = next((job["lastRun"] for job in self.get("/queue/jobs")["items"] if job["name"] == NAME), None)
        self.run("backup", source, NAME, *options)
        return last["number"] if last else 0

    def await_backup(self, earlier: int) -> int:
        """Returns the number of the collection's newest run."""
        def has_ended() -> bool:
            if self.node.child.poll() is not None:  # the next request fails
                return True
            job = self.get(f"/queue/jobs/{NAME}")
            run = job["lastRun"]
            is_new = run and run["number"] > earlier and run["state"] != "running" and not job["running"]
            check(not is_new or run["state"] == "done", f"{run}")
            return is_new and job["due"] > run["finished"] + 60_000
        eventually(has_ended, "the end of the run")
        return self.get(f"/collections/{NAME}/runs")["items"][0]["number"]

    def back_up(self, source: pathlib.Path, *options: object) -> int:
        return self.await_backup(self.start_backup(source, *options))

    def await_run(self, number: int, name: str = "main") -> None:
        eventually(lambda: self.named_run(name) >= number, f"run {number} in the vault {name}")

    def sync(self, name: str = "main", expect: int = 0) -> Json:
        return self.run("vault", "sync", name, "--wait", expect=expect)

    def download(self, name: str = f"{NAME}@whole") -> Tree:
        target = next(path for number in itertools.count() if not (path := self.home / f"download{number}").exists())
        self.run("get", name, "-o", target)
        return tree_of(target)


@contextlib.contextmanager
def computer(folder: pathlib.Path) -> Iterator[Computer]:
    made = Computer(next(path for number in itertools.count() if not (path := folder / f"computer{number}").exists()))
    try:
        yield made
    finally:
        made.node.kill()


@contextlib.contextmanager
def recovered(folder: pathlib.Path, words: str, *options: object) -> Iterator[tuple[Computer, Json]]:
    with computer(folder) as new:
        report = new.recover(words, *options)
        new.start()
        yield new, report
