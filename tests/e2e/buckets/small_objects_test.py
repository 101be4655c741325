#!/usr/bin/env python3
"""A bucket with more contents than one transaction places."""
import concurrent.futures

from support.clients.estuary import Estuary
from support.harness import check, devnet_node, run_tests


def thousands_of_small_objects_share_one_piece(folder):
    count = 2100
    with devnet_node(folder) as (_, api, watch):
        api.post("/api/v1/collections", {"name": "many"})
        with concurrent.futures.ThreadPoolExecutor(16) as pool:
            entries = list(pool.map(lambda i: Estuary(api.base)(f"PUT /api/v1/collections/many/data?path={i}",
                                                                b"%d" % (i % 2000), status=201), range(count)))
        watch.wait_for(lambda e: e["kind"] == "bucket.filled" and e["fields"]["count"] == str(count))
        (bucket,) = api.get("/api/v1/buckets")["items"]
        api.post(f"/api/v1/buckets/{bucket['id']}/close")
        watch.wait_for(lambda e: e["kind"] == "piece.placed")
        (piece,) = api.get("/api/v1/pieces")["items"]
        check(piece["contents"] == count and len(piece["deals"]) == 6 and piece["segments"] < 10, piece)
        active = set()
        watch.wait_for(lambda e: e["kind"] == "content.active" and (active.add(e["subject"]) or len(active) == count))
        data = api.request("GET", f"/api/v1/contents/{entries[2050]['content']}/data/?from=provider", raw=True)
        check(data == b"50", "an object from a provider")


if __name__ == "__main__":
    run_tests([thousands_of_small_objects_share_one_piece])
