"""Large files that change from night to night, on a node or a cluster with data reduction."""
import contextlib
import hashlib
import itertools
import pathlib
import random
from collections.abc import Callable, Iterator
from typing import Any

from support.cluster.fixture import Cluster, Member
from support.harness import Api, check, weir
from support.model.timeline import HOUR, get_unchecked, is_idle
from support.node.jobs import back_up
from support.polling import eventually
from support.recovery.steps import lose, recover, seed_words
from support.values import Json
from support.warm.days import Days, real_network

NAME = "files"
OPTIONS = ("--encrypt", "--storage", "warm", "--warm-wait", "5m", "--data-reduction")


def digest_of(data: bytes) -> bytes:
    return hashlib.sha256(data).digest()


def start_members(cluster: Cluster, name: str, count: int, options: tuple[object, ...]) -> Member:
    """Returns the first member, whose folder has that name. A single one is no cluster."""
    cluster.members.append(cluster.node(name, *options, first_start=["--cluster"] if count > 1 else []).restart())
    for number in range(1, count):
        cluster.add(*options, name=f"{name}-{number}")
    return cluster.members[0]


def short_steps() -> Iterator[int]:
    """Epochs to pass while copies are sent. A transfer that a long step has cut off is repeated only hours later, so they grow."""
    return itertools.chain([2] * 20, itertools.repeat(HOUR // 4))


class LargeFiles(Days):
    """The folder `source`, and its collection. In a cluster, `node` gets the requests and runs the backup."""

    node_options: tuple[object, ...] = ()  # for a recovered node

    def await_idle(self) -> None:
        members = self.cluster.members
        if len(members) > 1:
            self.cluster.leader()
            self.cluster.sync()
        eventually(lambda: all(get_unchecked(member.api, "/api/v1/node")["epoch"] >= self.head for member in members), "the head")
        eventually(lambda: all(is_idle(process) for process in (*members, self.cluster.devnet) * 2), "idle processes")

    def restart(self, **environment: str) -> None:
        """Kills all members, and starts them again."""
        for member in self.cluster.members:
            member.kill()
        for member in self.cluster.members:
            member.start(**environment)
        for member in self.cluster.members:
            check(member.await_start(), f"{member.name} ended: {member.tail()}")
        self.site.api = self.api
        if len(self.cluster.members) > 1:
            self.cluster.leader()

    @property
    def api(self) -> Api:
        return self.node.api

    @property
    def source(self) -> pathlib.Path:
        return self.cluster.folder / "source"

    def splice(self, name: str, at: int, removed: int, added: int, seed: object) -> bytes:
        """Replaces `removed` bytes of a file, which need not exist, by `added` new ones. Returns the whole file."""
        self.source.mkdir(exist_ok=True)
        path = self.source / name
        before = path.read_bytes() if path.exists() else b""
        path.write_bytes(after := before[:at] + random.Random(str(seed)).randbytes(added) + before[at + removed:])
        return after

    def traffic(self, *counters: str) -> int:
        return sum(int(provider[counter]) for provider in self.site.net.state()["providers"] for counter in counters)

    def sent(self) -> int:
        """The bytes that each of the two copies has got so far."""
        return self.traffic("bytesReceived", "bytesPulled") // 2

    def entry(self, path: str) -> Json:
        return next(entry for entry in self.api.everything(f"/api/v1/collections/{NAME}/entries") if entry["path"] == path)

    def versions(self) -> list[Json]:
        return [version for version in weir(self.api, "collection", "versions", NAME) if version["size"]]

    def content(self, version: Json) -> Json:
        return self.api.get(f"/api/v1/contents/{version['content']}")

    def pieces_of(self, version: Json) -> list[str]:
        """The version's own piece comes first."""
        return list(self.content(version)["pieces"])

    def read(self, version: Json, source: str = "provider") -> bytes:
        return self.api.request("GET", f"/api/v1/contents/{version['content']}/data/" + (f"?from={source}" if source else ""), raw=True)

    def transfers(self) -> set[str]:
        """The copies that are being sent, once the node has come to rest."""
        self.await_idle()
        return {deal["uuid"] for state in ("intended", "proposed") for deal in self.api.get("/api/v1/deals", state=state)["items"]}

    def is_sending(self) -> bool:
        return bool(self.transfers())

    def pass_until(self, probe: Callable[[], Any], what: str, step: int = 12 * HOUR) -> Any:
        steps = short_steps()
        return eventually(lambda: probe() or self.advance(next(steps) if self.is_sending() else step), what)

    def send(self) -> None:
        """Packs what waits, and lets its copies reach the chain. They have no proof yet."""
        self.store_waiting_data()
        steps = short_steps()
        eventually(lambda: not self.is_sending() or self.advance(next(steps)), "the copies")

    def await_safe(self) -> None:
        def is_safe() -> bool:
            found = self.api.get(f"/api/v1/collections/{NAME}")
            return found["verdict"] == "safe" and (bool(found["runs"].get("obstacle")) or not found["runs"]["laterChanges"])
        self.send()
        self.pass_until(is_safe, "the files to be safe")

    def night(self, command: str = "backup") -> int:
        """Stores the folder, and waits until it is safe. Returns the bytes that this adds to each copy."""
        before = self.sent()
        back_up(self.api, self.source, NAME) if command == "backup" else weir(self.api, command, self.source, NAME)
        self.await_safe()
        return self.sent() - before

    def offload(self, *versions: Json) -> None:
        """Offloads these versions, or else all, and waits for the files of their pieces to go."""
        needed = set()
        for version in versions or self.versions():
            weir(self.api, "offload", version["content"])
            needed.update(self.pieces_of(version))
        self.pass_until(lambda: not any(self.piece_files(piece) for piece in needed), "the piece files to go", HOUR)

    def piece_files(self, piece: str) -> list[pathlib.Path]:
        return [path for member in self.cluster.members for path in (member.folder / "pieces").glob(f"{piece}.plain")]

    def prune(self, version: Json) -> None:
        weir(self.api, "collection", "rm-version", NAME, version["path"], version["version"])

    def provider_files(self, piece: str) -> list[pathlib.Path]:
        names = {piece, *(deal["warm"]["piece"] for deal in self.api.get("/api/v1/deals", piece=piece)["items"])}
        return [path for name in names for path in self.cluster.devnet.folder.rglob(f"{name}*") if path.is_file()]

    def destroy(self, piece: str) -> None:
        """No provider returns the piece's bytes any more."""
        files = self.provider_files(piece)
        check(files, f"no provider has {piece}")
        for path in files:
            path.write_bytes(b"\xff" * path.stat().st_size)

    def begin_outage(self) -> str:
        """Takes a provider of the collection down until it has missed a proof, and returns its name."""
        name = self.site.net.sets()[0]["provider"]
        self.site.net.set(name, offline="on", silent="on")
        for _ in range(8):
            self.advance(6 * HOUR)
        self.pass_until(lambda: self.api.get(f"/api/v1/collections/{NAME}")["verdict"] != "safe", "the outage to be noticed", HOUR)
        return name

    def night_in_outage(self) -> int:
        """`night`, with a run that is packed during one provider's outage."""
        name = self.begin_outage()
        before = self.sent()
        back_up(self.api, self.source, NAME)
        self.store_waiting_data()
        self.pass_until(lambda: all(self.pieces_of(version) for version in self.versions()), "the packing", 1)
        for _ in range(6):
            self.advance(HOUR)
        self.site.net.set(name, offline="off", silent="off")
        self.await_safe()
        return self.sent() - before

    def lose_node(self) -> Json:
        """Goes on with a node or a cluster that is recovered from the seed words, and returns the report."""
        words, name, count = seed_words(self.api), f"node{len(self.cluster.others)}", len(self.cluster.members)
        lose(self.cluster)
        report = recover(self.cluster, words, "--data", self.cluster.folder / name)
        self.node = start_members(self.cluster, name, count, self.node_options)
        self.site.api = self.api
        weir(self.api, "resume")
        return report


@contextlib.contextmanager
def large_files(folder: pathlib.Path, *options: object, catalog: bool = True, members: int = 1,
                profile: str = "real") -> Iterator[LargeFiles]:
    with real_network(folder, profile) as cluster:
        files = LargeFiles(cluster, start_members(cluster, "node", members, (*OPTIONS, *options, *(["--catalog"] if catalog else []))))
        files.node_options = options if catalog else (*OPTIONS, *options)
        yield files
