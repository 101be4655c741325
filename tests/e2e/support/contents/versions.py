"""The files of a collection, and their versions over time."""
from typing import Any

from support.harness import Api, check
from support.polling import eventually

DAY = 86_400
DAY_MS = DAY * 1000


class Files:
    """One collection, through the HTTP API."""

    def __init__(self, api: Api, name: str = "files", **settings: object) -> None:
        self.api, self.route = api, f"/collections/{name}"
        self.base = f"/api/v1{self.route}"
        if settings:
            api.post("/api/v1/collections", {"name": name, **settings})

    def put(self, path: str, body: bytes, query: str = "") -> dict[str, Any]:
        return self.api.request("PUT", f"{self.base}/data?path={path}&overwrite=1{query}", body)

    def read(self, path: str, query: str = "") -> bytes:
        return self.api.request("GET", f"{self.base}/data?path={path}{query}", raw=True)

    def delete(self, path: str) -> None:
        self.api.request("DELETE", f"{self.base}/entries?path={path}")

    def erase(self, version: dict[str, Any], query: str = "") -> None:
        self.api.request("DELETE", f"{self.base}/versions?path={version['path']}&version={version['version']}{query}")

    def change(self, **settings: object) -> dict[str, Any]:
        return self.api.request("PATCH", self.base, settings)

    def versions(self, **query: object) -> list[dict[str, Any]]:
        return list(self.api.everything(f"{self.base}/versions", recursive=1, **query))

    def history(self, path: str) -> list[bytes | None]:
        """Newest first, with None for a delete marker."""
        return [None if each["deleteMarker"] else self.read(path, f"&version={each['version']}")
                for each in self.versions(path=path, exact=1)]

    def paths(self, **query: object) -> list[str]:
        return [entry["path"] for entry in self.api.everything(f"{self.base}/entries", **query)]

    def state_of(self, version: dict[str, Any]) -> str:
        return self.api.get(f"/api/v1/contents/{version['content']}")["state"]


def restart(node: Any, offset: str = "0", error: str = "0") -> Api:
    """Starts the node `offset` later, with a clock that is wrong by `error`, and waits until it has seen the chain."""
    node.stop()
    check(node.start(WEIR_DEVNET_CLOCK_OFFSET=offset, WEIR_DEVNET_CLOCK_ERROR=error).wait_ready(), node.tail())
    api = Api(node.addresses["api"])
    await_chain(api)
    return api


def await_chain(api: Api) -> None:
    eventually(lambda: api.get("/api/v1/node")["epoch"] >= 0, "the first head")


def prune(files: Files) -> dict[str, Any]:
    return files.api.post(f"{files.base}/prune")
