"""The two programs of `./dev bench changes`."""
import contextlib
import os
import pathlib
import subprocess
from collections.abc import Iterator

from installed import restic_binary
from support.cluster.fixture import Cluster, Member
from support.harness import DEADLINE, WEIR
from support.warm.days import real_network
from support.warm.large_files import LargeFiles
from support.warm.site import DEFAULT_WARM

COPIES = 2


def initialized_node(cluster: Cluster, *options: object) -> Member:
    """A node with the settings that `weir init` chooses for warm storage. It is set up if it is new, and is not started."""
    folder = cluster.folder
    home, config = {"HOME": str(folder), "XDG_CONFIG_HOME": str(folder / "config")}, folder / "config/weir/config.toml"
    if not config.exists():
        subprocess.run([WEIR, "init", "--network", cluster.devnet.addresses["rpc"], *DEFAULT_WARM, "--budget", "none",
                        "--data", folder / "node"],
                       env=dict(os.environ, **home), stdin=subprocess.DEVNULL, capture_output=True, timeout=DEADLINE, check=True)
    return cluster.node("node", "--config", config, *options, environment=home)


@contextlib.contextmanager
def backup_node(folder: pathlib.Path, *options: object, profile: str = "real") -> Iterator[LargeFiles]:
    """A funded node from `weir init`, and an empty source."""
    with real_network(folder, profile) as cluster:
        files = LargeFiles(cluster, initialized_node(cluster, *options).restart())
        files.source.mkdir()
        yield files


def run_restic(repository: pathlib.Path, *words: object) -> int:
    """Returns the size of the repository."""
    subprocess.run([restic_binary(), "--no-cache", "-q", "-r", repository, *map(str, words)], check=True, capture_output=True,
                   env=dict(os.environ, RESTIC_PASSWORD="bench"))
    return sum(path.stat().st_size for path in repository.rglob("*") if path.is_file())
