#!/usr/bin/env python3
"""`weir get` of small offloaded files from distant providers, against curl of the whole piece that holds them.

The providers are a devnet's. A proxy in front of each adds 50 ms to every round trip and does not limit the rate. The node
gets the proxies' addresses from the chain, and curl uses one of them. Both write to the same disk; curl neither verifies
nor unpacks. The node restarts before each run, so it has cached nothing. The figures are medians of runs in turns.

The files are one content (`weir add`). With --collection each is a content of its own (`weir sync`).
With --pieces N they are a collection in N encrypted pieces, and the comparison is `curl | tar -x` of one archive of the same
files, through a proxy with the same delay.
Exit status 1: the floor was missed.
"""
import argparse
import functools
import http.server
import json
import os
import pathlib
import random
import statistics
import subprocess
import sys
import threading
import time
from collections.abc import Callable

os.environ.setdefault("WEIR_E2E_DEADLINE", "1800")
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "e2e"))
from support.cluster.fixture import Cluster  # noqa: E402
from support.harness import check, same_trees, scratch, weir, write_tree  # noqa: E402
from support.servers.delaying_proxy import DelayingProxy  # noqa: E402
from support.servers.provider_proxies import ProxiedNode, offload, pack  # noqa: E402

FILE_SIZE, ROUND_TRIP, PIECE_FLOOR, TAR_FLOOR, MAX_REQUESTS = 4096, 0.05, 0.4, 0.35, 200


class QuietFiles(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_: object) -> None:
        pass


def store_and_offload(node: ProxiedNode, files: pathlib.Path, count: int, pieces: int, as_collection: bool) -> str:
    """Returns the name to get."""
    source = random.Random(1)
    for piece in range(pieces):
        numbers = range(count * piece // pieces, count * (piece + 1) // pieces)
        write_tree(files, {f"{number // 1000}/{number}.jpg": source.randbytes(FILE_SIZE) for number in numbers})
        added = weir(node.api, "sync", files, "photos") if as_collection else weir(node.api, "add", files)
        pack(node.api)
    name = "photos" if as_collection else added[-1]["cid"]
    offload(node.api, node.folder, name)
    check(len(list(node.api.everything("/api/v1/pieces"))) == pieces, "the number of pieces differs")
    return name


def piece_command(node: ProxiedNode) -> str:
    deal = node.api.get("/api/v1/deals", state="active")["items"][0]
    return f"curl -fsS -o piece http://127.0.0.1:{node.chain.providers[deal['provider']].server_address[1]}/piece/{deal['piece']}"


def tar_command(files: pathlib.Path) -> str:
    served = files.with_name("served")
    served.mkdir()
    subprocess.run(["tar", "-cf", served / "files.tar", "-C", files, "."], check=True)
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(QuietFiles, directory=served))
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return f"curl -fsS http://127.0.0.1:{DelayingProxy(ROUND_TRIP, server.server_address[1]).server_address[1]}/files.tar | tar -x"


def seconds_of(work: Callable[[], object]) -> float:
    os.sync()
    start = time.monotonic()
    work()
    return time.monotonic() - start


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--files", type=int, default=20_000, help="of 4 KiB, a thousand in each folder")
    parser.add_argument("--collection", action="store_true")
    parser.add_argument("--pieces", type=int, default=0)
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--json", action="store_true")
    given = parser.parse_args()
    ours, theirs, fetched, requests = [], [], [], []
    floor, options = (TAR_FLOOR, ["--encrypt"]) if given.pieces else (PIECE_FLOOR, [])
    with scratch(keep_on_failure=False) as folder, Cluster(folder, 0, "--allow-padding", *options) as cluster:
        files, node = folder / "files", ProxiedNode(cluster, ROUND_TRIP)
        name = store_and_offload(node, files, given.files, given.pieces or 1, given.collection or given.pieces > 0)
        curl = tar_command(files) if given.pieces else piece_command(node)
        for run in range(given.runs):  # Nothing is deleted between them, because ext4 is slow to reuse fresh inodes.
            back, other = folder / f"weir{run}", folder / f"curl{run}"
            node.restart()
            ours.append(seconds_of(functools.partial(weir, node.api, "get", name, "-o", back)))
            fetched.append(node.chain.provider_bytes())
            requests.append(node.chain.requests())
            check(fetched[-1] >= given.files * FILE_SIZE, f"only {fetched[-1]} bytes passed the proxies")
            check(same_trees(files, back), "the files differ")
            other.mkdir()
            theirs.append(seconds_of(functools.partial(subprocess.run, curl, shell=True, cwd=other, check=True)))
            check(not given.pieces or same_trees(files, other), "the files of the archive differ")
        curl_bytes = (folder / "served/files.tar" if given.pieces else other / "piece").stat().st_size
    ratio = statistics.median(theirs) / statistics.median(ours)
    figures = {"files": given.files, "weirSeconds": round(statistics.median(ours), 2), "weirBytes": round(statistics.median(fetched)),
               "curlSeconds": round(statistics.median(theirs), 2), "curlBytes": curl_bytes, "ratio": round(ratio, 3), "floor": floor,
               "requests": round(statistics.median(requests))}
    print(json.dumps(figures) if given.json else ", ".join(f"{name} {value:,}" for name, value in figures.items()))
    return 0 if ratio >= floor and figures["requests"] <= MAX_REQUESTS else 1


if __name__ == "__main__":
    sys.exit(main())
