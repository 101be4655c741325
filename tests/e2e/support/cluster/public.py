"""A cluster on the devnet's profile `public`."""
import pathlib

from support.cluster.fixture import Cluster


class PublicCluster(Cluster):
    """Lifts two of the profile's limits: pieces of 16 GiB are too much work, and a node would wait out a rate limit in real time."""

    def __init__(self, folder: pathlib.Path, *options: str) -> None:
        super().__init__(folder, 0, *options)
        self.devnet.arguments += ["--profile", "public"]

    def __enter__(self) -> PublicCluster:
        super().__enter__()
        try:
            self.control.post("/devnet/gateway", {"callsPerMinute": 0})
            for provider in self.control.get("/devnet/providers"):
                self.control.post(f"/devnet/providers/{provider['id']}", {"min-piece": 256})
        except BaseException:
            super().__exit__()
            raise
        return self
