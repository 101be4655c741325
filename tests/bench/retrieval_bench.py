#!/usr/bin/env python3
"""`weir get` of small offloaded files from distant providers, against curl of the whole piece that holds them.

The providers are a devnet's. A proxy in front of each adds 50 ms to every round trip and does not limit the rate. The node
gets the proxies' addresses from the chain, and curl uses one of them. Both write to the same disk; curl neither verifies
nor unpacks. The node restarts before each run, so it has cached nothing. The figures are medians of runs in turns.

The files are one content (`weir add`). With --collection each is a content of its own (`weir sync`).
Exit status 1: the floor was missed.
"""
import argparse
import base64
import json
import os
import pathlib
import random
import shutil
import statistics
import subprocess
import sys
import time
import urllib.parse
from collections.abc import Callable

os.environ.setdefault("WEIR_E2E_DEADLINE", "1800")
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "e2e"))
from cluster_fixture import Cluster, Member, eventually  # noqa: E402
from delaying_proxy import DelayingProxy  # noqa: E402
from harness import Api, check, same_trees, scratch, weir, write_tree  # noqa: E402

FILE_SIZE, ROUND_TRIP, FLOOR = 4096, 0.05, 0.4
LOOPBACK_TCP = bytes([4, 127, 0, 0, 1, 6])  # a binary multiaddr up to its port


class ProviderProxy(DelayingProxy):
    carried = 0

    def forward(self, data: bytes) -> bytes:
        self.carried += len(data)
        return data


class ChainProxy(DelayingProxy):
    """Replaces each provider's address with that of its proxy, which has the same length."""

    def __init__(self, rpc: str) -> None:
        super().__init__(0, urllib.parse.urlparse(rpc).port)
        self.url = rpc.replace(f":{self.target_port}", f":{self.server_address[1]}")
        self.providers: dict[str, ProviderProxy] = {}
        self.replacements: dict[bytes, bytes] = {}

        def ask(method: str, *params: object) -> dict:
            return Api(rpc).post("", {"jsonrpc": "2.0", "id": 1, "method": f"Filecoin.{method}", "params": [*params, []]})["result"]

        for provider in ask("StateListMiners"):
            text = ask("StateMinerInfo", provider)["Multiaddrs"][0]
            address = base64.b64decode(text)
            check(address.startswith(LOOPBACK_TCP), f"provider {provider} has the address {address.hex()}")
            proxy = self.providers[provider] = ProviderProxy(ROUND_TRIP, int.from_bytes(address[6:8]))
            self.replacements[text.encode()] = base64.b64encode(LOOPBACK_TCP + proxy.server_address[1].to_bytes(2) + address[8:])

    def forward(self, data: bytes) -> bytes:
        for old, new in self.replacements.items():
            data = data.replace(old, new)
        return data

    def provider_bytes(self) -> int:
        return sum(proxy.carried for proxy in self.providers.values())


def store_and_offload(cluster: Cluster, node: Member, files: pathlib.Path, as_collection: bool) -> str:
    """Returns the name to get."""
    api = node.api
    cluster.control.post("/devnet/fund", {"address": api.post("/api/v1/wallets", {"name": "default"})["addr"], "amount": "1000FIL"})
    added = weir(api, "sync", files, "photos") if as_collection else weir(api, "add", files)
    name = "photos" if as_collection else added[-1]["cid"]
    eventually(lambda: not api.get("/api/v1/contents", state="stored")["items"], "the bucket")
    weir(api, "bucket", "close", "global")
    eventually(lambda: (s := api.get("/api/v1/summary"))["byState"]["active"]["count"] == s["contents"]["count"], "the deals")
    weir(api, "offload", name)
    eventually(lambda: not any((node.folder / "pieces").glob("*.piece")), "the piece file to go")
    return name


def seconds_of(work: Callable[[], object]) -> float:
    os.sync()
    start = time.monotonic()
    work()
    return time.monotonic() - start


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--files", type=int, default=20_000, help="of 4 KiB, a thousand in each folder")
    parser.add_argument("--collection", action="store_true")
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--json", action="store_true")
    given = parser.parse_args()
    ours, theirs, fetched = [], [], []
    with scratch(keep_on_failure=False) as folder, Cluster(folder, 0, "--allow-padding") as cluster:
        files, back, source = folder / "files", folder / "back", random.Random(1)
        write_tree(files, {f"{number // 1000}/{number}.jpg": source.randbytes(FILE_SIZE) for number in range(given.files)})
        chain = ChainProxy(cluster.devnet.addresses["rpc"])
        cluster.options[cluster.options.index("--chain") + 1] = chain.url
        node = cluster.node("node").restart()
        name = store_and_offload(cluster, node, files, given.collection)
        (piece,) = node.api.everything("/api/v1/pieces")
        proxy = chain.providers[node.api.get("/api/v1/deals", state="active")["items"][0]["provider"]]
        curl = ["curl", "-fsS", "-o", folder / "piece", f"http://127.0.0.1:{proxy.server_address[1]}/piece/{piece['cid']}"]
        for _ in range(given.runs):
            node.stop()
            node.restart()
            before = chain.provider_bytes()
            ours.append(seconds_of(lambda: weir(node.api, "get", name, "-o", back)))
            fetched.append(chain.provider_bytes() - before)
            check(fetched[-1] >= given.files * FILE_SIZE, f"only {fetched[-1]} bytes passed the proxies")
            check(same_trees(files, back), "the files differ")
            theirs.append(seconds_of(lambda: subprocess.run(curl, check=True)))
            piece_bytes = (folder / "piece").stat().st_size
            (folder / "piece").unlink()
            shutil.rmtree(back)
    ratio = statistics.median(theirs) / statistics.median(ours)
    figures = {"files": given.files, "weirSeconds": round(statistics.median(ours), 2), "weirBytes": round(statistics.median(fetched)),
               "curlSeconds": round(statistics.median(theirs), 2), "curlBytes": piece_bytes, "ratio": round(ratio, 3), "floor": FLOOR}
    print(json.dumps(figures) if given.json else ", ".join(f"{name} {value:,}" for name, value in figures.items()))
    return 0 if ratio >= FLOOR else 1


if __name__ == "__main__":
    sys.exit(main())
