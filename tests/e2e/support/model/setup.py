"""A site as an operator sets it up: the settings of `weir init`, a heartbeat, the devnet's profile `public`, and a small disk."""
import contextlib
import dataclasses
import json
import os
import pathlib
import random
import shutil
import subprocess
import tomllib

from support.cluster.fixture import Member
from support.cluster.public import PublicCluster
from support.harness import DEADLINE, WEIR, Skipped, check, weir
from support.model.owner import STORAGES
from support.model.years import MEMBERS
from support.node.faults import small_disk
from support.servers.push_monitor import Monitor
from support.values import Json

MEMBER_RESERVE_MIB = 16 if MEMBERS > 1 else 0  # a member takes no copy into it
DISK_MIB, KEEP_FREE_MIB = 8 + MEMBER_RESERVE_MIB, 3
SMALL_PARTS = ("blocks", "pieces", "uploads")
BULK_FILES, BULK_SIZE = 9, 1_000_000


@dataclasses.dataclass(frozen=True)
class Setup:
    storages: list[str]  # the first is the node's default
    has_small_disk: bool
    funds_end: float  # the share of the run after which no more money comes

    @staticmethod
    def of(seed: int) -> Setup:
        source = random.Random(f"setup {seed}")
        storages = source.choice(STORAGES)
        return Setup(source.sample(storages, len(storages)), source.random() < 0.6, source.choice((0.3, 0.6, 2, 2)))


# `weir init` stores these defaults in its data folder. Another folder on the devnet would be a demo without them.
STORED_BY_INIT = {"encrypt": True, "catalog": True, "keep-within": "30d", "keep-monthly": 12, "keep-yearly": 10, "warm-wait": "1d"}


def run_init(folder: pathlib.Path, data: pathlib.Path, *options: str) -> tuple[Json, Json]:
    """Runs `weir init` with its configuration in `folder`. Returns its answer, and the settings that all nodes can share."""
    done = subprocess.run([WEIR, "init", "--data", data, "--json", *options], env={**os.environ, "XDG_CONFIG_HOME": str(folder)},
                          stdin=subprocess.DEVNULL, capture_output=True, timeout=DEADLINE, check=False)
    check(done.returncode == 0, f"weir init failed: {done.stderr!r}")
    made = json.loads(done.stdout)
    settings = tomllib.loads(pathlib.Path(made["config"]).read_text())
    return made, STORED_BY_INIT | {name: value for name, value in settings.items() if name not in ("data", "chain")}


def as_options(settings: Json) -> list[str]:
    return [word for name, value in settings.items() if value is not False
            for word in ([f"--{name}"] if value is True else [f"--{name}", str(value)])]


def settings_of_init(folder: pathlib.Path, chain: str, *options: str) -> list[str]:
    """What `weir init` writes, as options, because all members need the settings and each has a data folder of its own."""
    _, settings = run_init(folder, folder / "data", "--network", chain, "--budget", "none", *options)
    shutil.rmtree(folder)
    return as_options(settings)


class InitializedCluster(PublicCluster):
    """Its nodes get the settings that `weir init` writes for `init_options`. `disks` is closed after they have ended."""

    def __init__(self, folder: pathlib.Path, init_options: list[str], *options: str) -> None:
        if not shutil.which("age"):
            raise Skipped("age is not installed")
        super().__init__(folder, "--small-block", "0", *options)
        self.init_options, self.disks = init_options, contextlib.ExitStack()

    def __enter__(self) -> InitializedCluster:
        super().__enter__()
        try:
            self.options += settings_of_init(self.folder / "init", self.devnet.addresses["rpc"], *self.init_options)
        except BaseException:
            super().__exit__()
            raise
        return self

    def __exit__(self, *failure: object) -> None:
        super().__exit__()
        self.disks.__exit__(*failure)


class OperatedCluster(InitializedCluster):
    """Only the users' bytes are on the small disk, because the records cannot be scaled down with them."""

    def __init__(self, folder: pathlib.Path, setup: Setup, monitor: Monitor) -> None:
        self.setup, self.monitor = setup, monitor
        self.has_keep_free = setup.has_small_disk and "--keep-free" in weir(None, "init", "--help", json_lines=False)
        keep_free = ("--keep-free", f"{KEEP_FREE_MIB}MiB") if self.has_keep_free else ()
        super().__init__(folder, ["--storage", setup.storages[0], *keep_free], "--bucket-size", "1MiB", "--max-piece", "2MiB")

    @staticmethod
    def keep(member: Member, disk: pathlib.Path) -> None:
        """The folder of a failed test is kept, and the small disk is not."""
        for part in SMALL_PARTS:
            (member.folder / part).unlink()
            shutil.copytree(disk / part, member.folder / part)

    def node(self, name: str, *options: object, **settings: object) -> Member:
        member = super().node(name, *options, *self.monitor.options(name, "300ms"), **settings)
        if self.setup.has_small_disk:
            (place := self.folder / f"{name}-small").mkdir()
            disk = self.disks.enter_context(small_disk(place, DISK_MIB))
            self.disks.push(lambda failure, *_: failure and self.keep(member, disk))
            for part in SMALL_PARTS:
                (disk / part).mkdir()
                (member.folder / part).symlink_to(disk / part)
        return member
