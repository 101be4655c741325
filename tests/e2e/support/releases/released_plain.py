"""Records nodes that were started as `weir node --data DIR`, without a network."""
import pathlib

from support.cluster.fixture import Cluster
from support.harness import weir, write_tree

FIRST = {"thesis": b"three years of work"}


def fill_plain(folder: pathlib.Path) -> list[str]:
    """`plain` has chosen nothing. `chosen` has turned encryption, the catalog and versions on, and later off."""
    write_tree(folder / "source", FIRST)
    with Cluster(folder, 0, chain=False) as cluster:
        node = cluster.node("plain").restart()
        weir(node.api, "wallet", "new")
        weir(node.api, "wallet", "seed", "show", "--yes")  # which stores the settings, with their defaults
        weir(node.api, "sync", folder / "source", "synced")
        weir(node.api, "sync", folder / "source", "forever", "--versions")
        weir(node.api, "collection", "create", "bucket")
        weir(node.api, "s3", "key", "new")
        node.stop()
        for prefix in ("--", "--no-"):
            node = cluster.node("chosen", *(prefix + name for name in ("encrypt", "catalog", "versions"))).restart()
            weir(node.api, "sync", folder / "source", prefix.strip("-") + "versions")
            node.stop()
    return ["plain", "chosen"]
