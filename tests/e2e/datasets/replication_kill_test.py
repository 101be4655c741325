#!/usr/bin/env python3
"""Kills the node at each durable step of replications, auctions, exports, metrics, tracking and jobs."""
import contextlib
import json
import pathlib

from support.datasets.node import Node, running, until
from support.datasets.replications import complete, prepared, status
from support.datasets.services import Answer, config, post, serving
from support.harness import CRASHED, check, run_tests


def killed_at(node: Node, point: str, *request: object) -> None:
    if node.start(WEIR_CRASH_AT=point) and request:
        with contextlib.suppress(OSError):
            node.api.request(*request)
    check(node.process.wait_exit() == CRASHED, f"{point}: {node.process.tail()}")


def auction_elsewhere(folder: pathlib.Path, point: str | None, sent_before: int) -> None:
    """The first of two CARs has an unknown outcome. It is submitted again only when the operator says so."""
    urls = []

    def auctioneer(method: str, _path: str, _query: object, _headers: object, body: bytes) -> Answer:
        if method != "POST":
            return 200, {}, b'{"request": {"status_code": "DealMaking"}}'
        urls.append(json.loads(body)["carURL"]["url"])
        if len(urls) == 1 and point is None:
            node.process.kill()
        return 200, {}, json.dumps({"id": f"job-{len(urls)}"}).encode()

    def jobs() -> list[str]:
        return [car["job"] for car in node.api.everything("/api/v1/replications/set/cars") if "job" in car]

    crash = {"WEIR_CRASH_AT": point} if point else {}
    with serving(auctioneer) as server, running(folder, "--devnet", *config(
            folder, f'[replication_service]\nauctioneer = "{server}"'), **crash) as node:
        prepared(node, "set", 1000)
        with contextlib.suppress(OSError):
            node.api.post("/api/v1/replications", {"datasetId": "set", "auction": True, "urlPrefix": f"{server}/cars"})
        check(node.process.wait_exit() is not None and len(urls) == sent_before, f"{urls} {node.process.tail()}")
        node.start()
        until("the job of the second CAR", lambda: f"job-{sent_before + 1}" in jobs(), node)
        check(len(set(urls)) == len(urls), f"a CAR was submitted twice: {urls}")
        until("the problem", lambda: "weir rep resume" in status(node)["problem"]["message"], node)
        node.weir("rep", "resume", "set")
        until("both jobs", lambda: len(jobs()) == 2 and not status(node)["problem"]["message"], node)
        check(len(urls) == sent_before + 2, urls)


def a_car_elsewhere_is_not_auctioned_twice(folder: pathlib.Path) -> None:
    for name, point, sent_before in (("waiting", None, 1), ("before", "auction.intended", 0), ("after", "auction.submitted", 1)):
        (folder / name).mkdir()
        auction_elsewhere(folder / name, point, sent_before)


def exports_and_replications_continue(folder: pathlib.Path) -> None:
    out = folder / "sources" / "cars"
    out.mkdir(parents=True)
    with running(folder, "--devnet", *config(folder, f'[deal_preparation_worker]\nout_dir = "{out}"')) as node:
        (node.sources / "set").mkdir()
        (node.sources / "set" / "file").write_bytes(b"data" * 1000)
        killed_at(node, "publication.step", "POST", "/api/v1/datasets",
                  {"name": "set", "path": str(node.sources / "set"), "dealSize": "256 KiB"})
        node.start()
        until("the exported CARs", lambda: len(list(out.glob("*.car"))) == len(list(out.iterdir())) == 2, node)
        killed_at(node, "replication.inspected", "POST", "/api/v1/replications", {"path": str(out), "minReplicas": 1})
        killed_at(node, "replication.passed:2")
        node.start()
        name = node.api.get("/api/v1/replications")["items"][0]["id"]
        complete(node, name)
        check((status(node, name)["total"], status(node, name)["activeDeals"]) == (2, 2), status(node, name))


def metrics_and_clients_are_read_again(folder: pathlib.Path) -> None:
    page = json.dumps({"pagination": {"total": 1}, "miners": [{"address": "f01000", "score": "90"}]}).encode()
    with serving(lambda *_: (200, {}, page)) as server, running(folder, "--devnet") as node:
        killed_at(node, "client.read", "POST", "/api/v1/tracked-clients", {"client": "f01000"})
        node.process.arguments += map(str, config(folder, f'[ranking_service]\nfilrep = "{server}"'))
        killed_at(node, "metrics.read")
        node.start()
        until("the first pass", lambda: node.api.get("/api/v1/tracked-clients")["items"][0]["lastHeight"] >= 0, node)
        until("the metrics", lambda: node.api.get("/api/v1/metric-sources")["items"], node)
        check(post(f"{node.api.base}/ranking/lookup", {"criteria": "filrep.score > 80"})[1]
              == [{"id": "f01000", "filrep.score": 90}], "the metrics")


def an_interrupted_job_is_repeated(folder: pathlib.Path) -> None:
    with running(folder) as node:
        killed_at(node, "job.started", "POST", "/api/v1/queue/jobs/gc/run", {})
        killed_at(node, "job.finished")
        node.start()
        until("the third run", lambda: [run["state"] for run in node.api.get("/api/v1/queue/jobs/gc/runs")["items"]]
              == ["done", "failed", "failed"], node)


if __name__ == "__main__":
    run_tests([a_car_elsewhere_is_not_auctioned_twice, exports_and_replications_continue,
               metrics_and_clients_are_read_again, an_interrupted_job_is_repeated])
