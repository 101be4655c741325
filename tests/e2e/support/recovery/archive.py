"""A funded node with a few stored files, for the tests that lose it."""
import contextlib
import pathlib
import random
from collections.abc import Iterator
from typing import Any

from support.cluster.fixture import Cluster
from support.harness import Api, check
from support.polling import eventually
from support.recovery.steps import seed_words


class Archive:
    """A funded node on a standalone devnet. Each file is stored in a bucket of its own."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.files = cluster, {}
        cluster.members.append(cluster.node("old").restart())
        cluster.control.post("/devnet/fund", {"address": self.api.post("/api/v1/wallets", {"name": "default"})["addr"],
                                              "amount": "1000FIL"})
        self.words = seed_words(self.api)

    @property
    def api(self) -> Api:
        return self.cluster.members[0].api

    def store(self, *names: str, data: bytes = b"", size: int = 140_000) -> list[dict[str, Any]]:
        self.api.post("/api/v1/buckets", {"name": names[0], "maxCount": len(names)})
        ids = []
        for name in names:
            self.files[name] = data or random.Random(name).randbytes(size)
            ids.append(self.api.upload(name, {"": self.files[name]}, bucket=names[0])["id"])
        eventually(lambda: all(self.content(each)["state"] == "active" for each in ids), f"the deals of {names}")
        return [self.content(each) for each in ids]

    def content(self, content_id: str) -> dict[str, Any]:
        return self.api.get(f"/api/v1/contents/{content_id}")

    def named(self) -> dict[str, dict[str, Any]]:
        return {c["name"]: c for c in self.api.everything("/api/v1/contents") if c["state"] != "removed"}

    def read(self, name: str) -> bytes:
        return self.api.request("GET", f"/api/v1/contents/{self.named()[name]['id']}/data/", raw=True)

    def check_files(self, *names: str) -> None:
        for name in names or self.files:
            check(self.read(name) == self.files[name], f"{name} differs")


@contextlib.contextmanager
def archive(folder: pathlib.Path, *options: str) -> Iterator[Archive]:
    with Cluster(folder, 0, *options) as cluster:
        yield Archive(cluster)


def piece_of(content: dict[str, Any]) -> str:
    return content["pieces"][0]
