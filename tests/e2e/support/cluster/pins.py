"""Clusters on loopback without a chain, for the tests of pins and their replication."""
import contextlib
import pathlib
import random
from collections.abc import Iterator

from support.cluster.fixture import ELECTION_TIMEOUT
from support.harness import check
from support.ipfs.dags import raw_cid
from support.ipfs.swarm import SwarmNode
from support.polling import eventually_strict
from support.values import Json


class Member(SwarmNode):
    def put(self, seed: int, size: int = 1000) -> str:
        """Stores one unpinned block on this member only."""
        data = random.Random(seed).randbytes(size)
        self.api.request("POST", "/api/v1/blocks", data)
        return raw_cid(data)

    def status(self, cid: str) -> Json:
        return self.api.get(f"/api/v1/cluster/status/{cid}")

    def holders(self, cid: str) -> set[str]:
        return set(self.status(cid)["holders"])

    def objects(self) -> list[Json]:
        return list(self.api.everything("/api/v1/cluster/status"))

    def health(self) -> dict[str, Json]:
        return {m["id"]: m for m in self.api.get("/api/v1/cluster/health")["members"]}

    def stored_blocks(self) -> int:
        store = self.api.get("/api/v1/store")
        return store["loose"]["blocks"] + store["packed"]["blocks"]

    def held_blocks(self) -> int:
        """Collects garbage first, because a released block stays in its pack until that is compacted."""
        self.api.post("/api/v1/store/gc")
        return self.stored_blocks()


class Cluster:
    defaults: tuple[str, ...] = tuple(ELECTION_TIMEOUT)

    def __init__(self, folder: pathlib.Path, options: tuple[object, ...]) -> None:
        self.folder, self.options = folder, options
        self.members: list[Member] = []

    def add(self, *options: object) -> Member:
        """Starts a member, and waits until all that run know each other's disks."""
        running = [m for m in self.members if m.process.child.poll() is None]
        how = ("--join", running[0]("cluster", "invite")[0]["token"]) if running else ("--cluster",)
        data = self.folder / "abcdefg"[len(self.members)]
        data.mkdir(exist_ok=True)
        member = Member(data, ("--swarm", "/ip4/127.0.0.1/tcp/0", *self.defaults, *self.options, *options, *how))
        self.members.append(member)
        member.start()
        del member.process.arguments[-len(how):]
        running.append(member)
        for one in running:
            eventually_strict(lambda one=one: all(one.health().get(other.id, {}).get("state") in ("healthy", "draining")
                                                  for other in running), "the members know each other")
        return member

    def by_id(self, member_id: str) -> Member:
        return next(m for m in self.members if m.id == member_id)


@contextlib.contextmanager
def cluster(folder: pathlib.Path, size: int, *options: object) -> Iterator[Cluster]:
    made = Cluster(folder, options)
    try:
        for _ in range(size):
            made.add()
        yield made
        for member in made.members:
            if member.process.child.poll() is None:
                check(member.process.stop() == 0, f"a member did not stop cleanly: {member.process.tail()}")
    finally:
        for member in made.members:
            member.watch.close()
            member.process.kill()
