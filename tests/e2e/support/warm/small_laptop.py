"""The node of `weir init` on the profile `public`, with a disk that is smaller than one of its files."""
import contextlib
import pathlib
import random
import shutil
from collections.abc import Callable, Iterator
from typing import Any

from support.harness import check
from support.model.timeline import HOUR
from support.node.faults import small_disk
from support.polling import eventually
from support.values import MIB, Json
from support.warm.days import public_network
from support.warm.public_network import Laptop

FREE, SIZE = 24 * MIB, 48 * MIB
SETTINGS = ("keep-free=8MiB", "min-free=2MiB", "offload-early=true", "max-piece=4MiB")


class SmallLaptop(Laptop):
    """Its backup `docs` stores the folder of that name. The node's clock does not follow the chain."""

    def write(self, path: str, size: int, seed: object = None) -> None:
        """Replaces the file, as an editor does."""
        (self.home / path).parent.mkdir(exist_ok=True)
        (self.home / "new").write_bytes(random.Random(str(seed or path)).randbytes(size))
        (self.home / "new").rename(self.home / path)

    def paths(self, name: str = "docs") -> list[str]:
        return [entry["path"] for entry in self.api.everything(f"/api/v1/collections/{name}/entries")]

    def stretches(self) -> list[Json]:
        return [c for c in self.api.everything("/api/v1/contents") if c["id"].startswith("00000000-0000-8") and c["state"] != "removed"]

    def runs(self) -> list[Json]:
        """Oldest first."""
        return self.get("/queue/jobs/docs/runs")["items"][::-1]

    def is_resting(self) -> bool:
        job = self.get("/queue/jobs/docs")
        return not job["running"] and (job["paused"] or job["due"] > job["lastRun"]["finished"] + 60_000)

    def sent(self) -> int:
        """The bytes that each of the two copies has got so far."""
        return sum(int(each["bytesReceived"]) + int(each["bytesPulled"]) for each in self.net.state()["providers"]) // 2

    def work_until(self, probe: Callable[[], Any], what: str) -> Any:
        step = 2

        def advance() -> None:
            nonlocal step
            is_arranging = self.is_arranging()
            self.network.advance(step if is_arranging else 4 * HOUR)
            step = min(2 * step, HOUR) if is_arranging else 2
        return eventually(lambda: self.await_idle() or probe() or advance(), what)

    def await_full_disk(self) -> None:
        """The chain stands still, so no room comes."""
        eventually(lambda: self.stretches() and "data-waiting" in [each["code"] for each in self.get("/conditions")["items"]], "the wait")
        self.await_idle()

    def begin_image(self, *options: object) -> None:
        self.write("docs/letter", 1000)
        self.write("docs/image", SIZE)
        self.run("backup", self.home / "docs", "docs", *options)
        self.await_full_disk()

    def check_restore(self, name: str = "docs") -> None:
        self.run("get", name, "-o", self.home / "restored")
        for path in (self.home / name).iterdir():
            check((self.home / "restored" / path.name).read_bytes() == path.read_bytes(), f"{path.name} has other bytes")
        shutil.rmtree(self.home / "restored")


@contextlib.contextmanager
def small_laptop(folder: pathlib.Path) -> Iterator[SmallLaptop]:
    (folder / "home").mkdir(parents=True)
    with small_disk(folder, 64) as disk, public_network(folder) as cluster:
        (folder / "home/.local").symlink_to(disk)
        laptop = SmallLaptop(cluster, "20USDFC", "1FIL", *(f"--set={each}" for each in SETTINGS))
        laptop.await_deposit(1)
        (disk / "ballast").write_bytes(bytes(shutil.disk_usage(disk).free - FREE))
        yield laptop
