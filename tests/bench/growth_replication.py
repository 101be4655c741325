"""The scenario of growth_bench.py that replicates a data set of n / 10 CARs."""
import pathlib
import random
import time
from typing import Any

from support.harness import Api, check

CAR_BYTES = 50_000  # one file fills a CAR for a deal size of 64 KiB
DEADLINE = 1800


def replication(node: Any, size: int) -> None:
    cars = max(size // 10, 1)
    source = pathlib.Path(node.folder).parent / "source"
    source.mkdir()
    for number in range(cars):
        (source / f"file-{number:07}").write_bytes(random.Random(number).randbytes(CAR_BYTES))
    node.process.stop()
    node.process.arguments += ["--reference-root", str(source)]
    node.start()
    node.call("POST", "/datasets", {"name": "growth", "path": str(source), "dealSize": 64 << 10})
    node.wait_until(lambda: node.call("GET", "/datasets/growth")["state"] == "completed")
    node.wait_idle()

    devnet = Api(node.devnet.addresses["control"])
    with node.measure("replicate, n / 10 CARs"):
        node.call("POST", "/replications", {"datasetId": "growth", "minReplicas": 1})
        end = time.monotonic() + DEADLINE
        while (status := node.call("GET", "/replications/growth?brief=true"))["state"] != "completed":
            check(time.monotonic() < end, f"the replication does not end: {status}")
            node.wait_idle()
            devnet.post("/devnet/advance", {"epochs": 1})
    check(status["activeDeals"] == status["total"] > cars * 0.8, status)
