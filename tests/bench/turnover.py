"""The rows of link_bench.py that run in chain time: a first backup through a disk that is much smaller than its data.

The chain has a proof a day and finality after 900 epochs. It advances by a quarter of an hour whenever the node and the devnet are idle.
The link is a model: a queue of the sent bytes that drains in chain time. The time for what is left in it is added at the end.
To save CPU time, a piece is about a 20th of the free disk instead of a 100th. That, and the records, leave less room than a real disk has.
"""
import pathlib
import shutil
import time

from support.harness import check
from support.home.user import COLLECTION, DAY, HOUR, HomeUser
from support.model.timeline import get_unchecked, is_idle
from support.polling import eventually
from support.values import MIB

DISK_MIB, BUCKET_SIZE, STEP, MAX_DAYS = 160, 6 * MIB, HOUR // 4, 100
# The home user has 2 TB, 100 GB free and 20 Mbit/s. `weir init` chooses a keep-free of 20 GiB and a min-free of 5 GiB.
FREE, HOME_DISKS, UNLIMITED_DISKS = 128 * MIB, 20, 8
SCALE = FREE / 100e9
HOME_BYTES_PER_EPOCH = 20e6 / 8 * 30 * SCALE
TURNOVER, FIRST_BACKUP = "free disks sent a day, after the first proof", "a first backup until it is safe, against the link alone"


class TimedBackup:
    def __init__(self, user: HomeUser, source: pathlib.Path, bytes_per_epoch: float) -> None:
        self.user, self.bytes_per_epoch = user, bytes_per_epoch
        user.set_up("warm", int((20 << 30) * SCALE), min_free=int((5 << 30) * SCALE), offload_early="true", bucket_size=BUCKET_SIZE)
        (user.disk / "ballast").write_bytes(bytes(shutil.disk_usage(user.disk).free - FREE))
        self.epochs, self.charged = 0, self.uploaded()
        user.start_backup(source)

    def uploaded(self) -> int:
        return self.user.link.traffic()[0]

    def has_deals(self, *states: str) -> bool:
        return any(get_unchecked(self.user.api, f"/api/v1/deals?state={state}&limit=1")["items"] for state in states)

    def is_idle(self) -> bool:
        for _ in range(6):
            if not (is_idle(self.user.node) and is_idle(self.user.devnet)):
                return False
            time.sleep(0.01)
        return True

    def step(self) -> None:
        eventually(self.is_idle, "the node to wait", 600, interval=0.02)
        self.charged = min(self.uploaded(), self.charged + STEP * self.bytes_per_epoch)
        self.user.advance(STEP)
        self.epochs += STEP
        check(self.epochs < MAX_DAYS * DAY, "the backup does not end")

    def await_no_deals(self, *states: str) -> float:
        """Returns the days since the start."""
        while self.has_deals(*states) or not self.user.has_backed_up():
            self.step()
        self.epochs += round((self.uploaded() - self.charged) / self.bytes_per_epoch)
        return self.epochs / DAY


def measure_turnover(user: HomeUser, source: pathlib.Path) -> dict[str, float]:
    """Counts the bytes sent after the first copy is proven, and the time until the last of them are final."""
    backup = TimedBackup(user, source, float("inf"))
    while not backup.has_deals("active"):
        backup.step()
    began, before = backup.epochs / DAY, sum(p["bytesReceived"] for p in user.net.state()["providers"])
    days = backup.await_no_deals("intended", "proposed", "published") - began
    return {TURNOVER: (UNLIMITED_DISKS - before / FREE) / days}


def measure_first_backup(user: HomeUser, source: pathlib.Path) -> dict[str, float]:
    backup = TimedBackup(user, source, HOME_BYTES_PER_EPOCH)
    sent = backup.await_no_deals("intended", "proposed")
    while user.run("status", COLLECTION)["verdict"] != "safe":
        backup.step()
    link_epochs = HOME_DISKS * FREE / HOME_BYTES_PER_EPOCH
    return {FIRST_BACKUP: backup.epochs / link_epochs, "days until it is sent": sent, "days until it is safe": backup.epochs / DAY}
