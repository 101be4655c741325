"""A client of the Pinning Service API."""
import json
import urllib.error
import urllib.parse
import urllib.request
from typing import Any

from support.harness import DEADLINE, check
from support.ipfs.swarm import SwarmNode


class Service:
    def __init__(self, node: SwarmNode, name: str = "") -> None:
        self.node = node
        token = node.api.post("/api/v1/tokens", {"name": name})["token"] if name else ""
        self.headers = {"Authorization": "Bearer " + token} if name else {}

    def __call__(self, method: str, path: str = "", body: object = None, expect: int = 200, **query: object) -> Any:
        request = urllib.request.Request(f"{self.node.api.base}/pinning/pins{path}?{urllib.parse.urlencode(query)}",
                                         None if body is None else json.dumps(body).encode(), self.headers, method=method)
        try:
            with urllib.request.urlopen(request, timeout=DEADLINE) as response:
                status, content = response.status, response.read()
        except urllib.error.HTTPError as refusal:
            status, content = refusal.code, refusal.read()
        check(status == expect, f"{method} {path} {query}: {status} {content[:300]!r}")
        return json.loads(content) if content else None

    def put_block(self, data: bytes) -> str:
        return self.node.api.request("POST", "/api/v1/blocks", data, self.headers)["cid"]

    def finished(self, pin: Any) -> Any:
        fetch = pin["requestid"].partition("-")[2]
        self.node.watch.wait_for(lambda e: e["subject"] == fetch and e["kind"] in ("fetch.done", "fetch.failed"))
        return self("GET", "/" + pin["requestid"])

    def names(self, **query: object) -> list[str]:
        return [each["pin"].get("name") for each in self("GET", **query)["results"]]
