"""A backup of a file that is larger than the node's disk."""
import contextlib
import pathlib
import shutil
import subprocess
import sys
from collections.abc import Callable, Iterator
from typing import Any

from support.harness import DEADLINE, ROOT, Skipped, check, weir
from support.model.timeline import HOUR
from support.node.faults import small_disk
from support.polling import eventually
from support.recovery.steps import recover, seed_words
from support.values import MIB, Json
from support.warm.days import real_network
from support.warm.large_files import NAME, OPTIONS, LargeFiles

FREE, SIZE = 24 * MIB, 26 * MIB
SMALL_DISK = ("--keep-free", "4MiB", "--max-piece", "4MiB")


class OversizedFiles(LargeFiles):
    """The node has less than `FREE` bytes for data, also after a recovery."""

    def stretches(self) -> list[Json]:
        return [c for c in self.api.everything("/api/v1/contents") if c["id"].startswith("00000000-0000-8") and c["state"] != "removed"]

    def last_run(self) -> Json:
        return self.api.get(f"/api/v1/queue/jobs/{NAME}")["lastRun"]

    def start_backup(self) -> None:
        [job] = weir(self.api, "backup", self.source, NAME)
        eventually(lambda: self.last_run() != job["lastRun"], "the run to start")

    def work_until(self, probe: Callable[[], Any], what: str) -> Any:
        """The job begins transfers at any time, and a provider deletes an upload that waits through a long step. So the chain moves right
        after the look at the transfers. One that was cut off waits for later epochs, so the steps grow until another one begins."""
        known: set[str] = set()
        short_steps = 0

        def advance() -> None:
            nonlocal short_steps
            sending = self.transfers()
            short_steps = short_steps + 1 if sending <= known else 1
            known.update(sending)
            epochs = min(2 << short_steps // 2, 12 * HOUR) if sending else 12 * HOUR
            self.head = self.cluster.control.post("/devnet/advance", {"epochs": epochs, "skip": True})["head"]
        return eventually(lambda: probe() or advance(), what)

    def await_run(self, state: str = "done") -> Json:
        def ended_run() -> Json | None:
            job = self.api.get(f"/api/v1/queue/jobs/{NAME}")
            run = job["lastRun"]
            is_continued = run["state"] in ("running", "cancelled") or run["message"] == "The run was interrupted."
            return None if is_continued else run
        run = self.work_until(ended_run, "the end of the run")
        check(run["state"] == state, run)
        return run

    def whole_night(self) -> int:
        """Returns the bytes that a backup adds to each copy."""
        before = self.sent()
        self.start_backup()
        self.await_run()
        self.await_safe()
        return self.sent() - before

    def revive(self, **environment: str) -> None:
        self.node.restart(**environment)
        self.site.api = self.api

    def check_restore(self) -> None:
        """`weir get` gives the files of the source."""
        out = self.cluster.folder / "restored"
        weir(self.api, "get", NAME, "-o", out)
        for path in self.source.iterdir():
            check((out / path.name).read_bytes() == path.read_bytes(), f"{path.name} has other bytes")
        shutil.rmtree(out)

    def recover_on_the_disk(self) -> Json:
        words = seed_words(self.api)
        self.node.kill()
        shutil.rmtree(self.node.folder)
        report = recover(self.cluster, words, "--data", self.node.folder)
        self.revive()
        weir(self.api, "resume")
        return report

    def rescue(self) -> pathlib.Path:
        """Runs rescue.py on the pieces that are not retired, and returns its output."""
        if not shutil.which("age") or not shutil.which("zstd"):
            raise Skipped("age or zstd is not installed")
        pieces, out = self.cluster.folder / "pieces", self.cluster.folder / "rescued"
        pieces.mkdir()
        for piece in self.api.everything("/api/v1/pieces"):
            if piece["state"] != "retired":
                shutil.copy(self.provider_files(piece["cid"])[0], pieces / piece["cid"])
        done = subprocess.run([sys.executable, "-I", ROOT / "docs/examples/rescue.py", pieces, out], input=seed_words(self.api), text=True,
                              capture_output=True, timeout=DEADLINE, check=False)
        check(done.returncode == 0, done)
        return out


@contextlib.contextmanager
def oversized_files(folder: pathlib.Path, *options: object) -> Iterator[OversizedFiles]:
    with small_disk(folder, 64) as disk, real_network(folder) as cluster:
        node = cluster.node(f"{disk.name}/node", *OPTIONS, "--catalog", *(options or SMALL_DISK))
        node.log = folder / "node.log"
        cluster.members.append(node.restart())
        (disk / "ballast").write_bytes(bytes(shutil.disk_usage(disk).free - FREE))
        yield OversizedFiles(cluster, node)
