"""The ways in of the model test with time. They wait for no deal, because the funds or the providers may be gone."""
import contextlib
import dataclasses
import math
import shutil
import urllib.error
from typing import Any

from support.model.copies import Copy
from support.model.site import Site
from support.model.timeline import DAY
from support.model.ways import WAYS, Collection, DatasetFile, FfsCid, Item, Way
from support.polling import eventually

COPIES = 2


@dataclasses.dataclass
class DataSet:
    name: str
    storage: str
    no_store: bool
    is_replicated: bool = False


@dataclasses.dataclass
class LastingItem(Item):
    """One file, or one version of a file. Times are epochs."""
    copies: set[Copy] = dataclasses.field(default_factory=set)
    checked: set[Copy] | None = None  # its readable copies when it was last read
    first_alert: int = 0  # the number of alerts that came before its copies were last extended
    has_lapsed: bool = False  # no provider had it at some time after it was offloaded
    removed_at: int | None = None
    data_set: DataSet | None = None
    path: str = ""
    successor: LastingItem | None = None
    replaced_at: float = math.inf
    locked_until: int = 0
    clock_lag: int = 0  # when it was written; its lock can last that much longer than its date says
    is_misdated: bool = False
    has_expired: bool = False  # a retention rule has allowed its removal
    is_bulk: bool = False  # one of the large files that fill a small disk

    def newer_versions(self) -> list[LastingItem]:
        return [self.successor, *self.successor.newer_versions()] if self.successor else []

    @property
    def is_renewed(self) -> bool:
        return self.way.has_deals and (not self.data_set or self.data_set.is_replicated)

    @property
    def is_kept_locally(self) -> bool:
        return not self.offloaded and not (self.data_set and self.data_set.no_store)


def change_collection(site: Site, route: str, changes: dict[str, Any]) -> None:
    """Changes a collection of the user as the operator, who alone may weaken one with object lock."""
    site.api.request("PATCH", f"/api/v1/collections/{site.as_user('GET', route)['id']}", changes)


class Version(Collection):
    """Each version is an item of its own. `ref` is its entry."""
    move = None

    def __init__(self, collection: str) -> None:
        self.base = f"/api/v1/collections/{collection}"

    def store(self, site: Site, item: LastingItem) -> dict[str, Any]:
        change_collection(site, self.base, item.terms)
        return site.as_user("PUT", f"{self.base}/data?path={item.path}&overwrite=true", item.data)

    overwrite = store

    def content(self, site: Site, item: LastingItem) -> str:
        return item.ref["content"]

    def read(self, site: Site, item: LastingItem) -> bytes:
        return site.as_user("GET", f"{self.base}/data?path={item.path}&version={item.ref['version']}", raw=True)

    def exists(self, site: Site, item: LastingItem) -> bool:
        versions = site.as_user("GET", f"{self.base}/versions?path={item.path}&exact=true")["items"]
        return any(version["version"] == item.ref["version"] for version in versions)

    def delete_path(self, site: Site, item: LastingItem) -> None:
        site.as_user("DELETE", f"{self.base}/entries?path={item.path}")

    def remove(self, site: Site, item: LastingItem) -> bool:
        site.as_user("DELETE", f"{self.base}/versions?path={item.path}&version={item.ref['version']}")
        return True


class RenewedFfsCid(FfsCid):
    """FFS renews only what is in the hot layer, so the model does not offload it."""
    overwrite = None

    def store(self, site: Site, item: Item) -> str:
        tenant = self.tenant(site)
        cid = tenant.stage(item.data, item.name)
        cold = {**self.config["cold"], "dealMinDuration": 519 * DAY, "renew": True, "renewThreshold": 21 * DAY}
        tenant.push(cid, {**self.config, "cold": cold})
        return cid

    def remove(self, site: Site, item: Item) -> bool:
        """The repair of a lost CID waits for its bytes, and a new config would wait behind it."""
        tenant = self.tenant(site)
        for job in tenant.get("/jobs", state="in_progress")["items"]:
            if job["cid"] == item.ref:
                with contextlib.suppress(urllib.error.HTTPError):  # it has ended meanwhile
                    tenant.call("POST", f"{tenant.base}/jobs/{job['id']}/cancel", {})
        return super().remove(site, item)


class ScannedFile(DatasetFile):
    """Each file comes with a scan of its own, and so has a CAR of its own."""
    overwrite = None

    def store(self, site: Site, item: LastingItem) -> None:
        data_set, folder = item.data_set, site.source.parent / item.data_set.name
        is_new = not folder.exists()
        folder.mkdir(exist_ok=True)
        (folder / item.name).write_bytes(item.data)
        if is_new:
            site.api.post("/api/v1/datasets", {"name": data_set.name, "path": str(folder), "dealSize": "256KiB",
                                               "noStore": data_set.no_store})
            self.await_scan(site, data_set)
            self.replicate(site, data_set)
        else:
            self.scan_again(site, data_set)

    def await_scan(self, site: Site, data_set: DataSet) -> None:
        eventually(lambda: site.api.get(f"/api/v1/datasets/{data_set.name}")["state"] == "completed", f"the scan of {data_set.name}")

    def scan_again(self, site: Site, data_set: DataSet) -> None:
        site.api.post(f"/api/v1/datasets/{data_set.name}/rescan")
        self.await_scan(site, data_set)

    def replicate(self, site: Site, data_set: DataSet) -> None:
        site.api.post("/api/v1/replications", {"datasetId": data_set.name, "minReplicas": COPIES, "storage": data_set.storage,
                                               "allowPadding": True})
        data_set.is_replicated = True

    def read(self, site: Site, item: LastingItem, query: str = "") -> bytes:
        return site.api.request("GET", f"/api/v1/datasets/{item.data_set.name}/data/{item.name}{query}", raw=True)

    def verdict(self, site: Site, item: LastingItem) -> str:
        return site.api.get(f"/api/v1/datasets/{item.data_set.name}")["verdict"]

    def remove(self, site: Site, item: LastingItem) -> bool:
        """Removes the whole data set."""
        site.api.request("DELETE", f"/api/v1/datasets/{item.data_set.name}")
        shutil.rmtree(site.source.parent / item.data_set.name)
        return True


HISTORY, VAULT, FFS, SCANNED = Version("history"), Version("vault"), RenewedFfsCid(), ScannedFile()
# With their weights. Estuary and the pinning service cannot choose the copies, and six of them cost more time.
LASTING_WAYS: dict[Way, float] = {WAYS["add"]: 4, WAYS["collection"]: 1, WAYS["s3"]: 1, WAYS["kubo"]: 1, WAYS["estuary"]: 0.5,
                                WAYS["pinning"]: 0.5, WAYS["batch"]: 1, FFS: 1, HISTORY: 4, VAULT: 2, SCANNED: 6}
