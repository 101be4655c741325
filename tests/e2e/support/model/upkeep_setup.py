"""The site of an upkeep run: one node whose whole data folder is on a small disk."""
import dataclasses
import pathlib
import random
import shutil

from support.cluster.fixture import Member
from support.harness import weir
from support.model.setup import InitializedCluster
from support.node.faults import small_disk

RESERVE_FILE_MIB = 16  # the file `reserve` of the data folder
# The kind of storage, and what is scarce besides the disk
SCARCITIES = (("market", "budget"), ("warm", "deposit"), ("market", "user budget"), ("warm", "budget"), ("market", "wallet"))
DISK_POLICIES = ("keep-free", "min-free", "manual")  # min-free includes keep-free and offload-early


@dataclasses.dataclass(frozen=True)
class UpkeepSetup:
    storage: str
    limit: str
    disk_policy: str
    disk_mib: int
    archive_mib: int
    is_encrypted: bool

    @staticmethod
    def of(seed: int) -> UpkeepSetup:
        """Fifteen consecutive seeds cross every scarcity with every disk policy."""
        source = random.Random(f"upkeep {seed}")
        return UpkeepSetup(*SCARCITIES[(seed - 1) % len(SCARCITIES)], DISK_POLICIES[(seed - 1) % len(DISK_POLICIES)],
                           source.randint(20, 25), source.choice((7, 7, 9, 24)), source.random() < 0.6)


class SmallDiskCluster(InitializedCluster):
    """The records are on the small disk too, because their growth can take the room of a renewal."""

    def __init__(self, folder: pathlib.Path, setup: UpkeepSetup) -> None:
        init_options = ["--storage", setup.storage, "--keep-free", "none" if setup.disk_policy == "manual" else "6MiB"]
        init_options += [] if setup.is_encrypted else ["--set", "encrypt=false"]
        super().__init__(folder, init_options, "--bucket-size", "5MiB", "--max-piece", "8MiB")
        self.disk_mib = RESERVE_FILE_MIB + setup.disk_mib
        if setup.disk_policy == "min-free" and "--min-free" in weir(None, "node", "--help", json_lines=False):
            self.options += ["--min-free", "3MiB", "--offload-early"]

    def node(self, name: str, *options: object, **settings: object) -> Member:
        def keep_after_failure(failure: object, *_: object) -> None:
            if failure:
                (self.folder / name).unlink()
                shutil.copytree(data, self.folder / name, ignore=shutil.ignore_patterns("*.sock"))

        (data := self.disks.enter_context(small_disk(self.folder, self.disk_mib)) / name).mkdir()
        (self.folder / name).symlink_to(data)
        self.disks.push(keep_after_failure)
        return super().node(name, *options, **settings)
