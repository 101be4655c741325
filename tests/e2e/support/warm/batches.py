"""A site with one warm provider, for the tests of batched calls."""
import contextlib
import pathlib
import shutil
from collections.abc import Iterator

from support.cluster.fixture import Cluster
from support.harness import check
from support.polling import eventually
from support.values import Json
from support.warm.devnet import WarmDevnet
from support.warm.site import WARM, Site


class BatchSite(Site):
    """The clock is still, and every content has one copy, at warm1."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster.members[-1].api, WarmDevnet(cluster.control, ""))
        self.cluster, self.node = cluster, cluster.members[-1]
        cluster.control.post("/devnet/clock", {"mode": "still"})
        self.deposit()

    def restart(self, **environment: str) -> None:
        self.api = self.node.restart(**environment).api

    def back_up(self) -> None:
        self.node.stop()
        shutil.copytree(self.node.folder, self.cluster.folder / "backup", ignore=shutil.ignore_patterns("*.sock"))
        self.restart()

    def restore(self) -> None:
        self.node.stop()
        shutil.rmtree(self.node.folder)
        shutil.move(self.cluster.folder / "backup", self.node.folder)
        self.restart()

    def intend(self, *names: str) -> list[Json]:
        """Gives each content a piece of its own, and waits for its deal."""
        contents = []
        for name in names:
            contents.append(self.add(name, copies=1))
            self.close_bucket(contents[-1])
            eventually(lambda: self.content(contents[-1])["deals"], f"the deal for {name}")
        return contents

    def await_state(self, state: str, *contents: Json) -> None:
        eventually(lambda: all(self.content(c)["deals"][-1]["state"] == state for c in contents), f"{state} deals")

    def provider(self) -> Json:
        return self.net.state()["providers"][0]

    def check_stored_once(self, contents: list[Json], others: int = 0) -> None:
        """Ids are never reused, so their count also shows a duplicate that was removed since."""
        self.await_safe(*contents)
        found, = self.net.sets()
        check(found["nextPieceId"] == len(contents) + others, f"{found}")
        on_chain = {piece["id"]: piece["cid"] for piece in found["pieces"]}
        for content in contents:
            copy, = self.copies(content)
            check(on_chain[copy["warm"]["pieceId"]] == copy["warm"]["piece"], f"{copy} is not in {on_chain}")
        check(self.provider()["offences"] == 0, f"{self.provider()}")


@contextlib.contextmanager
def one_provider(folder: pathlib.Path) -> Iterator[Cluster]:
    with Cluster(folder, 0, *WARM) as cluster:
        for number in range(2, 6):
            WarmDevnet(cluster.control, "").set(f"warm{number}", approved="off")
        yield cluster


@contextlib.contextmanager
def batch_site(folder: pathlib.Path) -> Iterator[BatchSite]:
    with one_provider(folder) as cluster:
        cluster.members.append(cluster.node("old").restart())
        yield BatchSite(cluster)
