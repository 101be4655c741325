"""The ways in of the model test. A new way needs a subclass of Way and an entry in WAYS."""
import contextlib
import dataclasses
import json
import urllib.error
import urllib.parse
from typing import Any

from support.clients.estuary import Estuary
from support.clients.ffs_tenant import NONE, Tenant
from support.clients.s3 import Response
from support.harness import Failure, check, weir
from support.model.site import Site
from support.polling import eventually
from support.releases.released_features import kubo


@dataclasses.dataclass
class Item:
    """What the model knows of one stored file."""
    way: Way
    name: str
    data: bytes
    ref: Any = None  # how its way finds it
    offloaded: bool = False
    may_be_local: bool = False  # its piece was lost with the disk, and a repair fetches it again
    terms: dict[str, Any] = dataclasses.field(default_factory=dict)  # such as `copies`, for the ways that take them


class Way:
    """Stores a file as a content of the user. `overwrite` and `move` are None where the way has no such operation."""
    has_deals = True
    counts_for_user = True
    overwrite: Any = None
    move: Any = None

    def store(self, site: Site, item: Item) -> Any:
        raise NotImplementedError

    def old_size(self, item: Item) -> int:
        """The bytes of the earlier versions that the node keeps."""
        return 0

    def content(self, site: Site, item: Item) -> str:
        return item.ref

    def read(self, site: Site, item: Item) -> bytes:
        return site.as_user("GET", f"/api/v1/contents/{self.content(site, item)}/data/", raw=True)

    def read_from_provider(self, site: Site, item: Item) -> bytes:
        return site.as_user("GET", f"/api/v1/contents/{self.content(site, item)}/data/?from=provider", raw=True)

    def verdict(self, site: Site, item: Item) -> str:
        return site.as_user("GET", f"/api/v1/contents/{self.content(site, item)}")["verdict"]

    def offload(self, site: Site, item: Item) -> bool:
        site.as_user("POST", f"/api/v1/contents/{self.content(site, item)}/offload", {})
        return True

    def remove(self, site: Site, item: Item) -> bool:
        """Returns whether the node forgets the file."""
        site.as_user("DELETE", f"/api/v1/contents/{self.content(site, item)}")
        return True


class Add(Way):
    def store(self, site: Site, item: Item) -> str:
        upload = site.as_user("POST", "/api/v1/uploads", {"name": item.name, **item.terms})["id"]
        try:
            site.as_user("PUT", f"/api/v1/uploads/{upload}/files/", item.data)
        except urllib.error.HTTPError:
            with contextlib.suppress(urllib.error.HTTPError):  # a user can have only 32 open uploads
                site.as_user("DELETE", f"/api/v1/uploads/{upload}")
            raise
        return site.as_user("POST", f"/api/v1/uploads/{upload}/commit", {})["id"]


class Collection(Way):
    base = "/api/v1/collections/files"

    def store(self, site: Site, item: Item) -> None:
        site.as_user("PUT", f"{self.base}/data?path={item.name}&overwrite=true", item.data)

    overwrite = store

    def content(self, site: Site, item: Item) -> str:
        return site.as_user("GET", f"{self.base}/entry?path={item.name}")["content"]

    def read(self, site: Site, item: Item) -> bytes:
        return site.as_user("GET", f"{self.base}/data?path={item.name}", raw=True)

    def move(self, site: Site, item: Item, name: str) -> None:
        site.as_user("POST", f"{self.base}/move", {"from": item.name, "to": name})

    def remove(self, site: Site, item: Item) -> bool:
        site.as_user("DELETE", f"{self.base}/entries?path={item.name}")
        return True


class Batch(Collection):
    """Its batch also has a file that is refused, and one with the same block that is removed at once."""

    def store(self, site: Site, item: Item) -> None:
        item.data = item.data[:128 << 10]
        twin = Item(self, f"twin-of-{item.name}", item.data)
        listed = json.dumps([{"path": path, "size": len(item.data)} for path in (twin.name, "", item.name)])
        outcomes = site.as_user("PUT", f"{self.base}/batch?overwrite=true", f"{listed}\n".encode() + item.data * 3)["items"]
        check([outcome["code"] for outcome in outcomes] == ["none", "invalid-path", "none"], f"the batch ended with {outcomes}")
        self.remove(site, twin)

    overwrite = store


class VersionedCollection(Collection):
    """`ref` has the id and the bytes of each version, oldest first. Every read also compares the old ones."""
    base = "/api/v1/collections/history"
    move = None

    def store(self, site: Site, item: Item) -> list[tuple[str, bytes]]:
        if item.ref and len(item.data) % 2:
            super().remove(site, item)
        stored = site.as_user("PUT", f"{self.base}/data?path={item.name}&overwrite=true", item.data)
        return [*(item.ref or []), (stored["version"], item.data)]

    overwrite = store

    def versions(self, site: Site, item: Item) -> list[dict[str, Any]]:
        return site.as_user("GET", f"{self.base}/versions?path={item.name}&exact=true")["items"]

    def old_size(self, item: Item) -> int:
        return sum(len(data) for _, data in item.ref[:-1])

    def read(self, site: Site, item: Item) -> bytes:
        for version, data in item.ref[:-1]:
            check(site.as_user("GET", f"{self.base}/data?path={item.name}&version={version}", raw=True) == data,
                  f"version {version} of {item.name} differs")
        return super().read(site, item)

    def verdict(self, site: Site, item: Item) -> str:
        verdicts = [version["verdict"] for version in self.versions(site, item) if not version["deleteMarker"]]
        return next((verdict for verdict in verdicts if verdict != "safe"), "safe")

    def remove(self, site: Site, item: Item) -> bool:
        for version in self.versions(site, item):
            site.as_user("DELETE", f"{self.base}/versions?path={item.name}&version={version['version']}")
        return True


class NoRoom(Failure):
    """The S3 API has refused a write, because the node's disk is full."""


def expect_written(response: Response) -> Response:
    if response.status in (403, 503, 507) and "The node's disk" in (message := response.texts("Message")[0]):
        raise NoRoom(message)
    return response.expect(200)


class S3Object(Collection):
    base = "/api/v1/collections/bucket"

    def store(self, site: Site, item: Item) -> None:
        path = f"/bucket/{item.name}"
        if len(item.data) % 2:
            expect_written(site.s3("PUT", path, item.data))
            return
        upload = site.s3("POST", path, uploads="").expect(200).texts("UploadId")[0]
        etag = expect_written(site.s3("PUT", path, item.data, partNumber=1, uploadId=upload)).headers["etag"]
        parts = f"<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>{etag}</ETag></Part></CompleteMultipartUpload>"
        check(site.s3("POST", path, parts.encode(), uploadId=upload).expect(200).texts("ETag"), "the parts were not joined")

    overwrite = store

    def read(self, site: Site, item: Item) -> bytes:
        response = site.s3("GET", f"/bucket/{item.name}")
        if response.status != 200:
            raise OSError(f"S3 answered {response.status} {response.body!r}")
        return response.body

    def move(self, site: Site, item: Item, name: str) -> None:
        site.s3("PUT", f"/bucket/{name}", headers={"x-amz-copy-source": f"bucket/{item.name}"}).expect(200)
        self.remove(site, item)

    def remove(self, site: Site, item: Item) -> bool:
        site.s3("DELETE", f"/bucket/{item.name}").expect(204)
        return True


class KuboPin(Way):
    has_deals = False

    def store(self, site: Site, item: Item) -> str:
        return json.loads(kubo(site.addresses, site.token, "add?cid-version=1&chunker=size-1048576", item.data))["Hash"]

    def read(self, site: Site, item: Item) -> bytes:
        return kubo(site.addresses, site.token, f"cat?arg={item.ref}&offline=true")

    def remove(self, site: Site, item: Item) -> bool:
        kubo(site.addresses, site.token, f"pin/rm?arg={item.ref}")
        return True


class EstuaryUpload(Way):
    def store(self, site: Site, item: Item) -> tuple[int, str]:
        added = Estuary(site.api.base, site.token).add(item.name, item.data)
        return added["estuaryId"], site.as_user("GET", f"/api/v1/contents?cid={added['cid']}")["items"][0]["id"]

    def content(self, site: Site, item: Item) -> str:
        return item.ref[1]

    def read(self, site: Site, item: Item) -> bytes:
        return site.as_user("GET", f"/content/read/{item.ref[0]}", raw=True)

    def remove(self, site: Site, item: Item) -> bool:
        site.as_user("DELETE", f"/pinning/pins/{item.ref[0]}", raw=True)
        return True


class ServicePin(Way):
    def pin(self, site: Site, item: Item, route: str) -> tuple[str, str]:
        def content() -> str | None:
            status = json.loads(site.as_user("GET", f"/pinning/pins/{request}", raw=True))
            check(status["status"] != "failed", f"the pin failed: {status}")
            return status["info"]["content_id"] if status["status"] == "pinned" else None

        block = site.as_user("POST", "/api/v1/blocks", item.data)["cid"]
        request = json.loads(site.as_user("POST", route, {"cid": block, "name": item.name}, raw=True))["requestid"]
        return request, eventually(content, "the pin")

    def store(self, site: Site, item: Item) -> tuple[str, str]:
        return self.pin(site, item, "/pinning/pins")

    def overwrite(self, site: Site, item: Item) -> tuple[str, str]:
        return self.pin(site, item, f"/pinning/pins/{item.ref[0]}")

    def content(self, site: Site, item: Item) -> str:
        return item.ref[1]

    def remove(self, site: Site, item: Item) -> bool:
        site.as_user("DELETE", f"/pinning/pins/{item.ref[0]}", raw=True)
        return True


class FfsCid(Way):
    counts_for_user = False
    config = {"hot": {"enabled": True, "allowUnfreeze": True}, "cold": {"enabled": True, "repFactor": 2},
              "repairable": True}

    @staticmethod
    def tenant(site: Site) -> Tenant:
        return Tenant(site.api, made=site.instance)

    def store(self, site: Site, item: Item) -> str:
        tenant = self.tenant(site)
        cid = tenant.stage(item.data, item.name)
        tenant.done(tenant.push(cid, self.config))
        return cid

    def overwrite(self, site: Site, item: Item) -> str:
        tenant = self.tenant(site)
        cid = tenant.stage(item.data, item.name)
        tenant.done(tenant.call("POST", f"{tenant.base}/cids/{item.ref}/replace", {"by": cid})["job"])
        return cid

    def read(self, site: Site, item: Item) -> bytes:
        return self.read_from_provider(site, item) if item.offloaded else self.tenant(site).data(item.ref)

    def read_from_provider(self, site: Site, item: Item) -> bytes:
        tenant = self.tenant(site)
        return tenant.call("GET", f"{tenant.base}/cids/{item.ref}/cold/", raw=True)

    def verdict(self, site: Site, item: Item) -> str:
        return self.tenant(site).cid(item.ref)["verdict"]

    def offload(self, site: Site, item: Item) -> bool:
        tenant = self.tenant(site)
        tenant.done(tenant.push(item.ref, {**self.config, "hot": {"enabled": False, "allowUnfreeze": True}}, override=True))
        return True

    def remove(self, site: Site, item: Item) -> bool:
        tenant = self.tenant(site)
        tenant.done(tenant.push(item.ref, NONE, override=True))
        tenant.call("DELETE", f"{tenant.base}/cids/{item.ref}")
        return True


class DatasetFile(Way):
    counts_for_user = False
    base = "/api/v1/datasets/survey"

    def store(self, site: Site, item: Item) -> None:
        (site.source / item.name).write_bytes(item.data)
        self.rescan(site)

    overwrite = store

    def rescan(self, site: Site) -> None:
        if site.api.get("/api/v1/datasets")["items"]:
            site.api.post(f"{self.base}/rescan")
        else:
            site.api.post("/api/v1/datasets", {"name": "survey", "path": str(site.source), "dealSize": "1MiB"})
            site.api.post("/api/v1/replications", {"datasetId": "survey", "minReplicas": 2})
        weir(site.api, "prep", "status", "survey", "--watch")
        eventually(lambda: self.verdict(site) == "safe", "the data set's deals")

    def read(self, site: Site, item: Item, query: str = "") -> bytes:
        return site.api.request("GET", f"{self.base}/data/{urllib.parse.quote(item.name)}{query}", raw=True)

    def read_from_provider(self, site: Site, item: Item) -> bytes:
        failure = OSError("the data set has no deal")
        for provider in sorted({deal["provider"] for deal in site.api.everything("/api/v1/deals", state="active")}):
            try:
                return self.read(site, item, f"?provider={provider}")
            except OSError as error:
                failure = error
        raise failure

    def verdict(self, site: Site, item: Item | None = None) -> str:
        return site.api.get("/api/v1/datasets")["items"][0]["verdict"]

    def offload(self, site: Site, item: Item) -> bool:
        return False

    def remove(self, site: Site, item: Item) -> bool:
        """A file that leaves the source stays in the data set."""
        (site.source / item.name).unlink(missing_ok=True)
        if len(site.cluster.members) == 1 or any(site.source.iterdir()):  # a cluster takes an emptied source for unmounted, and waits
            self.rescan(site)
        return False


WAYS: dict[str, Way] = {"add": Add(), "collection": Collection(), "s3": S3Object(), "kubo": KuboPin(), "estuary": EstuaryUpload(),
                        "pinning": ServicePin(), "ffs": FfsCid(), "dataset": DatasetFile(), "versions": VersionedCollection(),
                        "batch": Batch()}
