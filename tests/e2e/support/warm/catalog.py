"""Waiting for the catalog of a node with warm storage."""
import json

from support.cluster.fixture import Cluster
from support.recovery.steps import run_recover
from support.warm.site import Site


def await_warm_catalog(cluster: Cluster, site: Site, words: str) -> None:
    marked = site.api.post("/api/v1/collections", {"name": "mark"})["created"]

    def has_mark() -> bool:
        done = run_recover(cluster, words, "--dry-run")
        return done.returncode == 0 and (json.loads(done.stdout)["asOf"] or 0) >= marked
    site.until(has_mark, "the catalog to reach its providers")
